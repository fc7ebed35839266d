/** Which stanzas each server has in its memory and in its store, and so which of them a restart or a refused request
 *  destroys. Not here: whether that may lose them (../specification/custody.ts). @module */
import { parse } from 'ltx';
import { RangeSet } from '../../../machines/inbox/range-set.ts';
import type { ArchiveOutcome } from '../../../src/core/store/archive-operations.ts';
import type { StoreReply, StoreRequest } from '../../../src/core/store/store.ts';
import { bareOf } from '../specification/log.ts';
import type { Connection, Event, Stanza } from '../specification/log.ts';
import type { Failure } from '../failures.ts';
import { messageItemOf } from './items.ts';
import type { Messages } from './items.ts';

const keyOf = ({ message, isError }: Stanza): string => `${message.id} ${isError}`;

/** The account for which a stanza waits. */
const ownerOf = ({ message, isError }: Stanza): string => (isError ? message.from : bareOf(message.to));

export class Holdings {
  readonly #messages: Messages;
  readonly #record: (event: Event) => void;
  /** The stanzas that a server has consumed or written, by server and stanza. */
  readonly #held = new Map<string, { readonly site: string; readonly stanza: Stanza }>();
  /** By owner and number. */
  readonly #archived = new Map<string, Stanza | undefined>();
  /** By owner and position, until a ledger sets them aside. */
  readonly #logs = new Map<string, Map<number, Stanza | undefined>>();

  constructor(messages: Messages, record: (event: Event) => void) {
    this.#messages = messages;
    this.#record = record;
  }

  take(event: Event): void {
    if ((event.type === 'consumed' || event.type === 'written') && event.item.is === 'message')
      this.#hold(event.connection, event.item);
  }

  /** A process has ended. */
  exited(site: string, failure: Failure | undefined): void {
    if (failure !== undefined) this.#record({ type: 'destroyed', failure, stanzas: this.#heldAt(site) });
    this.#record({ type: 'exited', site });
  }

  /** A store has carried out a request. */
  committed(site: string, request: StoreRequest, reply: unknown): void {
    const commit = (stanza: Stanza | undefined, as: 'offline' | 'aside' | 'logged' | 'full' | undefined): void => {
      if (stanza !== undefined) this.#hold({ site }, stanza);
      if (stanza !== undefined && as !== undefined) this.#record({ type: 'committed', site, stanza, as });
    };
    const named = this.#namedIn(request);
    if (request.op === 'offline.append' && reply === 'stored') commit(named[0], 'offline');
    if (request.op === 'offline.append' && reply === 'full') commit(named[0], 'full');
    if (request.op === 'inbox.read') {
      for (const text of (reply as StoreReply<'inbox.read'>).messages)
        this.#logOf(request.account).set(text.sequence, this.#stanzaIn(text));
    } else if (request.op === 'inbox.save') {
      const [log, aside] = [this.#logOf(request.account), new RangeSet(request.ledger.aside)];
      for (const [index, { position }] of request.texts.entries()) log.set(position, named[index]);
      for (const stanza of named) commit(stanza, 'logged');
      for (const [position, stanza] of log) if (aside.has(position) && log.delete(position)) commit(stanza, 'aside');
    }
    for (const [index, { owner, log }] of request.op === 'archive.append' ? request.entries.entries() : []) {
      const outcome = (reply as ArchiveOutcome[])[index];
      if (typeof outcome !== 'object') continue;
      this.#archived.set(`${owner} ${outcome.id}`, named[index]);
      if (log !== undefined) this.#logOf(owner).set(log.position, named[index]);
      commit(named[index], log ? 'logged' : outcome.waits === true ? 'offline' : outcome.id === 0 ? 'full' : undefined);
    }
  }

  /** A store has refused a request. One that names no stanza, such as the reading of a page, touches all that
   *  the server has for its accounts. So does a save, which has the ledger of them all. */
  refused(request: StoreRequest, failure: Failure): void {
    const { at: site, concerns } = failure;
    const named = this.#namedIn(request).filter((stanza) => stanza !== undefined);
    const isConcerned = (stanza: Stanza): boolean => !concerns?.size || concerns.has(ownerOf(stanza));
    const isAboutMessages = /^(note|offline|inbox|archive\.read|account|privacy\.read)/.test(request.op);
    const isOfNamed = (named.length > 0 && request.op !== 'inbox.save') || !isAboutMessages;
    for (const stanza of named) this.#hold({ site }, stanza);
    const stanzas = isOfNamed ? named : this.#heldAt(site).filter(isConcerned);
    this.#record({ type: 'destroyed', failure, stanzas });
  }

  #namedIn(request: StoreRequest): (Stanza | undefined)[] {
    if (this.#messages.size === 0) return [];
    const stanzaOf = (text: { readonly xml: string }): Stanza | undefined => this.#stanzaIn(text);
    if (request.op === 'archive.append') return request.entries.map(stanzaOf);
    if (request.op === 'inbox.save') return request.texts.map((text) => ('xml' in text ? stanzaOf(text) : undefined));
    if (request.op !== 'offline.append') return [];
    return [
      request.archived === undefined ? stanzaOf(request) : this.#archived.get(`${request.account} ${request.archived}`),
    ];
  }

  #stanzaIn({ xml }: { readonly xml: string }): Stanza | undefined {
    return this.#messages.size === 0 ? undefined : messageItemOf(parse(xml), this.#messages);
  }

  #logOf(owner: string): Map<number, Stanza | undefined> {
    return this.#logs.getOrInsertComputed(owner, () => new Map());
  }

  #hold({ site }: Pick<Connection, 'site'>, stanza: Stanza): void {
    this.#held.set(`${site} ${keyOf(stanza)}`, { site, stanza });
  }

  #heldAt(site: string): Stanza[] {
    return [...this.#held.values()].filter((each) => each.site === site).map(({ stanza }) => stanza);
  }
}
