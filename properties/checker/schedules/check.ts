/** The check of a programme: every schedule is played and judged; of what is broken the shortest dialogue is
 *  kept. Checked within the bounds of the programme, not beyond. Not here: the programmes
 *  (programmes/), the search (schedules.ts). @module */
import { list, shrink } from '../../support/shrink.ts';
import { commutes, lineOfMove } from './moves.ts';
import type { Move } from './moves.ts';
import { hasNetwork } from './programme.ts';
import type { Erasure, Programme } from './programme.ts';
import type { Run } from './run.ts';
import { schedulesOf } from './schedules.ts';
import type { SiteMaker } from './site.ts';
import { federatedTheorems, localTheorems } from './theorems/all.ts';
import type { Evidence, ScheduleTheorem } from './theorems/theorem.ts';
import { World } from './world.ts';

/** A theorem that does not hold, and how one sees it. */
export interface Broken {
  readonly fault: string;
  /** What is done, in order. */
  readonly dialogue: string[];
}

/** What came of a check. */
export interface ScheduleCheck {
  readonly schedules: number;
  /** Steps of the core in all of them. */
  readonly steps: number;
  /** How often the premise of each theorem occurred. */
  readonly premises: Record<string, number>;
  /** By the theorem's name. */
  readonly broken: Map<string, Broken>;
}

/** A core that is wrong, and what shows it. */
export interface WrongCore {
  /** What it does. */
  readonly name: string;
  /** The theorems that refute it. */
  readonly refutes: readonly string[];
  /** The name of the programme in which they do. */
  readonly programme: string;
  /** How many moves the longest of their shrunk dialogues has, where that is pinned. */
  readonly moves?: number;
  readonly makeCore: SiteMaker;
}

export interface ScheduleOptions {
  /** Makes other cores than ours. */
  readonly makeCore?: SiteMaker;
  /** The search ends once all these theorems are broken. */
  readonly until?: readonly string[];
}

/** Plays and judges every schedule of a programme.
 *  @example
 *  for (const programme of programmes) console.log(programme.name, checkSchedules(programme).schedules); */
export function checkSchedules(programme: Programme, { makeCore, until }: ScheduleOptions = {}): ScheduleCheck {
  const theorems = hasNetwork(programme) ? federatedTheorems : localTheorems;
  const replay = (moves: readonly Move[], isErased?: Erasure): Run => {
    const world = new World(programme, makeCore, isErased);
    for (const move of moves) world.make(move);
    return world.finish();
  };
  const evidenceOf = (moves: readonly Move[], run = replay(moves)): Evidence => ({
    programme,
    run,
    without: (isErased) => replay(moves, isErased),
  });
  const premises: Record<string, number> = Object.fromEntries(theorems.map(({ name }) => [name, 0]));
  /** The shortest schedule that breaks a theorem. */
  const shortest = new Map<ScheduleTheorem, readonly Move[]>();
  let schedules = 0;
  let steps = 0;
  for (const { moves, run } of schedulesOf(() => new World(programme, makeCore), commutes)) {
    schedules += 1;
    steps += run.steps;
    const evidence = evidenceOf(moves, run);
    for (const theorem of theorems) {
      const fault = theorem.fault(evidence, () => (premises[theorem.name] = (premises[theorem.name] ?? 0) + 1));
      if (fault !== undefined && moves.length < (shortest.get(theorem)?.length ?? Infinity))
        shortest.set(theorem, moves);
    }
    const names = new Set([...shortest.keys()].map(({ name }) => name));
    if (until?.every((name) => names.has(name)) === true) break;
  }
  const broken = new Map<string, Broken>();
  for (const [theorem, found] of shortest) {
    const faultOf = (moves: readonly Move[]): string | undefined => theorem.fault(evidenceOf(moves), () => {});
    const moves = shrink(found, list(), (fewer) => faultOf(fewer) !== undefined);
    const fault = faultOf(moves) ?? 'it does not break again: the core is not deterministic';
    broken.set(theorem.name, { fault, dialogue: moves.map((move) => lineOfMove(programme, move)) });
  }
  return { schedules, steps, premises, broken };
}
