/** The checks of `stepAccount`, one for each kind of store, and one with the server's sockets. @module */
import type { stepAccount } from '../../../machines/account/step.ts';
import type { Check, CheckScope } from '../check.ts';
import { pinnedOf } from '../counts.ts';
import { commonStatements, exactStatements } from './judge.ts';
import { boundsOf } from './scope.ts';
import { accountScopes, socketScopes } from './scopes.ts';
import { initialServerAccount, stepServerAccount } from './server-step.ts';
import { AccountSystem } from './system.ts';
import type { HostKind } from './system.ts';

export const exactHost: HostKind = {
  settings: { storeRanges: true },
  statements: { ...commonStatements, ...exactStatements },
};
export const plainHost: HostKind = { settings: {}, statements: commonStatements };

/** The server has no `server.restarted`: it recovers from its notes. */
const socketHost: HostKind = { settings: exactHost.settings, statements: commonStatements };
const asServer = { initial: initialServerAccount, step: stepServerAccount as typeof stepAccount };

function checkOf(name: string, about: string, kind: HostKind, all = accountScopes): Check {
  const scopes = all.map((scope): CheckScope => ({
    name: scope.name,
    run: scope.run,
    bounds: boundsOf(scope),
    pinned: pinnedOf(name, scope.name),
    system: () => new AccountSystem(scope, kind, scope.hasSockets && asServer),
  }));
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
  checkOf('account with sockets', 'The same with sockets that confirm, fill, stall and die.', socketHost, socketScopes),
];
