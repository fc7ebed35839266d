/** What waits for its turn in an account: messages of its inbox, and stanzas for a session that is held back. Each has
 *  a position of the inbox, and waits for whatever is before it with the same sender or for the same session. Spec: RFC
 *  6120 §10.1. `R` is the resource. Only the inbox has one (inbox.ts). @module */
import type { Element } from 'ltx';
import type { Jid } from '../stanzas/jid.ts';
import type { EntryOf, Recipient } from './entry.ts';
import type { Parcel } from './parcel.ts';

interface Slot {
  readonly position: number;
  /** The characters that count against the limits. */
  readonly length: number;
}

/** A stanza for one resource. */
export interface HeldStanzaOf<R> extends Slot {
  readonly type: 'stanza';
  readonly resource: R;
  readonly parcel: Parcel;
  /** The resource had had all stored messages when this was held, so it goes before those that it lacks later. */
  readonly precedesStored?: boolean;
}

/** What has a place in the order of its senders. */
export type HeldMessageOf<R extends Recipient> = Slot & {
  readonly senders: readonly string[];
} /** The archive takes the message; meanwhile it only keeps later ones waiting. */ & (
    | { readonly type: 'archiving'; readonly entry: EntryOf<R> }
    /** The message has not been decided about. `onTurn` tells push notifications when it has. */
    | {
        readonly type: 'queued';
        readonly entry: EntryOf<R>;
        readonly message: Element;
        readonly onTurn: (() => void) | undefined;
      }
    /** Sessions have had copies of the message. Thousands of these come at once, so they take their turns in slices. */
    | { readonly type: 'repeated'; readonly entry: EntryOf<R> }
    | { readonly type: 'probe'; readonly to: Jid; readonly probe: Element; readonly answer: () => void }
  );

export type HeldOf<R extends Recipient> = HeldMessageOf<R> | HeldStanzaOf<R>;

/** A backlog as others than its inbox see it. */
export type BacklogView<R extends Recipient> = Omit<BacklogOf<R>, 'add' | 'remove' | 'take'>;

const NONE: readonly never[] = [];

export class BacklogOf<R extends Recipient> {
  /** By sender and by resource, each in the order of positions. */
  readonly #queues = new Map<string | R, HeldOf<R>[]>();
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

  add(held: HeldOf<R>): void {
    this.#count(held, held.length);
    for (const key of keysOf(held)) {
      const queue = this.#queues.get(key);
      if (queue === undefined) this.#queues.set(key, [held]);
      else if ((queue.at(-1)?.position ?? 0) <= held.position) queue.push(held);
      else queue.splice(indexOf(queue, held.position), 0, held);
    }
  }

  remove(held: HeldOf<R>): void {
    this.#count(held, -held.length);
    for (const key of keysOf(held)) {
      const queue = this.#queues.get(key) ?? [];
      if (queue[0] === held) queue.shift();
      else queue.splice(queue.indexOf(held), 1);
      if (queue.length === 0) this.#queues.delete(key);
    }
  }

  /** Takes out some of the stanzas for a resource. */
  take(resource: R, isTaken: (parcel: Parcel) => boolean): readonly HeldStanzaOf<R>[] {
    const [kept, taken]: [HeldStanzaOf<R>[], HeldStanzaOf<R>[]] = [[], []];
    for (const held of this.stanzasFor(resource)) (isTaken(held.parcel) ? taken : kept).push(held);
    for (const held of taken) this.#count(held, -held.length);
    if (kept.length === 0) this.#queues.delete(resource);
    else this.#queues.set(resource, kept);
    return taken;
  }

  stanzasFor(resource: R): readonly HeldStanzaOf<R>[] {
    return (this.#queues.get(resource) ?? NONE) as readonly HeldStanzaOf<R>[];
  }

  /** What has waited longest of a sender, or for a resource. */
  first(key: string | R): HeldOf<R> | undefined {
    return this.#queues.get(key)?.[0];
  }

  /** The last message of a sender that waits before a position. */
  lastBefore(sender: string, position: number): HeldMessageOf<R> | undefined {
    const queue = this.#queues.get(sender) as readonly HeldMessageOf<R>[] | undefined;
    const index = queue === undefined ? 0 : indexOf(queue, position - 1);
    return index === 0 ? undefined : queue?.[index - 1];
  }

  /** Whether a message waits at its position. */
  has(entry: EntryOf<R>): boolean {
    const held = this.lastBefore(entry.senders[0] ?? '', entry.position + 1);
    return held?.type !== 'probe' && held?.entry === entry;
  }

  /** Whether something waits still, and behind nothing else. */
  isFirst(held: HeldOf<R>): boolean {
    return keysOf(held).every((key) => this.#queues.get(key)?.[0] === held);
  }

  /** All that waits, by position. */
  all(): readonly HeldOf<R>[] {
    return [...new Set([...this.#queues.values()].flat())].sort((a, b) => a.position - b.position);
  }

  #count(held: HeldOf<R>, length: number): void {
    this.#length += length;
    if (held.type === 'repeated') this.#repeatedLength += length;
  }
}

const keysOf = <R extends Recipient>(held: HeldOf<R>): readonly (string | R)[] =>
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
