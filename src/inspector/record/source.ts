/** Machines that are looked at beside those of the core: who has them, where they are, and what they do. Not here:
 *  the actors of an embedding program (actors.ts), and those that programs elsewhere tell of (reported.ts). @module */
import type { StateSheet } from '../data/sheets.ts';
import type { OwnMachine } from '../own/listing.ts';
import type { TransitionEntry } from './subject.ts';

/** The state of an actor that was created and not started. */
export const notStarted = 'not started';

/** The most characters of an actor's active states. */
export const longestPath = 20_000;

/** Whose machines they are. */
export interface Guest {
  /** Its key is `actor` and this. */
  readonly id: string;
  readonly name: string;
}

/** Where a machine is and, unless it was only met there, by which step it came there. Bounded, not redacted. */
export interface Told {
  readonly of: Guest;
  readonly at: number;
  readonly machine: string;
  /** Which of several: empty for the first. */
  readonly part: string;
  readonly to: string;
  readonly isEnd: boolean;
  readonly step?: Pick<TransitionEntry, 'event' | 'from' | 'effects' | 'ignored' | 'sender' | 'order'>;
}

/** What the page is told of a guest that is open, since it knows nothing of it. */
export interface Described {
  /** By machine, those that are no machine of ours. */
  readonly machines: readonly { readonly name: string; readonly about: string; readonly states: readonly StateSheet[] }[];
  /** What each of its machines keeps in mind, by its slot. */
  readonly contexts: readonly { readonly slot: string; readonly context: unknown }[];
  /** The ids of the transitions that each of its machines took last, by its slot. */
  readonly taken?: readonly { readonly slot: string; readonly transitions: readonly string[] }[];
  /** A sentence about its state, in place of "Ended". */
  readonly status?: string;
}

/** Which machines are shown together, by the id of an actor that nobody has begun: undefined for one that is shown alone. */
export type GroupOf = (id: string) => string | undefined;

/** Up to the last slash: `juliet/session` and `juliet/route` are of `juliet`.
 *  @example
 *  upToSlash('juliet/route'); // 'juliet'
 *  upToSlash('front-door'); // undefined */
export const upToSlash: GroupOf = (id) => (id.lastIndexOf('/') > 0 ? id.slice(0, id.lastIndexOf('/')) : undefined);

/** Who has such machines. */
export interface Source {
  /** Tells who is there and what they do, until the function that is given back is called.
   *  @param tell is given the making of what is told, too, so that a fault of that is one of whoever looks */
  watch(tell: (make: () => Told) => void): () => void;
  /** @param key of the subject */
  describe(key: string): Described | undefined;
  /** The user's machines among them, by the names in `Told`.
   *  @internal */
  machines?(): ReadonlyMap<string, OwnMachine>;
  /** Sentences about the limits that were reached.
   *  @internal */
  notices?(): readonly string[];
}
