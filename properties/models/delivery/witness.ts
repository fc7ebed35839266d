/** Puts into facts what really happens: what clients read, what the store is told to keep, and what an embedding
 *  program hears. Not here: what should happen (prediction.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { StanzaError, ask } from '../../../src/core/index.ts';
import type { Feature, StanzaVerdict, Task } from '../../../src/core/index.ts';
import type { Observer } from '../../../src/core/kernel/observer.ts';
import type { FateReason } from '../../../src/core/kernel/reason.ts';
import type { ArchiveOutcome } from '../../../src/core/store/archive-operations.ts';
import type { AnyRequest, FullStore } from '../../../src/core/store/operations.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import type { Session } from '../../simulator/client/session.ts';
import type { Perform } from '../../simulator/environment/disk.ts';
import { ROMEO } from '../cast.ts';
import { Facts, nameOf, readingOf, subjectOf } from './facts.ts';
import type { Message } from './message.ts';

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

export class Witness {
  facts = new Facts();
  /** Requests to archive something that are not answered yet. */
  archiving = 0;
  /** The identifiers that have been seen in this step, by account and message. */
  #identifiers = new Facts();
  /** The archived messages by account and number, since the store is asked to keep a reference to them. */
  readonly #archived = new Map<string, Element>();

  readonly observer: Observer = {
    onDecision: ({ routes, ...decision }) => {
      const { from, to, isToFull, reach, eligible, chosen } = decision;
      const views = routes.map(({ jid, isAvailable, priority, hasOptedOut, deniedBy }) => {
        return [jid, isAvailable ? priority : undefined, hasOptedOut, deniedBy !== undefined];
      });
      const sentence = JSON.stringify([from, to, isToFull, views, reach, eligible, chosen]);
      this.facts.set(`decision about ${nameOf(decision)}`, sentence);
    },
    onFate: (report) => {
      const { fate, to, condition, archived, reason, routes = [], copies = [] } = report;
      if (reason?.code === 'to-server' || reason?.code === 'to-room') return;
      // The echo of what romeo says in a room is no message for the account at hand.
      if (report.from?.startsWith('hall@') === true && bareOf(to) === ROMEO) return;
      const name = nameOf(report);
      const identifier = this.#identifier(bareOf(to), name, archived);
      this.facts.add(`fate of ${name}`, `${fate}${fate === 'bounced' ? ` ${condition}` : ''}${identifier}`);
      this.facts.add(`reason of ${name}`, wordsOf(reason));
      this.facts.add(`routes of ${name}`, ...routes);
      this.facts.add(`copies of ${name}`, ...copies);
    },
  };

  /** Hears of the messages that reach accounts, and serves the domain `bots`. */
  readonly extension: Feature = {
    name: 'witness',
    reached: (_host, { account, message, only }) =>
      this.facts.add(`extensions hear of ${nameOf(message.attrs)}`, only?.jid ?? account),
    service: ({ config }) => ({
      domain: `bots.${config.domain}`,
      receive: ({ attrs }) => this.facts.add(subjectOf(`${attrs.to} reads`, attrs), nameOf(attrs)),
    }),
  };

  readonly wrapStore = (store: FullStore): FullStore => {
    const perform: Perform = async (request) => {
      const count = request.op === 'archive.append' ? 1 : 0;
      this.archiving += count;
      const reply = await (store.perform as Perform)(request).finally(() => (this.archiving -= count));
      this.#noteKept(request, reply);
      return reply;
    };
    return { ...store, perform } as FullStore;
  };

  /** What comes out of the store is the subject of other models; here it must only come first. */
  noteRead({ jid, account }: Session, stanza: Element, sent: readonly Message[]): void {
    if (stanza.name === 'presence' && stanza.attrs.id?.startsWith('m') === true)
      this.facts.add(`${jid} reads`, `presence ${stanza.attrs.id}`);
    const copy = stanza.getChild('sent', NS.carbons) ?? stanza.getChild('received', NS.carbons);
    const message = copy?.getChild('forwarded', NS.forward)?.getChild('message', NS.client) ?? stanza;
    if (stanza.name !== 'message') return;
    // A message keeps the stamp that it got when its session ended.
    const isOld = message.getChild('delay') !== undefined && !sent.some(({ id }) => id === message.attrs.id);
    if (isOld || message.getChildText('delay') === 'Offline Storage')
      return this.facts.add(`stored messages are overtaken for ${jid} by`, ...this.facts.of(`${jid} reads`));
    const name = nameOf(message.attrs);
    const marks = message.getChildren('stanza-id', NS.stanzaIds);
    const own = marks.filter(({ attrs }) => attrs.by === account || attrs.id === 'forged');
    const identifiers = own.map(({ attrs: { id } }) => this.#identifier(account, name, id)).join('');
    // XEP-0280 §7
    const { from, to, type = 'normal' } = stanza.attrs;
    const isWrapped = from === account && to === jid && type === message.attrs.type;
    const how = copy === undefined ? 'live' : isWrapped ? copy.name : 'badly wrapped';
    this.facts.add(readingOf(this.facts, jid, how, message.attrs), `${how} ${name}${identifiers}`);
  }

  /** Ends a step. */
  take(): Facts {
    const { facts } = this;
    this.facts = new Facts();
    this.#identifiers = new Facts();
    return facts;
  }

  /** An identifier is named by its place among those that the account has had for the message. */
  #identifier(account: string, name: string, id: string | undefined): string {
    if (id === undefined || id === 'forged') return id === undefined ? '' : ' forged';
    const subject = `${account} ${name}`;
    if (!this.#identifiers.of(subject).includes(id)) this.#identifiers.add(subject, id);
    return ` #${this.#identifiers.of(subject).indexOf(id) + 1}`;
  }

  #noteKept(request: AnyRequest, reply: unknown): void {
    if (request.op === 'offline.append' && reply === 'stored') {
      const { attrs } = this.#archived.get(`${request.account} ${request.archived}`) ?? parse(request.xml);
      if (request.aside === undefined) this.facts.add(subjectOf(`${request.account} stores`, attrs), nameOf(attrs));
      else this.facts.add(`${request.account} sets ${nameOf(attrs)} aside`, 'once');
    }
    if (request.op !== 'archive.append') return;
    for (const [index, { owner, peer, xml }] of request.entries.entries()) {
      const outcome = (reply as ArchiveOutcome[])[index];
      if (typeof outcome !== 'object' || outcome.id === 0) continue;
      const message = parse(xml);
      const { attrs } = message;
      this.#archived.set(`${owner} ${outcome.id}`, message);
      this.facts.add(subjectOf(`${owner} archives`, attrs), `${nameOf(attrs)} with ${peer}`);
      if (outcome.waits === true) this.facts.add(subjectOf(`${owner} stores`, attrs), nameOf(attrs));
    }
  }
}

function wordsOf(reason: FateReason | undefined): string {
  if (reason?.code === 'offline') return ['offline', ...reason.optedOut].join(' ');
  return reason?.code === 'not-storable' ? `not-storable ${reason.kind}` : String(reason?.code);
}
