/** A theorem about a cluster, and how it watches a run. @module */
import type { Event } from '../event.ts';
import type { World } from '../world.ts';

/** Puts a theorem to the test once.
 *  @param fault what is wrong if the theorem does not hold
 *  @param excuse the name of the exemption that applies then, if one does; a run counts each use */
export type Demand = (holds: boolean, fault: () => string, excuse?: string | false) => void;

export interface Watcher {
  see?(event: Event): void;
  /** Every fault is over, and everybody has been logged in for a while. */
  atRest?(): void;
  /** Everybody has logged out. */
  atEnd?(): void;
}

export interface ClusterTheorem {
  readonly name: `C${number}`;
  readonly title: string;
  readonly statement: string;
  readonly exempt?: string;
  /** @param skip counts a case that can't be judged, by its reason */
  watch(world: World, demand: Demand, skip: (reason: string) => void): Watcher;
}
