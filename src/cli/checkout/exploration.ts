/** Explores the small scopes of all checks, the cheapest first, until one is refuted. Those of a single machine run in
 *  the thread that has loaded it (revision-thread.ts), and the others in a process (explore-systems.ts). @module */
import { setImmediate } from 'node:timers/promises';
import type { Check, CheckScope } from '../../../properties/checker/check.ts';
import { explore } from '../../../properties/checker/explore.ts';
import { traceOf } from '../../../properties/checker/trace.ts';
import { checks } from '../../../properties/checker/checks.ts';
import { storyText } from '../../../properties/random/story/text.ts';
import { encodeTrace } from '../../core/traces/trace.ts';
import type { Progress } from '../../inspector/data/checkout.ts';

export type Stage = 'machines' | 'systems';

export interface Explored {
  /** How many have been explored to their end. */
  readonly scopes: number;
  readonly hints: readonly string[];
  /** Of the shortest run, `trace` is the file's text, and `steps` what a terminal shows. */
  readonly refutation?: Readonly<Record<'statement' | 'reason' | 'steps' | 'trace', string>>;
}

/** An edit can make a scope endless. */
const limitOf = ({ pinned }: CheckScope): number => 10 * (pinned?.[0] ?? 100_000) + 10_000;

/** @param edited the machine whose scopes go first */
export function scopesOf(stage: Stage, edited = ''): { readonly check: Check; readonly scope: CheckScope }[] {
  const rankOf = ({ machines }: Check): number => (machines.includes(edited) ? 0 : 1);
  const costOf = ({ pinned }: CheckScope): number => pinned?.[1] ?? Number.MAX_SAFE_INTEGER;
  return checks
    .filter(({ machines }) => (machines.length === 1) === (stage === 'machines'))
    .flatMap((check) => check.scopes.flatMap((scope) => (scope.run === 'test' ? { check, scope } : [])))
    .sort((a, b) => rankOf(a.check) - rankOf(b.check) || costOf(a.scope) - costOf(b.scope));
}

/** @param onProgress told before each scope, with the scopes of both stages
 *  @throws (rejects) Error if a machine throws, or a scope has no end */
export async function exploreStage(
  stage: Stage,
  edited?: string,
  onProgress?: (progress: Progress) => unknown,
): Promise<Explored> {
  const [alone, joined] = [scopesOf('machines').length, scopesOf('systems').length];
  let scopes = 0;
  const hints: string[] = [];
  for (const { check, scope } of scopesOf(stage, edited)) {
    await onProgress?.({ done: (stage === 'systems' ? alone : 0) + scopes, all: alone + joined });
    const system = scope.system();
    const { broken, isComplete, states } = explore(system, { until: 'anything', limit: limitOf(scope) });
    for (const [name, way] of broken) {
      const run = traceOf(check, scope.name, way, { broken: name });
      const [reason, steps] = [run.header.story.ending, storyText(run.header.story)];
      const refutation = { statement: `${name} (${check.name})`, reason, steps, trace: encodeTrace(run) };
      return { scopes, hints, refutation };
    }
    if (!isComplete) throw new Error(`"${check.name}" has no end after ${states} states. Try npm run explore.`);
    scopes += 1;
    hints.push(...(system.hints?.() ?? []));
    // The thread also answers the page.
    await setImmediate();
  }
  return { scopes, hints };
}
