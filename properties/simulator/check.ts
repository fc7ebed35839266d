/** Checks every theorem on a history, and reduces one that fails. @module */
import { shrinkAsync } from '../support/shrink.ts';
import type { Shape } from '../support/shrink.ts';
import type { Act } from './generator/acts.ts';
import type { History } from './generator/history.ts';
import { plainProfile, plainSettings } from './generator/settings.ts';
import type { Settings } from './generator/settings.ts';
import { compare, independence, withOtherPresence } from './independence.ts';
import { noteOutcomes } from './outcomes.ts';
import type { Outcomes } from './outcomes.ts';
import { play } from './play.ts';
import type { PlayOptions, Violation } from './play.ts';
import type { Skip } from './skips.ts';
import type { Statement } from './theorem.ts';
import { theorems } from './theorems/all.ts';

/** Every statement that is checked, the two guarantees first. */
export const statements: readonly Statement[] = theorems.toSpliced(1, 0, independence);

export interface CheckOptions extends Omit<PlayOptions, 'theorems' | 'watch'> {
  /** Only these are judged; all unless given. */
  readonly only?: readonly Statement[];
}

/** A history, and what is wrong with it. */
export interface Counterexample extends Violation {
  readonly history: History;
}

/** Plays a history, and the same with other presence.
 *  @returns undefined when every theorem holds in both */
export async function check(history: History, options: CheckOptions = {}): Promise<Counterexample | undefined> {
  const { only = statements } = options;
  const judged = theorems.filter((theorem) => only.includes(theorem));
  const onSkip = (skip: Skip): void => options.onOutcome?.(independence, skip);
  const both: Outcomes[] = [];
  for (const each of only.includes(independence) ? [history, withOtherPresence(history)] : [history]) {
    const outcomes: Outcomes = new Map();
    const failure = await play(each, {
      ...options,
      theorems: judged,
      ...(only.includes(independence) && { watch: (world, context) => noteOutcomes(world, context, outcomes) }),
    });
    if (failure !== undefined) return { ...failure, history: each };
    both.push(outcomes);
  }
  const [one, other] = both;
  for (const fault of one && other ? compare(one, other, onSkip) : []) {
    if (fault !== undefined) return { theorem: independence, fault, history };
    options.onOutcome?.(independence, 'judged');
  }
  return undefined;
}

/** A violation without its names and numbers, so that those with one cause mostly read the same. */
export function causeOf({ theorem, fault }: Violation): string {
  const general = (fault.split('\n')[0] as string)
    .replace(/message \S+ (\([^)]*\) )?(from \S+ )?(to \S+ )?/g, 'a message ')
    .replace(/\[.*?\]|[^\s(]*\.test[^\s,:]*|\b(juliet|romeo|nurse)\S*/g, '…')
    .replace(/\b[a-z]*\d[\d.]*/g, 'N');
  return `${theorem.number}: ${general.trim()}`;
}

/** The simplest history that is found to break the same theorem in the same way. */
export async function shrink(found: Counterexample, options: CheckOptions = {}): Promise<Counterexample> {
  const { wrapCore, wrapStore } = options;
  const narrow = { ...(wrapCore && { wrapCore }), ...(wrapStore && { wrapStore }), only: [found.theorem] };
  let smallest = found;
  await shrinkAsync(found.history, shape, async (history) => {
    const again = await check(history, narrow);
    if (again !== undefined && causeOf(again) === causeOf(found)) smallest = again;
    return smallest === again;
  });
  return smallest;
}

const shape: Shape<History, Act> = {
  stepsOf: ({ acts }) => acts,
  withSteps: (history, acts) => ({ ...history, acts }),
  simplerThan,
};

/** Each history has one setting or pause replaced by the plainest. */
function* simplerThan({ settings, acts }: History): Generator<History> {
  const changed = (change: Partial<Settings>): History => ({ settings: { ...settings, ...change }, acts });
  const { config, profiles } = settings;
  for (const [key, plain] of Object.entries(plainSettings)) {
    if (JSON.stringify(settings[key as keyof Settings]) !== JSON.stringify(plain)) yield changed({ [key]: plain });
  }
  for (const key of Object.keys(config))
    yield changed({ config: Object.fromEntries(Object.entries(config).filter(([other]) => other !== key)) });
  for (const [index, profile] of profiles.entries()) {
    const differences = Object.entries(plainProfile).filter(
      ([key, plain]) => profile[key as keyof typeof profile] !== plain,
    );
    const isUsed = acts.some((act) => Object.values(act).includes(index)) || differences.length < 2;
    for (const change of isUsed ? differences.map(([key, plain]) => ({ [key]: plain })) : [plainProfile])
      yield changed({ profiles: profiles.with(index, { ...profile, ...change }) });
  }
  for (const [index, act] of acts.entries())
    if (act.then !== 'rest') yield { settings, acts: acts.with(index, { ...act, then: 'rest' }) };
}
