/** The store whose requests a model can hold back or fail. @module */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { StoreFaults } from '../../../properties/models/store-faults.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';

function stage() {
  const faults = new StoreFaults();
  const store = faults.wrapStore(memoryStore());
  const answers: string[] = [];
  const ask = (op: 'account.read' | 'roster.read', name: string): void =>
    void store.perform({ op, account: `${name}@verona.test` as BareJid }).then(
      () => answers.push(`${name} ${op}`),
      () => answers.push(`${name} ${op} fails`),
    );
  return { faults, answers, ask };
}

test('store faults: only the chosen requests fail', async () => {
  const { faults, answers, ask } = stage();
  faults.fail('account.read', { skip: 1, count: 2 });
  ask('roster.read', 'juliet');
  for (let count = 0; count < 4; count += 1) ask('account.read', 'juliet');
  await nextTurn();
  expect(answers.map((answer) => answer.endsWith('fails'))).toEqual([false, false, true, true, false]);
  expect(faults.failed).toHaveLength(2);
});

test.each(['perform', 'fail'] as const)('store faults: one account waits behind a held request (%s)', async (how) => {
  const { faults, answers, ask } = stage();
  faults.hold('account.read', { account: 'juliet@verona.test' });
  ask('account.read', 'romeo');
  ask('account.read', 'juliet');
  ask('roster.read', 'juliet');
  await nextTurn();
  expect([answers.splice(0), faults.held.length]).toEqual([['romeo account.read'], 1]);
  faults.release(how);
  await nextTurn();
  expect(answers).toEqual([`juliet account.read${how === 'fail' ? ' fails' : ''}`, 'juliet roster.read']);
});
