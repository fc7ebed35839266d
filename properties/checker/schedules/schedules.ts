/** All schedules of a world, one after the other: stateless search. The core can't be copied, but it is
 *  deterministic and quick, so each schedule is played from the start: follow a path of choices, take the
 *  first one from there on, then go back to the last moment at which there is another. Where two moves commute, that is
 *  where either order gives the same run, one order is enough: moves that have been tried sleep until something happens
 *  that they don't commute with (Godefroid's sleep sets). Nothing else is pruned; the programmes are small
 *  instead. @module */
import type { Move } from './moves.ts';
import type { Run } from './run.ts';
import type { World } from './world.ts';

/** Whether two moves that are both possible give the same in either order. */
export type Commuting = (a: Move, b: Move) => boolean;

/** A schedule and what came of it. */
export interface Played {
  readonly moves: readonly Move[];
  readonly run: Run;
}

/** Plays every schedule of a world, in a fixed order.
 *  @param commutes by default no two moves do */
export function* schedulesOf(begin: () => World, commutes: Commuting = () => false): Generator<Played> {
  /** @param asleep the moves that have been tried before something that they commute with */
  function* from(world: World, moves: readonly Move[], asleep: readonly Move[]): Generator<Played> {
    const possible = world.moves();
    if (possible.length === 0) yield { moves, run: world.finish() };
    const names = new Set(asleep.map((move) => JSON.stringify(move)));
    // Without a move that is awake, every schedule that goes on from here is another one in a different order.
    const awake = possible.filter((move) => !names.has(JSON.stringify(move)));
    for (const [place, move] of awake.entries()) {
      // The first move uses the world up.
      const next = place === 0 ? world : begin();
      if (place > 0) for (const earlier of moves) next.make(earlier);
      next.make(move);
      const tried = [...asleep, ...awake.slice(0, place)];
      yield* from(next, [...moves, move], tried.filter((other) => commutes(other, move)));
    }
  }
  yield* from(begin(), [], []);
}
