/** The audit records of components with privileges. @module */
import { expect, onTestFinished, test, vi } from 'vitest';
import { AuditTrail, mostRecords } from '../../../../src/server/changes/audit.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';

test("a busy gateway displaces no administrator's record, and both are listed by time", async () => {
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const trail = new AuditTrail(memoryStore(), 'localhost', { debug() {}, info() {}, warn() {}, error() {} });
  const record = (action: string): void => {
    vi.setSystemTime(Date.now() + 1);
    trail.observer.onAudit?.({ by: 'gate.localhost', origin: undefined, action, targets: [] });
  };
  record('add-user');
  for (let count = 0; count < mostRecords; count += 1) record('privileged-iq');
  for (const action of ['delete-user', 'privileged-roster-set']) record(action);
  const actions = (await trail.read())?.map(({ action }) => action) ?? [];
  expect(actions).toHaveLength(mostRecords + 2);
  expect([actions[0], ...actions.slice(-3)]).toEqual([
    'add-user',
    'privileged-iq',
    'delete-user',
    'privileged-roster-set',
  ]);
});
