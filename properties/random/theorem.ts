/** A theorem: what holds, in words and as a formula, over which histories, and how one sees that its
 *  premise occurred. Not here: the exhaustive check (checker/), the trace of a failure
 *  (random-trace.ts). @module */
import * as fc from 'fast-check';
import { runProperty } from '../support/fast-check.ts';
import { dialogueOf } from './arbitrary/history.ts';
import type { History } from './arbitrary/history.ts';
import { list, shrink } from '../support/shrink.ts';
import type { Run } from './world/run.ts';
import { play } from './world/world.ts';
import type { CoreMaker, Wanted } from './world/world.ts';

/** Something that must hold of every history. */
export interface Theorem {
  /** Stable: replays and pages refer to it. */
  readonly name: string;
  readonly statement: string;
  readonly formula: string;
  readonly spec: readonly string[];
  readonly bounds: string;
  /** What the core is told beside the usual, for a theorem about something that is not always there. */
  readonly wanted?: Wanted;
  readonly given: fc.Arbitrary<History>;
  /** Histories that are played beside, for a theorem that speaks of more than one. */
  readonly beside?: (history: History) => readonly History[];
  /** What is wrong with a run; undefined when nothing is.
   *  @param beside the runs of the histories that are played beside, in their order */
  readonly fault: (run: Run, history: History, beside: readonly Run[]) => string | undefined;
  /** What a server has to do for the premise to occur: told to people whose server never did. */
  readonly premise?: string;
  /** How often the premise occurred in a run. */
  readonly witness: (run: Run, history: History) => number;
}

/** How a theorem failed: the smallest history that was found, and what is wrong with it. */
export interface Failure {
  readonly fault: string;
  readonly history: History;
  readonly dialogue: string;
  /** From `checkServer`: the acts with what each client read, the fault, and how to open the trace. */
  readonly story?: string;
  /** From `checkServer`: the text of a trace file, which `waystate inspect FILE` opens as that story. */
  readonly trace?: string;
  readonly seed: number;
  readonly path: string;
}

/** What came of checking one. */
export interface Verdict {
  readonly theorem: Theorem;
  readonly runs: number;
  readonly premises: number;
  /** Undefined when it holds. */
  readonly failure: Failure | undefined;
}

/** How long, and from which seed, to look. */
export interface CheckOptions {
  readonly runs: number;
  readonly seed: number;
  readonly path?: string;
  /** Another core than ours. */
  readonly makeCore?: CoreMaker;
  /** Told of each history that was played, those of the shrinking included. */
  readonly progress?: (played: number) => void;
}

/** Checks a theorem over random histories of a core.
 *  @example
 *  const oneFate = theorems.find(({ name }) => name === 'every message has one fate')!;
 *  const { runs, failure } = await check(oneFate, { runs: 10, seed: 1 });
 *  runs; // 10
 *  failure; // undefined */
export function check(theorem: Theorem, options: CheckOptions): Promise<Verdict> {
  const get = (): never => {
    throw new TypeError('check answers with a promise. Await it.');
  };
  // In JavaScript, a promise that nobody awaits has no `failure`, and every theorem would seem to hold.
  return Object.defineProperty(verdictOf(theorem, options), 'failure', { get });
}

async function verdictOf(theorem: Theorem, options: CheckOptions): Promise<Verdict> {
  const { runs, seed, path, makeCore, progress } = options;
  let premises = 0;
  let played = 0;
  /** Shrinking comes to the same history again and again. Empty until it begins. */
  const tried = new Map<string, string | undefined>();
  const faultOf = (history: History): string | undefined => {
    const key = JSON.stringify(history);
    if (tried.has(key)) return tried.get(key);
    played += 1;
    progress?.(played);
    const { run, fault } = judge(theorem, history, makeCore);
    if (run !== undefined) premises += theorem.witness(run, history);
    if (fault !== undefined || tried.size > 0) tried.set(key, fault);
    return fault;
  };
  const holds = fc.property(theorem.given, (history) => faultOf(history) === undefined);
  const outcome = await runProperty(holds, { numRuns: runs, seed, ...(path === undefined ? {} : { path }) });
  const [found] = outcome.counterexample ?? [];
  if (found === undefined) return { theorem, runs: outcome.numRuns, premises, failure: undefined };
  // What fast-check leaves may still have an act to spare.
  const history = shrink(found, list(), (smaller) => faultOf(smaller) !== undefined);
  const fault = judge(theorem, history, makeCore).fault ?? 'the history has another outcome each time';
  const failure = { fault, history, dialogue: dialogueOf(history), seed: outcome.seed, path: outcome.counterexamplePath ?? '' };
  return { theorem, runs: outcome.numRuns, premises, failure };
}

/** Plays a history on a core and says what is wrong with it; a core that throws is wrong, whatever was asked.
 *  @returns the run, unless it came to no end */
export function judge(theorem: Theorem, history: History, makeCore: CoreMaker | undefined): { readonly run?: Run; readonly fault?: string } {
  let run: Run | undefined;
  try {
    run = play(history, makeCore, undefined, theorem.wanted);
    const fault = theorem.fault(run, history, (theorem.beside?.(history) ?? []).map((each) => play(each, makeCore, undefined, theorem.wanted)));
    return fault === undefined ? { run } : { run, fault };
  } catch (error) {
    return { ...(run && { run }), fault: `the core fails: ${String(error)}` };
  }
}
