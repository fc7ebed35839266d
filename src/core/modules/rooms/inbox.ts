/** The order in which the room service takes stanzas: one at a time, never during a delivery, and behind earlier ones
 *  that wait for the same room. Spec: RFC 6120 §10.1. Not here: what a stanza waits for (service.ts). @module */
import { reportBroadcast } from '../../kernel/broadcast.ts';
import { deliver } from '../../kernel/destination.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import type { WaitingMessage } from '../../kernel/wait.ts';
import { reportRefusal, settle } from '../../messages/fate.ts';
import { messageNameOf } from '../../messages/report.ts';
import { signError } from '../../messages/returned.ts';
import { deliverCopies } from '../../routing/arrive.ts';
import { beyond } from '../../stanzas/error.ts';
import { GatedMessages } from './gated.ts';
import { refuse } from './state/answer.ts';
import { addressOf } from './state/room.ts';
import type { Received, Room, Sent } from './state/room.ts';
import { nodeOf } from './subscriptions/publication.ts';

/** What the service does with a stanza. */
interface Receiver {
  /** Processes the stanza, or makes it {@link RoomInbox.wait}. */
  readonly dispatch: (received: Received) => void;
  /** The stanza has been processed or refused. */
  readonly finished: (received: Received) => void;
  /** Delivers a message of a room that has subscribers. */
  readonly publish: (room: Room, sent: Sent) => void;
  /** Whether its sender is in its room. */
  readonly isOfOccupant: (received: Received) => boolean;
}

/** The stanzas that the room service has yet to process. */
export class RoomInbox {
  readonly gated: GatedMessages;
  readonly #kernel: Kernel;
  readonly #limit: number;
  readonly #receiver: Receiver;
  /** Stanzas that arrive while the service is busy, such as the bounce of a stanza that it is sending. */
  readonly #ready: Received[] = [];
  /** Stanzas that wait, by the address of their room; by the service's domain while the list of rooms is read. */
  readonly #waiting = new Map<string, Received[]>();
  #isBusy = false;
  /** The stanza that is being dispatched has been made to wait. */
  #isDeferred = false;

  /** @param limit how many stanzas may wait under one key */
  constructor(kernel: Kernel, limit: number, receiver: Receiver) {
    this.gated = new GatedMessages(kernel);
    this.#kernel = kernel;
    this.#limit = limit;
    this.#receiver = receiver;
  }

  push(received: Received): void {
    this.#ready.push(received);
    this.#proceed();
  }

  /** The messages among the stanzas that wait. */
  *waitingMessages(): Generator<WaitingMessage> {
    for (const { stanza, to, at } of [...this.#waiting.values()].flat()) {
      if (stanza.name === 'message') yield { ...messageNameOf(stanza, to.bare), since: at, wait: { code: 'room' } };
    }
  }

  isWaitingFor(key: string): boolean {
    return this.#waiting.has(key);
  }

  waitingFor(key: string): readonly Received[] {
    return this.#waiting.get(key) ?? [];
  }

  /** The number of keys under which stanzas wait. */
  get keys(): number {
    return this.#waiting.size;
  }

  /** Holds a stanza until {@link resume} or {@link fail} is called with the key; refuses it beyond the limit,
   *  unless it ends a visit.
   *  @param start begins what the stanza waits for; called only for the first stanza under the key */
  wait(key: string, received: Received, start?: () => void): void {
    const waiting = this.#waiting.get(key);
    this.#isDeferred = waiting === undefined || waiting.length < this.#limit || this.#endsVisit(waiting, received);
    if (waiting === undefined) {
      this.#waiting.set(key, [received]);
      start?.();
    } else if (this.#isDeferred) waiting.push(received);
    else this.answer(received, refuse(received, beyond(this.#limit, 'stanzas that wait for a room')));
  }

  /** Whether a stanza is the one with which its sender leaves. Refusing that would keep it in the room for good. */
  #endsVisit(waiting: readonly Received[], received: Received): boolean {
    const { stanza, from, to } = received;
    if (stanza.name !== 'presence' || stanza.attrs.type !== 'unavailable') return false;
    const last = waiting.findLast(
      (each) => each.stanza.name === 'presence' && each.from.full === from.full && each.to.bare === to.bare,
    );
    return last === undefined ? this.#receiver.isOfOccupant(received) : last.stanza.attrs.type !== 'unavailable';
  }

  /** Dispatches the stanzas that have waited, in their order and before all others. */
  resume(key: string): void {
    this.#ready.unshift(...this.#release(key));
    this.#proceed();
  }

  /** Refuses the stanzas that have waited; the next stanza tries again. */
  fail(key: string): void {
    const waiting = this.#release(key);
    for (const received of waiting)
      this.answer(received, refuse(received, 'internal-server-error', { code: 'store-failed' }));
    for (const { done } of waiting) done?.();
  }

  /** Reports the fate of a message, by what the service sends for it. */
  report({ stanza, from, to }: Received, sent: readonly Sent[]): void {
    if (stanza.name !== 'message') return;
    const refusal = sent[0]?.refusal;
    if (refusal === undefined) settle(this.#kernel, stanza, to, { fate: 'routed', reason: { code: 'to-room' } });
    else reportRefusal(this.#kernel, stanza, refusal.condition, refusal.reason);
    if (refusal === undefined && stanza.attrs.type !== 'error')
      this.#kernel.observers.onMessage?.({ stanza, from, to });
  }

  /** Ends a stanza that no room processes. */
  answer(received: Received, sent: readonly Sent[]): void {
    this.report(received, sent);
    this.send(sent);
  }

  /** Delivers stanzas. Answers that come back at once are dispatched only after all have been delivered. */
  send(sent: readonly Sent[]): void {
    const wasBusy = this.#isBusy;
    this.#isBusy = true;
    try {
      for (const each of sent) {
        if (this.#kernel.observers.onBroadcast !== undefined) this.#reportBroadcast(each);
        if (each.publisher === undefined) this.#deliver(each);
        else this.#receiver.publish(each.publisher, each);
      }
    } finally {
      if (!wasBusy) this.#isBusy = false;
    }
    this.#proceed();
  }

  #reportBroadcast({ stanza, to, author }: Sent): void {
    if (author !== undefined) reportBroadcast(this.#kernel, stanza, { author, sent: { to, node: nodeOf(stanza) } });
  }

  #release(key: string): readonly Received[] {
    const waiting = this.#waiting.get(key) ?? [];
    this.#waiting.delete(key);
    return waiting;
  }

  #proceed(): void {
    if (this.#isBusy) return;
    this.#isBusy = true;
    try {
      for (let next = this.#ready.shift(); next !== undefined; next = this.#ready.shift()) this.#take(next);
    } finally {
      this.#isBusy = false;
    }
  }

  #take(received: Received): void {
    this.#isDeferred = false;
    try {
      this.#receiver.dispatch(received);
    } finally {
      if (!this.#isDeferred) this.#receiver.finished(received);
    }
  }

  #deliver({ stanza, to, refusal, askedBy }: Sent): void {
    const [only] = to;
    if (to.length > 1) return deliverCopies(this.#kernel, stanza, to);
    if (only === undefined) return;
    stanza.attrs.to = addressOf(only);
    if (refusal?.of.name === 'message') signError(this.#kernel, stanza, refusal.of, only);
    if (askedBy === undefined) deliver(this.#kernel, stanza, only);
    else this.gated.send(stanza, only, askedBy);
  }
}
