/** What waits for its turn in an account: messages of its inbox, and stanzas for a session that is held back. Each has
 *  a position of the inbox, and waits for whatever is before it with the same sender or for the same session. Spec: RFC
 *  6120 §10.1. Only the inbox has one (inbox.ts). @module */
import type { EntryOf, Parcel, Recipient } from './entry.ts';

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

export class BacklogOf<M extends HeldMessageOf, S extends HeldStanzaOf> {
  /** By sender and by resource, each in the order of positions. */
  readonly #queues = new Map<string | Recipient, (M | S)[]>();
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
    for (const key of keysOf(held)) {
      const queue = this.#queues.get(key);
      if (queue === undefined) this.#queues.set(key, [held]);
      else if ((queue.at(-1)?.position ?? 0) <= held.position) queue.push(held);
      else queue.splice(indexOf(queue, held.position), 0, held);
    }
  }

  remove(held: M | S): void {
    this.#count(held, -held.length);
    for (const key of keysOf(held)) {
      const queue = this.#queues.get(key) ?? [];
      if (queue[0] === held) queue.shift();
      else queue.splice(queue.indexOf(held), 1);
      if (queue.length === 0) this.#queues.delete(key);
    }
  }

  /** Takes out some of the stanzas for a resource. */
  take(resource: Recipient, isTaken: (parcel: S['parcel']) => boolean): readonly S[] {
    const [kept, taken]: [S[], S[]] = [[], []];
    for (const held of this.stanzasFor(resource)) (isTaken(held.parcel) ? taken : kept).push(held);
    for (const held of taken) this.#count(held, -held.length);
    if (kept.length === 0) this.#queues.delete(resource);
    else this.#queues.set(resource, kept);
    return taken;
  }

  stanzasFor(resource: Recipient): readonly S[] {
    return (this.#queues.get(resource) ?? NONE) as readonly S[];
  }

  /** What has waited longest of a sender, or for a resource. */
  first(key: string | Recipient): M | S | undefined {
    return this.#queues.get(key)?.[0];
  }

  /** The last message of a sender that waits before a position. */
  lastBefore(sender: string, position: number): M | undefined {
    const queue = this.#queues.get(sender) as readonly M[] | undefined;
    const index = queue === undefined ? 0 : indexOf(queue, position - 1);
    return index === 0 ? undefined : queue?.[index - 1];
  }

  /** Whether a message waits at its position. */
  has(entry: EntryOf): boolean {
    const held: HeldMessageOf | undefined = this.lastBefore(entry.senders[0] ?? '', entry.position + 1);
    return held?.type !== 'probe' && held?.entry === entry;
  }

  /** Whether something waits still, and behind nothing else. */
  isFirst(held: M | S): boolean {
    return keysOf(held).every((key) => this.#queues.get(key)?.[0] === held);
  }

  /** All that waits, by position. */
  all(): readonly (M | S)[] {
    return [...new Set([...this.#queues.values()].flat())].sort((a, b) => a.position - b.position);
  }

  #count(held: M | S, length: number): void {
    this.#length += length;
    if (held.type === 'repeated') this.#repeatedLength += length;
  }
}

const keysOf = (held: HeldMessageOf | HeldStanzaOf): readonly (string | Recipient)[] =>
  held.type === 'stanza' ? [held.resource] : held.senders;

/** The index behind all that is not after a position. */
function indexOf(queue: readonly { readonly position: number }[], position: number): number {
  let [low, high] = [0, queue.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((queue[middle]?.position ?? 0) <= position) low = middle + 1;
    else high = middle;
  }
  return low;
}
