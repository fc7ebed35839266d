/** The backlog of an account: held messages, and stanzas for sessions that are held back. Each item has a position in
 *  the inbox, and waits for earlier items from the same sender or for the same session. Spec: RFC 6120 §10.1. Only the
 *  inbox has one (account-inbox.ts). @module */
import type { EntryOf, Parcel, Recipient } from './entry.ts';
import { PositionQueue } from './order/position-queue.ts';

interface Slot {
  readonly position: number;
  /** The size that counts against the limits. */
  readonly length: number;
}

/** A stanza for one session. */
export interface HeldStanzaOf<R = Recipient, P = Parcel> extends Slot {
  readonly type: 'stanza';
  readonly session: R;
  readonly parcel: P;
}

interface Place extends Slot {
  readonly senders: readonly string[];
}

/** A placeholder while the message is being archived. It takes no turn, and only blocks later messages. */
interface Archiving<E> extends Place {
  readonly type: 'archiving';
  readonly entry: E;
}

/** A message that awaits its decision. `onTurn` is called after its next turn. */
interface Queued<E> extends Place {
  readonly type: 'queued';
  readonly entry: E;

  readonly onTurn: (() => void) | undefined;
}

/** A message that awaits redelivery or an offer. A session's end can bring thousands, so they take turns in slices. */
interface Repeated<E> extends Place {
  readonly type: 'repeated';
  readonly entry: E;
}

/** A presence probe, whose answer must not overtake the messages of its sender. */
interface Probe extends Place {
  readonly type: 'probe';
  readonly answer: () => void;
}

/** An item that stays in order with others from its senders.
 *  @typeParam _Unused has no meaning; src/core/state/resources.ts passes it
 *  @typeParam P the host's own fields of a probe */
// eslint-disable-next-line @typescript-eslint/no-unused-vars
export type HeldMessageOf<E = EntryOf, _Unused = unknown, P = object> =
  Archiving<E> | Queued<E> | Repeated<E> | (Probe & P);

/** A backlog without the methods that only its inbox may call. */
export type BacklogView<M extends HeldMessageOf, S extends HeldStanzaOf> = Omit<
  BacklogOf<M, S>,
  'add' | 'remove' | 'take'
>;

const NONE: readonly never[] = [];
/** Below that of any session, also of a closed one. */
const MESSAGE_RANK = -2;

export class BacklogOf<M extends HeldMessageOf, S extends HeldStanzaOf> {
  /** The items from each sender, and for each session. */
  readonly #queues = new Map<string | Recipient, PositionQueue<M | S>>();
  /** The items that are first in all their queues, except placeholders. A pass visits only these, so its cost doesn't
   *  grow with the backlog. */
  #heads: Record<'repeated' | 'other', PositionQueue<M | S>> | undefined;
  /** The items that the running pass must skip: those it has visited, and those added since it began. */
  #passed: Set<M | S> | undefined;
  #length = 0;
  #repeatedLength = 0;

  get isEmpty(): boolean {
    return this.#queues.size === 0;
  }

  /** The size of all that waits. */
  get length(): number {
    return this.#length;
  }

  /** The size of the `repeated` items alone. */
  get repeatedLength(): number {
    return this.#repeatedLength;
  }

  add(held: M | S): void {
    this.#count(held, held.length);
    this.#passed?.add(held);
    for (const key of keysOf(held)) {
      let queue = this.#queues.get(key);
      if (queue === undefined) this.#queues.set(key, (queue = new PositionQueue()));
      const { first } = queue;
      queue.add(held);
      if (queue.first === held) this.#replaceHead(first, held);
    }
  }

  remove(held: M | S): void {
    this.#count(held, -held.length);
    for (const key of keysOf(held)) {
      const queue = this.#queues.get(key);
      const wasFirst = queue?.first === held;
      queue?.delete(held);
      if (wasFirst) this.#replaceHead(held, queue.first);
      if (queue?.first === undefined) this.#queues.delete(key);
    }
    if (this.isEmpty) this.#heads = undefined;
  }

  /** Takes out some of the stanzas for a session. */
  take(session: Recipient, isTaken: (parcel: S['parcel']) => boolean): readonly S[] {
    const queue = this.#queues.get(session);
    if (queue === undefined) return NONE;
    const [remaining, taken]: [PositionQueue<M | S>, S[]] = [new PositionQueue(), []];
    for (const held of this.stanzasFor(session))
      if (isTaken(held.parcel)) taken.push(held);
      else remaining.add(held);
    for (const held of taken) this.#count(held, -held.length);
    if (remaining.first === undefined) this.#queues.delete(session);
    else this.#queues.set(session, remaining);
    this.#replaceHead(queue.first, remaining.first);
    return taken;
  }

  /** Visits each item that is first in its queues when the pass reaches it, in order of position. Placeholders and
   *  items added meanwhile are skipped. A visit may change the backlog, but must not begin another pass.
   *  @param skipsRepeated called before each visit; true skips the `repeated` items */
  pass(visit: (held: M | S) => void, skipsRepeated: () => boolean): void {
    if (this.#heads === undefined) return;
    const passed = (this.#passed = new Set());
    try {
      for (let held = this.#next(0, MESSAGE_RANK, skipsRepeated()); held !== undefined;) {
        const rank = rankOf(held);
        passed.add(held);
        visit(held);
        held = this.#next(held.position, rank, skipsRepeated());
      }
    } finally {
      this.#passed = undefined;
    }
  }

  stanzasFor(session: Recipient): readonly S[] {
    return (this.#queues.get(session)?.toArray() ?? NONE) as readonly S[];
  }

  /** The first stanza that waits for a session at or after a position. */
  stanzaFrom(session: Recipient, position: number): S | undefined {
    return this.#queues.get(session)?.from(position).next().value as S | undefined;
  }

  /** The oldest item from a sender, or for a session. */
  first(key: string | Recipient): M | S | undefined {
    return this.#queues.get(key)?.first;
  }

  /** The last message of a sender, or the last stanza for a session, that waits before a position. */
  lastBefore(sender: string, position: number): M | undefined;
  lastBefore(session: Recipient, position: number): S | undefined;
  lastBefore(key: string | Recipient, position: number): M | S | undefined {
    return this.#queues.get(key)?.lastBefore(position);
  }

  /** Whether a message waits at its position. */
  has(entry: EntryOf): boolean {
    const held: HeldMessageOf | undefined = this.lastBefore(entry.senders[0] ?? '', entry.position + 1);
    return held?.type !== 'probe' && held?.entry === entry;
  }

  /** Whether an item is in the backlog, and first in all its queues. */
  isFirst(held: M | S): boolean {
    return keysOf(held).every((key) => this.#queues.get(key)?.first === held);
  }

  /** All that waits, by position. */
  all(): readonly (M | S)[] {
    const all = [...this.#queues.values()].flatMap((queue) => queue.toArray());
    return [...new Set(all)].sort((a, b) => a.position - b.position || rankOf(a) - rankOf(b));
  }

  /** The next head that the pass must visit, starting at a position and a rank. */
  #next(position: number, rank: number, skipsRepeated: boolean): M | S | undefined {
    let next: M | S | undefined;
    for (const heads of [this.#heads?.other, skipsRepeated ? undefined : this.#heads?.repeated])
      for (const held of heads?.from(position) ?? NONE) {
        if (next !== undefined && held.position > next.position) break;
        if (this.#passed?.has(held) === true || (held.position === position && rankOf(held) < rank)) continue;
        if (next?.position !== held.position || rankOf(held) < rankOf(next)) next = held;
      }
    return next;
  }

  /** Updates the heads after the first item of a queue has changed. */
  #replaceHead(before: M | S | undefined, now: M | S | undefined): void {
    if (before !== undefined) this.#headsFor(before)?.delete(before);
    if (now !== undefined && now.type !== 'archiving' && this.isFirst(now)) {
      this.#heads ??= { repeated: new PositionQueue(), other: new PositionQueue() };
      this.#headsFor(now)?.add(now);
    }
  }

  #headsFor({ type }: M | S): PositionQueue<M | S> | undefined {
    return type === 'repeated' ? this.#heads?.repeated : this.#heads?.other;
  }

  #count(held: M | S, length: number): void {
    this.#length += length;
    if (held.type === 'repeated') this.#repeatedLength += length;
  }
}

/** Breaks ties, since a message and its copies share a position. The message goes first, so that it is offered before a
 *  copy can settle it. The copies follow in the order in which their sessions were bound. */
function rankOf(held: HeldMessageOf | HeldStanzaOf): number {
  return held.type === 'stanza' ? [...held.session.account.resources.values()].indexOf(held.session) : MESSAGE_RANK;
}

const keysOf = (held: HeldMessageOf | HeldStanzaOf): readonly (string | Recipient)[] =>
  held.type === 'stanza' ? [held.session] : held.senders;
