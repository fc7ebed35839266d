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

interface Choice {
  /** The moves to be tried, and which of them is. */
  readonly awake: readonly Move[];
  readonly chosen: number;
  /** The moves that have been tried before something that they commute with. */
  readonly asleep: readonly Move[];
}

/** Plays every schedule of a world, in a fixed order.
 *  @param commutes by default no two moves do */
export function* schedulesOf(begin: () => World, commutes: Commuting = () => false): Generator<Played> {
  let path: Choice[] = [];
  for (;;) {
    const world = begin();
    const moves = path.map(({ awake, chosen }) => awake[chosen] as Move);
    for (const move of moves) world.make(move);
    let isComplete = true;
    for (let possible = world.moves(); possible.length > 0; possible = world.moves()) {
      const choice = choiceAfter(path.at(-1), possible, commutes);
      const move = choice.awake[choice.chosen];
      isComplete = move !== undefined;
      if (move === undefined) break;
      path.push(choice);
      moves.push(move);
      world.make(move);
    }
    if (isComplete) yield { moves, run: world.finish() };
    while (path.length > 0 && isLast(path.at(-1))) path.pop();
    const last = path.at(-1);
    if (last === undefined) return;
    path = [...path.slice(0, -1), { ...last, chosen: last.chosen + 1 }];
  }
}

/** Without a move that is awake, every schedule that goes on from here is another one in a different order. */
function choiceAfter(before: Choice | undefined, possible: readonly Move[], commutes: Commuting): Choice {
  const made = before?.awake[before.chosen];
  const asleep = before === undefined || made === undefined ? [] : [...before.asleep, ...before.awake.slice(0, before.chosen)].filter((move) => commutes(move, made));
  const names = new Set(asleep.map((move) => JSON.stringify(move)));
  return { awake: possible.filter((move) => !names.has(JSON.stringify(move))), chosen: 0, asleep };
}

const isLast = (choice: Choice | undefined): boolean => choice !== undefined && choice.chosen + 1 >= choice.awake.length;
