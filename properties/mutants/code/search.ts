/** Finds out which mutants a unit of histories finds, with few runs of it. Runs are deterministic, so a unit that does
 *  not reach a mutant can't find it. Mutants that have survived many units are tried together; that can hide one, but
 *  a mutant is found only by a run in which it is alone. Not here: threads (player.ts), the report (report.ts).
 *  @module */
import type { Outcome } from './report.ts';
import type { Unit } from './units.ts';

/** A mutant is tried alone in the first so many units that reach it, since most are found there. */
export const UNITS_ALONE = 25;

/** One run of a unit. */
export interface Trial {
  readonly unit: Unit;
  /** The mutants that are on. */
  readonly on: readonly number[];
  /** One that is passed more often than this is in an endless loop. */
  readonly budget?: number;
}

export interface Failure {
  readonly result: 'found' | 'crashed' | 'endless' | 'timed out';
  readonly line?: string;
}

export interface Played {
  readonly failure?: Failure | undefined;
  readonly reached: readonly number[];
  /** How often the busiest place of a mutant was passed. */
  readonly passes: number;
}

/** A mutant that is looked for. The search updates its outcome. */
export interface Subject {
  readonly id: number;
  readonly file: string;
  readonly outcome: Outcome;
  /** Those with which it has failed a unit that it passes alone. */
  readonly conflicts: Set<Subject>;
}

/** What the search needs of a player. After `stop`, the next trial starts from a fresh state. */
interface Playing {
  play(trial: Trial): Promise<Played>;
  stop(): Promise<void>;
}

type Play = (group: readonly Subject[]) => Promise<Played>;

const isPending = ({ outcome }: Subject): boolean => outcome.result === 'pending';

/** The first subject, with all that may be tried together with it. */
function groupOf(subjects: readonly Subject[]): Subject[] {
  const mayJoin = (a: Subject, b: Subject): boolean =>
    a.file !== b.file && !a.conflicts.has(b) && [a, b].every(({ outcome }) => outcome.reached > UNITS_ALONE);
  const group: Subject[] = [];
  for (const subject of subjects) if (group.every((other) => mayJoin(subject, other))) group.push(subject);
  return group;
}

/** Keeps apart the mutants that fail only together, which would otherwise be replayed one by one in unit after unit. */
async function separate(group: readonly Subject[], play: Play): Promise<void> {
  let needed = group;
  for (const subject of group) {
    const rest = needed.filter((other) => other !== subject);
    if (rest.length > 1 && (await play(rest)).failure !== undefined) needed = rest;
  }
  for (const subject of needed) for (const other of needed) subject.conflicts.add(other);
}

/** Plays a unit without mutants, and then with those that it reaches and that are still pending.
 *  @returns false if the unit fails without any mutant; it then counts for nothing */
export async function search(unit: Unit, subjects: readonly Subject[], player: Playing): Promise<boolean> {
  const baseline = await player.play({ unit, on: [] });
  if (baseline.failure !== undefined) return false;
  const budget = 1_000_000 + 100 * baseline.passes;
  const play: Play = (group) => player.play({ unit, on: group.map(({ id }) => id), budget });

  /** An earlier mutant may have left the thread in a bad state, so a failure must come again after a run without. */
  const confirm = async (subject: Subject): Promise<Failure | undefined> => {
    if ((await play([])).failure !== undefined) await player.stop();
    return (await play([subject])).failure;
  };
  const attribute = async (subject: Subject, { failure: first }: Played): Promise<boolean> => {
    const failure = first?.result === 'timed out' ? first : first && (await confirm(subject));
    if (failure !== undefined && isPending(subject)) Object.assign(subject.outcome, failure, { unit: unit.name });
    return failure !== undefined;
  };

  let left = subjects.filter(({ id }) => baseline.reached.includes(id));
  for (const { outcome } of left) outcome.reached += 1;
  while ((left = left.filter(isPending)).length > 0) {
    const group = groupOf(left);
    const played = await play(group);
    let done = group;
    if (group.length === 1) await attribute(group[0] as Subject, played);
    else if (played.failure === undefined) {
      // One mutant can keep the run from another, which is then tried again.
      done = group.filter(({ id }) => played.reached.includes(id));
      if (done.length === 0) done = group;
    } else {
      let isExplained = false;
      for (const subject of group) if (await attribute(subject, await play([subject]))) isExplained = true;
      if (!isExplained) await separate(group, play);
    }
    left = left.filter((subject) => !done.includes(subject));
  }
  return true;
}
