/** The order of a stream whose other end is no client: what comes over it is processed one by one, and what a stanza needs
 *  of the store holds up the next ones. Messages on their way to the store may follow each other, since the store
 *  keeps their order. Spec: RFC 6120 §10.1. Not here: the order of what a domain sends over several streams (lanes.ts). @module */
import type { Element } from 'ltx';
import type { Kernel } from '../../kernel/kernel.ts';
import { keepsOrderFor } from '../../kernel/destination.ts';
import type { StreamId } from '../../input.ts';
import { isForStore } from '../../messages/reach.ts';
import { needsArchive } from '../../messages/resent.ts';
import { OrderedQueue, hasRoomForWrite } from '../../support/ordered-queue.ts';
import type { QueueState } from '../../support/ordered-queue.ts';
import type { WaitingMessage } from '../../kernel/wait.ts';
import { messageNameOf } from '../../messages/report.ts';
import { siblingJoining } from '../../routing/sibling-joins.ts';
import { domainOf, parseJid } from '../../stanzas/jid.ts';
import type { Task } from '../../store/task.ts';
import type { Lanes } from './lanes.ts';

/** Whether a stanza goes straight to the store, a room or another home: all keep its order. */
export function keepsItsOrder(kernel: Kernel, stanza: Element): boolean {
  if (needsArchive(kernel, stanza) || siblingJoining(kernel, stanza) !== undefined) return false;
  const to = kernel.notes && kernel.interceptors.length === 0 ? parseJid(stanza.attrs.to ?? '') : undefined;
  return (to !== undefined && keepsOrderFor(kernel, to)) || isForStore(kernel, stanza);
}

/** Something to be processed in its turn. */
export interface Turn {
  /** The domain that has sent it, where the peer may speak for it. */
  readonly domain?: string | undefined;
  /** The stanza, for observers; only where the peer may speak for its sender. */
  readonly stanza?: Element | undefined;
  /** It is a message for the store as things stand. */
  isForStore(): boolean;
  begin(): Task | undefined;
  /** The store has failed. */
  failed(): void;
  /** Told when this server answers for it (XEP-0198 §4). */
  readonly handled?: (() => void) | undefined;
}

/** What has come over one stream, and waits. */
export class Inbox implements QueueState<Turn> {
  static readonly #turns = new OrderedQueue<Kernel, Inbox, Turn>({
    mayBegin: (_, inbox, turn) => inbox.#mayBegin(turn),
    begin: (_, inbox, turn) => inbox.#begin(turn),
    setPaused({ effects, reading }, inbox, isPaused) {
      effects.push(...(isPaused ? reading.pause(inbox.#stream, 'backlog') : reading.resume(inbox.#stream, 'backlog')));
    },
  });

  queue: Turn[] = [];
  tasks = 0;
  isStoring = false;
  isPaused = false;
  isProceeding = false;
  readonly #kernel: Kernel;
  readonly #stream: StreamId;
  readonly #lanes: Lanes;
  readonly #openedAt: number;
  #isOvertaken = false;

  constructor(kernel: Kernel, stream: StreamId, lanes: Lanes) {
    this.#lanes = lanes;
    this.#kernel = kernel;
    this.#stream = stream;
    this.#openedAt = lanes.presenceCount;
  }

  /** Whether presence on this stream may have been older than presence that another stream had brought. A stream that
   *  its server has given up during a partition delivers its rest when the network is back. */
  get isOvertaken(): boolean {
    return this.#isOvertaken;
  }

  /** How much waits. */
  get waiting(): number {
    return this.queue.length;
  }

  /** The messages among what waits. */
  *waitingMessages(): Generator<WaitingMessage> {
    for (const { stanza } of this.queue) {
      if (stanza?.name !== 'message') continue;
      yield { ...messageNameOf(stanza, ''), since: undefined, wait: { code: 'sender-queue' } };
    }
  }

  /** Processes something now, or once what came before is done with. */
  take(turn: Turn): void {
    const { domain, stanza } = turn;
    if (domain !== undefined) this.#lanes.enter(domain, this);
    if (domain !== undefined && stanza?.name === 'presence') {
      const pair = `${domain} ${domainOf(stanza.attrs.to ?? '')?.domain}`;
      if (this.#lanes.notePresence(pair, this.#stream, this.#openedAt)) this.#isOvertaken = true;
    }
    Inbox.#turns.add(this.#kernel, this, turn);
  }

  /** Forgets what waits. */
  clear(): void {
    const waiting = this.queue;
    this.queue = [];
    for (const { domain } of waiting.reverse()) if (domain !== undefined) this.#lanes.forget(domain, this);
  }

  /** Processes what may be processed now. */
  proceed(): void {
    Inbox.#turns.drain(this.#kernel, this);
  }

  #mayBegin(turn: Turn): boolean {
    if (turn.domain !== undefined && !this.#lanes.mayBegin(turn.domain, this)) return false;
    return this.tasks === 0 || (hasRoomForWrite(this.#kernel, this) && turn.isForStore());
  }

  /** Who waits for a stanza does not wait for one at which an invariant broke. */
  #start(turn: Turn): Task | undefined {
    try {
      return turn.begin();
    } catch (error) {
      this.#leave(turn);
      throw error;
    }
  }

  #leave({ domain, handled }: Turn): void {
    if (domain !== undefined) this.#lanes.leave(domain);
    // The error that answers a message must be durable before the other server forgets that message.
    if (handled !== undefined && this.#kernel.notes !== undefined) this.#kernel.whenStored(handled);
    else handled?.();
  }

  #begin(turn: Turn): void {
    const { domain } = turn;
    this.#kernel.concerned = this.#stream;
    if (domain !== undefined) this.#lanes.begin(domain);
    const task = this.#start(turn);
    if (task === undefined) return this.#leave(turn);
    this.tasks += 1;
    this.isStoring = turn.isForStore();
    const done = (): void => {
      this.tasks -= 1;
      this.#leave(turn);
      this.#kernel.concerned = this.#stream;
      this.proceed();
    };
    this.#kernel.run(task, done, () => {
      turn.failed();
      done();
    });
  }
}
