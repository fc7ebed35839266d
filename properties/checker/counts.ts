/** The recorded sizes of the explored systems, for the manual and to run the cheapest first. `npm run counts` writes
 *  counts.json. Not here: the core's programmes (schedules/counts.ts), what must occur (witnesses.ts). @module */
import type { CheckScope } from './check.ts';
import recorded from './counts.json' with { type: 'json' };

const counts: Readonly<Record<string, readonly number[]>> = recorded;

/** The counts of a scope; zeros for one that has not been counted. */
export function pinnedOf(check: string, scope: string): NonNullable<CheckScope['pinned']> {
  const [states = 0, transitions = 0, depth = 0] = counts[`${check}: ${scope}`] ?? [];
  return [states, transitions, depth];
}
