/** The checks of `stepAccount`, one for each kind of store. `npm run counts` writes counts.json. @module */
import type { Check, CheckScope } from '../check.ts';
import recorded from './counts.json' with { type: 'json' };
import { commonStatements, exactStatements } from './judge.ts';
import { boundsOf } from './scope.ts';
import { accountScopes } from './scopes.ts';
import { AccountSystem } from './system.ts';
import type { HostKind } from './system.ts';

const counts: Readonly<Record<string, readonly number[]>> = recorded;

export const exactHost: HostKind = {
  settings: { storeRanges: true },
  statements: { ...commonStatements, ...exactStatements },
};
const plainHost: HostKind = { settings: {}, statements: commonStatements };

function checkOf(name: string, about: string, kind: HostKind): Check {
  const scopes = accountScopes.map((scope): CheckScope => {
    const [states = 0, transitions = 0, depth = 0] = counts[`${name}: ${scope.name}`] ?? [];
    return {
      name: scope.name,
      run: scope.run,
      bounds: boundsOf(scope),
      pinned: [states, transitions, depth],
      system: () => new AccountSystem(scope, kind),
    };
  });
  // The step imports its machines, so no mutant can stand in for one. Faults are placed in its source instead.
  return { name, about, statements: kind.statements, machines: [], scopes };
}

export const accountChecks: readonly Check[] = [
  checkOf('account', 'The rules of delivery themselves, as stepAccount runs them for one user.', exactHost),
  checkOf(
    'account without ranges',
    'The same for a store that deletes and marks only all messages up to one.',
    plainHost,
  ),
];
