/** What waits for its turn in an account: messages of its inbox, and stanzas for a session that is held back. Each has
 *  a position of the inbox, and waits for whatever is before it with the same sender or for the same session. Spec: RFC
 *  6120 §10.1. `R` is the resource, and `E` the entry of a message. Not here: holding and releasing (messages/held.ts).
 *  @module */
import type { Receipt } from './outbox.ts';
import type { Jid } from '../stanzas/jid.ts';

/** A stanza for one resource. */
export interface HeldStanzaOf<R> {
  readonly position: number;
  readonly length: number;
  readonly resource: R;
  readonly xml: string;
  /** Told what came of it, once its turn has come. */
  readonly done: Receipt | undefined;
  /** The resource had had all stored messages when this was held, so it goes before those that it lacks later. */
  readonly precedesStored?: boolean;
}

/** A message, or a probe, that is decided about when its turn comes. */
export interface HeldMessageOf<E> {
  readonly position: number;
  readonly length: number;
  readonly senders: readonly string[];
  readonly to: Jid;
  /** Absent for a probe. */
  readonly entry?: E;
  /** Absent while the archive takes the message: then it only keeps later ones waiting. */
  readonly decide?: () => void;
  /** What another home needs to decide, where that is not the text of the entry. */
  readonly written?: () => string;
  /** Sessions have had copies of it. Thousands of these come at once, so they are decided about in slices. */
  readonly isRepeated?: true;
}

type Held<R, E> = HeldMessageOf<E> | HeldStanzaOf<R>;

const NONE: readonly never[] = [];

export class BacklogOf<R, E> {
  /** `releasing`: it is being gone through. `paused`: that has to wait until some work is done. */
  phase: 'idle' | 'releasing' | 'paused' = 'idle';
  /** Something has changed since it was last gone through. */
  isStale = false;
  /** The request to the store is pending whose reply begins the next slice. */
  awaitsSlice = false;
  /** By sender and by resource, each in the order of positions. */
  readonly #queues = new Map<string | R, Held<R, E>[]>();
  #length = 0;
  #repeatedLength = 0;

  get isEmpty(): boolean {
    return this.#queues.size === 0;
  }

  /** Characters of all that waits. */
  get length(): number {
    return this.#length;
  }

  /** Characters of the repeated messages among it. */
  get repeatedLength(): number {
    return this.#repeatedLength;
  }

  add(held: Held<R, E>): void {
    this.#count(held, held.length);
    for (const key of keysOf(held)) {
      const queue = this.#queues.get(key);
      if (queue === undefined) this.#queues.set(key, [held]);
      else if ((queue.at(-1)?.position ?? 0) <= held.position) queue.push(held);
      else queue.splice(indexOf(queue, held.position), 0, held);
    }
  }

  remove(held: Held<R, E>): void {
    this.#count(held, -held.length);
    for (const key of keysOf(held)) {
      const queue = this.#queues.get(key) ?? [];
      if (queue[0] === held) queue.shift();
      else queue.splice(queue.indexOf(held), 1);
      if (queue.length === 0) this.#queues.delete(key);
    }
  }

  /** Takes out some of the stanzas for a resource. */
  take(resource: R, isTaken: (held: HeldStanzaOf<R>) => boolean): readonly HeldStanzaOf<R>[] {
    const [kept, taken]: [HeldStanzaOf<R>[], HeldStanzaOf<R>[]] = [[], []];
    for (const held of this.stanzasFor(resource)) (isTaken(held) ? taken : kept).push(held);
    for (const held of taken) this.#count(held, -held.length);
    if (kept.length === 0) this.#queues.delete(resource);
    else this.#queues.set(resource, kept);
    return taken;
  }

  stanzasFor(resource: R): readonly HeldStanzaOf<R>[] {
    return (this.#queues.get(resource) ?? NONE) as readonly HeldStanzaOf<R>[];
  }

  messagesFrom(sender: string): readonly HeldMessageOf<E>[] {
    return (this.#queues.get(sender) ?? NONE) as readonly HeldMessageOf<E>[];
  }

  /** Whether something of a sender, or for a resource, waits before a position. */
  hasBefore(key: string | R, position: number): boolean {
    return (this.#queues.get(key)?.[0]?.position ?? position) < position;
  }

  /** Whether a message waits at its position. */
  has(entry: E & Pick<HeldMessageOf<E>, 'position' | 'senders'>): boolean {
    const queue = this.messagesFrom(entry.senders[0] ?? '');
    return queue[indexOf(queue, entry.position) - 1]?.entry === entry;
  }

  /** Whether something waits still, and behind nothing else. */
  isFirst(held: Held<R, E>): boolean {
    return keysOf(held).every((key) => this.#queues.get(key)?.[0] === held);
  }

  /** All that waits, by position. */
  all(): readonly Held<R, E>[] {
    return [...new Set([...this.#queues.values()].flat())].sort((a, b) => a.position - b.position);
  }

  #count(held: Held<R, E>, length: number): void {
    this.#length += length;
    if ('isRepeated' in held) this.#repeatedLength += length;
  }
}

const keysOf = <R, E>(held: Held<R, E>): readonly (string | R)[] =>
  'senders' in held ? held.senders : [held.resource];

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
