/** What waits for its turn in an account: messages of its inbox, and stanzas for a session that is held back. Each has
 *  a position of the inbox, and waits for whatever is before it with the same sender or for the same session. Spec: RFC
 *  6120 §10.1. Only the inbox has one (account-inbox.ts). @module */
import type { EntryOf, Parcel, Recipient } from './entry.ts';
import { PositionQueue } from './position-queue.ts';

interface Slot {
  readonly position: number;
  /** The size that counts against the limits. */
  readonly length: number;
}

/** A stanza for one resource. */
export interface HeldStanzaOf<R = Recipient, P = Parcel> extends Slot {
  readonly type: 'stanza';
  readonly resource: R;
  readonly parcel: P;
  /** The resource had had all stored messages when this was held, so it goes before those that it lacks later. */
  readonly precedesStored?: boolean;
}

interface Place extends Slot {
  readonly senders: readonly string[];
}

/** The archive takes the message; meanwhile it only keeps later ones waiting. */
interface Archiving<E> extends Place {
  readonly type: 'archiving';
  readonly entry: E;
}

/** The message has not been decided about. `onTurn` tells the host when it has. */
interface Queued<E, M> extends Place {
  readonly type: 'queued';
  readonly entry: E;
  readonly message: M;
  readonly onTurn: (() => void) | undefined;
}

/** Sessions have had copies of the message. Thousands of these come at once, so they take their turns in slices. */
interface Repeated<E> extends Place {
  readonly type: 'repeated';
  readonly entry: E;
}

/** A presence probe, whose answer must not overtake the messages of its sender. */
interface Probe extends Place {
  readonly type: 'probe';
  readonly answer: () => void;
}

/** What has a place in the order of its senders.
 *  @typeParam P what else the host keeps of a probe */
export type HeldMessageOf<E = EntryOf, M = unknown, P = object> =
  Archiving<E> | Queued<E, M> | Repeated<E> | (Probe & P);

/** A backlog as others than its inbox see it. */
export type BacklogView<M extends HeldMessageOf, S extends HeldStanzaOf> = Omit<
  BacklogOf<M, S>,
  'add' | 'remove' | 'take'
>;

const NONE: readonly never[] = [];

/** What waits of one sender, or for one resource. */
class Queue<T extends Slot> extends PositionQueue<T> {
  /** A message and its copies share a position. There the older queue, which has the lower rank, goes first. */
  readonly rank: number;

  constructor(rank: number) {
    super();
    this.rank = rank;
  }
}

export class BacklogOf<M extends HeldMessageOf, S extends HeldStanzaOf> {
  readonly #queues = new Map<string | Recipient, Queue<M | S>>();
  /** What waits behind nothing else, and not for the archive. A pass looks only at these, however much waits. */
  #heads: Record<'repeated' | 'other', PositionQueue<M | S>> | undefined;
  /** During a pass, what has had its turn or has come since the pass began. */
  #passed: Set<M | S> | undefined;
  #lastRank = 0;
  #length = 0;
  #repeatedLength = 0;

  get isEmpty(): boolean {
    return this.#queues.size === 0;
  }

  /** The size of all that waits. */
  get length(): number {
    return this.#length;
  }

  /** The size of the repeated messages among it. */
  get repeatedLength(): number {
    return this.#repeatedLength;
  }

  add(held: M | S): void {
    this.#count(held, held.length);
    this.#passed?.add(held);
    for (const key of keysOf(held)) {
      let queue = this.#queues.get(key);
      if (queue === undefined) this.#queues.set(key, (queue = new Queue((this.#lastRank += 1))));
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

  /** Takes out some of the stanzas for a resource. */
  take(resource: Recipient, isTaken: (parcel: S['parcel']) => boolean): readonly S[] {
    const queue = this.#queues.get(resource);
    if (queue === undefined) return NONE;
    const [kept, taken]: [Queue<M | S>, S[]] = [new Queue(queue.rank), []];
    for (const held of this.stanzasFor(resource))
      if (isTaken(held.parcel)) taken.push(held);
      else kept.add(held);
    for (const held of taken) this.#count(held, -held.length);
    if (kept.first === undefined) this.#queues.delete(resource);
    else this.#queues.set(resource, kept);
    this.#replaceHead(queue.first, kept.first);
    return taken;
  }

  /** Goes once through what waits now, by position, and visits each that is behind nothing else when it is reached.
   *  Messages that the archive takes are left out. A visit may change the backlog, but not begin another pass.
   *  @param skipsRepeated asked before each visit */
  pass(visit: (held: M | S) => void, skipsRepeated: () => boolean): void {
    if (this.#heads === undefined) return;
    const passed = (this.#passed = new Set());
    try {
      for (let held = this.#next(0, 0, skipsRepeated()); held !== undefined;) {
        const rank = this.#rankOf(held);
        passed.add(held);
        visit(held);
        held = this.#next(held.position, rank, skipsRepeated());
      }
    } finally {
      this.#passed = undefined;
    }
  }

  stanzasFor(resource: Recipient): readonly S[] {
    return (this.#queues.get(resource)?.toArray() ?? NONE) as readonly S[];
  }

  /** What has waited longest of a sender, or for a resource. */
  first(key: string | Recipient): M | S | undefined {
    return this.#queues.get(key)?.first;
  }

  /** The last message of a sender that waits before a position. */
  lastBefore(sender: string, position: number): M | undefined {
    return this.#queues.get(sender)?.lastBefore(position) as M | undefined;
  }

  /** Whether a message waits at its position. */
  has(entry: EntryOf): boolean {
    const held: HeldMessageOf | undefined = this.lastBefore(entry.senders[0] ?? '', entry.position + 1);
    return held?.type !== 'probe' && held?.entry === entry;
  }

  /** Whether something waits still, and behind nothing else. */
  isFirst(held: M | S): boolean {
    return keysOf(held).every((key) => this.#queues.get(key)?.first === held);
  }

  /** All that waits, by position. */
  all(): readonly (M | S)[] {
    const all = [...this.#queues.values()].flatMap((queue) => queue.toArray());
    return [...new Set(all)].sort((a, b) => a.position - b.position);
  }

  /** The first head from a position and a rank on that the pass has yet to visit. */
  #next(position: number, rank: number, skipsRepeated: boolean): M | S | undefined {
    let next: M | S | undefined;
    for (const heads of [this.#heads?.other, skipsRepeated ? undefined : this.#heads?.repeated])
      for (const held of heads?.from(position) ?? NONE) {
        if (next !== undefined && held.position > next.position) break;
        if (this.#passed?.has(held) === true || (held.position === position && this.#rankOf(held) < rank)) continue;
        if (next?.position !== held.position || this.#rankOf(held) < this.#rankOf(next)) next = held;
      }
    return next;
  }

  #rankOf(held: M | S): number {
    return Math.min(...keysOf(held).map((key) => this.#queues.get(key)?.rank ?? Infinity));
  }

  /** The first of a queue has changed. */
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

const keysOf = (held: HeldMessageOf | HeldStanzaOf): readonly (string | Recipient)[] =>
  held.type === 'stanza' ? [held.resource] : held.senders;
