/** Puts into facts what really happens: what clients, a component and a service read, and what archives and offline
 *  stores hold at rest. Not here: what should happen (prediction.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { StanzaError, ask } from '../../../src/core/index.ts';
import type { Feature, StanzaVerdict, Task } from '../../../src/core/index.ts';
import type { Store } from '../../../src/core/store/store.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Session } from '../../simulator/client/session.ts';
import { conditionOf } from '../stanzas.ts';
import { Facts, nameOf, readingOf, subjectOf } from './facts.ts';
import type { Message } from './message.ts';

/** More characters than any archive or offline store of these models has. */
const ALL = 2 ** 24;

/** A filter that reads the store for some messages, so that later ones could overtake them, and refuses others. */
export const filter: Feature = {
  name: 'filter',
  stanza(_host, { stanza, from }) {
    if (stanza.attrs['filter'] === 'refuses') return new StanzaError('policy-violation');
    if (stanza.attrs['filter'] !== 'waits') return undefined;
    return (function* (): Task<StanzaVerdict> {
      yield* ask({ op: 'account.read', account: from.bare });
      return undefined;
    })();
  },
};

const labelOf = (message: Element): string => nameOf({ ...message.attrs, condition: conditionOf(message) });
const isFromStore = (message: Element): boolean => message.getChildText('delay') === 'Offline Storage';

export class Witness {
  facts = new Facts();
  /** The identifiers that have been seen in this step, by account and message. */
  #identifiers = new Facts();
  /** By account, as they were at the last rest: the number of its last archived message, and its offline store. */
  readonly #lastArchived = new Map<string, number>();
  readonly #stored = new Map<string, readonly { sequence: number; aside: unknown; message: Element; name: string }[]>();

  /** Serves the domain `bots`. */
  readonly extension: Feature = {
    name: 'witness',
    service: ({ config }) => ({ domain: `bots.${config.domain}`, receive: (message) => this.noteRouted(message) }),
  };

  /** Notes what has been added to the archive of an account since the last call. */
  async noteArchive(store: Store, owner: BareJid): Promise<void> {
    const after = this.#lastArchived.get(owner);
    const range = { isLast: false, limit: ALL, maxLength: ALL, ...(after !== undefined && { after }) };
    for (const { id, peer, xml } of (await store.perform({ op: 'archive.read', owner, ...range }))?.messages ?? []) {
      const message = parse(xml);
      this.#lastArchived.set(owner, id);
      this.facts.add(subjectOf(`${owner} archives`, message.attrs), `${labelOf(message)} with ${peer}`);
    }
  }

  /** The same for its offline store. Call it before `noteRead`.
   *  @param read what its clients have read meanwhile, which may have been in the store for a moment */
  async noteStore(store: Store, account: BareJid, read: readonly Element[]): Promise<void> {
    const before = this.#stored.get(account) ?? [];
    const { messages } = await store.perform({ op: 'offline.read', account, after: 0, maxBytes: ALL });
    const now = messages.map(({ sequence, aside, xml }) => {
      const message = parse(xml);
      return { sequence, aside, message, name: labelOf(message) };
    });
    const passed = new Map(read.filter(isFromStore).map((message) => [labelOf(message), message]));
    for (const { name } of before) passed.delete(name);
    const waiting = now.filter(({ aside }) => aside === undefined);
    const added = waiting.filter(({ sequence }) => sequence > (before.at(-1)?.sequence ?? 0));
    for (const message of [...passed.values(), ...added.map((each) => each.message)])
      this.facts.add(subjectOf(`${account} stores`, message.attrs), labelOf(message));
    this.facts.add(`stored messages of ${account}`, String(waiting.length));
    this.#stored.set(account, now);
  }

  /** Whether a message was in the store, and not set aside, when that was last noted. */
  isWaiting(account: string, { id }: Message): boolean {
    return (
      this.#stored.get(account)?.some(({ aside, message }) => aside === undefined && message.attrs.id === id) === true
    );
  }

  /** What comes out of the store is the subject of other models; here it must only come first. */
  noteRead({ jid, account }: Session, stanza: Element, sent: readonly Message[]): void {
    if (stanza.name === 'presence' && stanza.attrs.id?.startsWith('m') === true)
      this.facts.add(`${jid} reads`, `presence ${stanza.attrs.id}`);
    const copy = stanza.getChild('sent', NS.carbons) ?? stanza.getChild('received', NS.carbons);
    const message = copy?.getChild('forwarded', NS.forward)?.getChild('message', NS.client) ?? stanza;
    if (stanza.name !== 'message') return;
    // A message keeps the stamp that it got when its session ended.
    const isOld = message.getChild('delay') !== undefined && !sent.some(({ id }) => id === message.attrs.id);
    if (isOld || isFromStore(message))
      return this.facts.add(`stored messages are overtaken for ${jid} by`, ...this.facts.of(`${jid} reads`));
    const name = labelOf(message);
    const marks = message.getChildren('stanza-id', NS.stanzaIds);
    const own = marks.filter(({ attrs }) => attrs.by === account || attrs.id === 'forged');
    const identifiers = own.map(({ attrs: { id = '' } }) => this.#identifier(account, name, id)).join('');
    // XEP-0280 §7
    const { from, to, type = 'normal' } = stanza.attrs;
    const isWrapped = from === account && to === jid && type === message.attrs.type;
    const how = copy === undefined ? 'live' : isWrapped ? copy.name : 'badly wrapped';
    this.facts.add(readingOf(this.facts, jid, how, message.attrs), `${how} ${name}${identifiers}`);
  }

  /** Notes a message that the component or the service has read. */
  noteRouted(message: Element): void {
    this.facts.add(subjectOf(`${message.attrs.to} reads`, message.attrs), labelOf(message));
  }

  /** Ends a step. */
  take(): Facts {
    const { facts } = this;
    this.facts = new Facts();
    this.#identifiers = new Facts();
    return facts;
  }

  /** An identifier is named by its place among those that the account has had for the message. */
  #identifier(account: string, name: string, id: string): string {
    if (id === 'forged') return ' forged';
    const subject = `${account} ${name}`;
    if (!this.#identifiers.of(subject).includes(id)) this.#identifiers.add(subject, id);
    return ` #${this.#identifiers.of(subject).indexOf(id) + 1}`;
  }
}
