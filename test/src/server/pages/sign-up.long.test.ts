/** Registrations with one invitation, interleaved request by request, any of which may crash. @module */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { defaultConfig } from '../../../../src/core/config/config.ts';
import { find, idOf, isReserved, issue } from '../../../../src/core/modules/features/invitations/records.ts';
import { storedMentions } from '../../../../src/core/accounts/mentions.ts';
import { signUp } from '../../../../src/core/modules/features/invitations/sign-up.ts';
import type { Store, StoreRequest } from '../../../../src/core/store/store.ts';
import { type Derivation, type Task } from '../../../../src/core/store/task.ts';
import { deriveCredentials } from '../../../../src/runtime/sasl/credentials.ts';
import { runTask } from '../../../../src/core/store/run-task.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';

const domain = 'localhost';
const config = { ...defaultConfig, domain, invitations: { time: 1e6, users: 'none' as const } };
const invitation = { id: idOf('token'), at: 0, expires: 1e6, mayRegister: true };
const credentials = await deriveCredentials('secret', 4096);

async function world() {
  const store = memoryStore();
  let salts = 0;
  const salted = () => ({ ...credentials, 'SCRAM-SHA-256': { ...credentials['SCRAM-SHA-256'], salt: `s${salts++}` } });
  const perform = async (request: StoreRequest | Derivation) =>
    request.op === 'credentials.derive' ? salted() : (store as Store).perform(request);
  await runTask(store, issue(domain, invitation));
  const run = <R>(task: Task<R>) => runTask({ perform }, task);
  return { perform, run, accounts: () => store.perform({ op: 'account.list', domain }) };
}

const unused = () => expect.unreachable();

function attempt(username: string, at = 0) {
  const changes = {
    policy: {},
    now: () => at,
    mentionsOf: (account: Parameters<typeof storedMentions>[1]) => storedMentions(config, account),
    regroup: () => undefined,
    audit() {},
    reportCreation() {},
    revokeSessions: unused,
    erase: unused,
  };
  return signUp({ config, changes, audit() {} }, invitation, { username, password: 'secret' });
}

const attempts = fc.array(
  fc.record({ name: fc.constantFrom('a', 'b', 'c'), crashesAfter: fc.option(fc.nat(14), { freq: 2 }) }),
  { minLength: 2, maxLength: 4 },
);
const schedules = fc.array(fc.nat(11), { minLength: 50, maxLength: 50 });

test('an invitation creates one account in any schedule, and after any crash it is used or usable', async () => {
  const seen = new Set<string>();
  const property = fc.property(attempts, schedules, async (plans, schedule) => {
    const { perform, run, accounts } = await world();
    let running = plans.map(({ name, crashesAfter }) => {
      const task = attempt(name);
      return { task, next: task.next(), left: crashesAfter ?? Infinity };
    });
    for (let step = 0; running.length > 0; step += 1) {
      const chosen = running[(schedule[step] ?? step) % running.length]!;
      if (chosen.next.done !== true) chosen.next = chosen.task.next(await perform(chosen.next.value));
      if (chosen.next.done === true) seen.add(chosen.next.value);
      if (chosen.next.done === true || --chosen.left < 0) running = running.filter((other) => other !== chosen);
    }
    const created = (await accounts()).length;
    if (plans.every(({ crashesAfter }) => crashesAfter === null)) expect(created).toBe(1);
    expect((await run(find(config, 'token', 0))) === undefined).toBe(created === 1);
    seen.add(`${created} at first`);
    await run(attempt('later', 60_000));
    expect(await accounts()).toHaveLength(1);
  });
  await fc.assert(property, { seed: 48, numRuns: 200 });
  expect([...seen].toSorted()).toEqual(['0 at first', '1 at first', 'created', 'in-use', 'spent', 'taken']);
});

test('after a crash the name stays reserved, and its invitee need not wait', async () => {
  const { perform, run } = await world();
  const task = attempt('romeo');
  for (let next = task.next(); next.done !== true && next.value.op !== 'account.create';)
    next = task.next(await perform(next.value));
  expect(await run(isReserved(domain, 'romeo', 0))).toBe(true);
  expect([await run(attempt('tybalt')), await run(attempt('romeo'))]).toEqual(['in-use', 'created']);
  expect(await run(isReserved(domain, 'romeo', 0))).toBe(false);
});
