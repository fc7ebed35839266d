/** What must occur in each explored scope and programme, so that no statement holds for want of its premise.
 *  `npm run counts` adds to witnesses.json and never takes from it: giving up a witness is an edit of that file.
 *  @module */
import { AccountSystem } from './account/system.ts';
import { Composed } from './composed.ts';
import type { System } from './explore.ts';
import { Alone } from './machines/alone.ts';
import { TwoSided } from './two-sided.ts';
import recorded from './witnesses.json' with { type: 'json' };

/** By `CHECK: SCOPE`. */
export const requiredWitnesses: Readonly<Record<string, readonly string[]>> = recorded;

/** How often each situation has occurred while a system was explored. */
export function witnessesOf(system: System): ReadonlyMap<string, number> {
  if (system instanceof Composed) return system.seen();
  if (system instanceof AccountSystem) return new Map([...system.witnesses].sort());
  return system instanceof TwoSided || system instanceof Alone ? system.seen : new Map();
}

/** Names the required witnesses that a complete exploration has not met; undefined if it has met them all. */
export function lostWitnesses(check: string, scope: string, seen: ReadonlyMap<string, number>): string | undefined {
  const lost = (requiredWitnesses[`${check}: ${scope}`] ?? []).filter((name) => !seen.get(name));
  if (lost.length === 0) return undefined;
  return (
    `"${check}: ${scope}" no longer has a witness of ${lost.map((name) => `"${name}"`).join(', ')}. `
    + 'If that is intended, remove it from properties/checker/witnesses.json.'
  );
}
