/** What the judge of an account demands of a message that a login has ended without (DESIGN D22). Not here: the
 *  explorations (explore.full.test.ts). @module */
import { expect, test } from 'vitest';
import { Judge } from '../../../../properties/checker/account/judge.ts';
import type { AccountScope } from '../../../../properties/checker/account/scope.ts';
import { initialWorld, newClient } from '../../../../properties/checker/account/world.ts';
import type { Client } from '../../../../properties/checker/account/world.ts';

const scope: AccountScope = { name: 'two chats', run: 'test', logins: [], messages: [{ type: 'chat' }], stored: 0 };
const statements = ['T3 once in a session', 'T4 order', 'T3 receipts last', 'T1.f once without presence'];

/** The verdicts on writing message 1 to a client, after an earlier login has had one message and ended. */
function verdictsOf(earlier: Partial<Client>, present: Partial<Client>): unknown[] {
  const client = { ...newClient('2', 'phone'), eligibleUpTo: 2, ...present };
  const clients = [{ ...newClient('1', 'phone'), phase: 'ended' as const, written: [2], ...earlier }, client];
  const verdicts = new Map<string, unknown>();
  const world = { ...initialWorld, clients, accepted: 3, kinds: [0, 0, 0], isOrderly: true };
  new Judge(scope, world, (statement, holds) => verdicts.set(statement, holds)).write(client, 1, true);
  return statements.map((statement) => verdicts.get(statement));
}

const deaf: Partial<Client> = { login: 'speaking', unheard: [1] };
const hasHadIt = { written: [1, 2], settled: [1] };

test('a repetition breaks four statements, and for a requeued message each counts an allowance', () => {
  expect(verdictsOf({}, hasHadIt)).toEqual([false, false, false, false]);
  expect(verdictsOf(deaf, hasHadIt)).toEqual(['requeued', 'late-after-login', 'requeued', 'requeued']);
});

test('a requeued message is judged wherever it needs no allowance', () => {
  expect(verdictsOf(deaf, { written: [3], settled: [2] })).toEqual([true, 'late-after-login', true, true]);
});
