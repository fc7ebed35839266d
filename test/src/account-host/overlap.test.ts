/** Two processes of `createAccounts` that serve one user on one store, whose calls end in any order and way. @module */
import { expect, test } from 'vitest';
import { SimulatedClock } from 'xstate';
import { createAccounts } from '../../../machines/index.ts';
import { SlowStore } from '../../../properties/models/decisions/accounts-store.ts';
import { Random } from '../../../properties/random/world/random.ts';

/** @returns the messages that were called safe, and those of them that no available client has received */
async function play(random: Random) {
  const [store, clock] = [new SlowStore(), new SimulatedClock()];
  const [safe, received] = [new Set<string>(), new Set<string>()];
  let count = 0;
  async function start() {
    let [session, written] = ['', [] as string[]];
    const accounts = createAccounts<string>({
      store,
      clock,
      settings: { window: 3 },
      perform: (_, effect) => effect.type === 'write' && effect.session === session && written.push(effect.message),
      onError() {},
    });
    const tell = (type: string, more = {}) => accounts.send('juliet', { type, session, ...more } as never);
    await accounts.start();
    return {
      write(message = `m${(count += 1)}`) {
        accounts.send('juliet', { type: 'message.accepted', message, from: 'r' }, { onSafe: () => safe.add(message) });
      },
      logIn(isAvailable = random.chance(0.5)) {
        tell('stream.ended');
        [session, written] = [`${isAvailable ? 'phone' : 'bot'} ${(count += 1)}`, []];
        tell('resource.bound', { resource: isAvailable ? 'phone' : 'bot' });
        for (const type of ['acks.enabled', ...(isAvailable ? ['presence.available'] : [])]) tell(type);
      },
      acknowledge() {
        if (session.startsWith('phone')) for (const message of written) received.add(message);
        tell('messages.received', { upTo: written.length });
      },
      logOut: () => (tell('stream.ended'), ([session, written] = ['', []])),
    };
  }
  const processes = [await start(), await start()];
  const outcomes = ['done', 'done', 'done', 'done', 'failed', 'in doubt', 'late'] as const;
  for (let step = 0; step < 120; step += 1) {
    const process = random.pick(processes);
    await random.weighted<() => unknown>([
      [4, () => process.write()],
      [1, () => process.logIn()],
      [2, process.acknowledge],
      [1, process.logOut],
      [store.calls.length && 10, () => store.answer(random.pick(outcomes), random.below(store.calls.length))],
      [3, () => clock.increment(4_000)],
      [1, () => store.endLate()],
    ])();
  }
  async function rest(act = (): void => {}): Promise<void> {
    for (let round = 0; round < 30; round += 1) await store.settle().then(() => (act(), clock.increment(5_000)));
  }
  for (const { logOut } of processes) logOut();
  await rest();
  const last = await start();
  last.logIn(true);
  await rest(last.acknowledge);
  return { safe, lost: [...safe.difference(received)], left: store.rowsOf('juliet') };
}

test('no safe message is lost, and none stays once an available client has received all', async () => {
  for (let seed = 1; seed <= 40; seed += 1) {
    const { safe, lost, left } = await play(new Random(seed));
    expect([safe.size > 0, lost, left], `seed ${seed}`).toEqual([true, [], []]);
  }
});
