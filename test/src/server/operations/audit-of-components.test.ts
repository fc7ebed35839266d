/** The audit records of components with privileges, and of programs. @module */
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

test.each([{ by: 'program' }, { by: 'token billing', tokenId: '1f' }])(
  "a busy program displaces no administrator's record: %o",
  async (program) => {
    const trail = new AuditTrail(memoryStore(), 'localhost', { debug() {}, info() {}, warn() {}, error() {} });
    trail.record({ by: 'juliet@localhost' }, { action: 'delete-user', targets: [] });
    for (let count = 0; count <= mostRecords; count += 1) trail.record(program, { action: 'add-user', targets: [] });
    const records = (await trail.read()) ?? [];
    expect([records.length, records[0]?.action]).toEqual([mostRecords + 1, 'delete-user']);
  },
);
