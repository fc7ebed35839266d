/** A hub whose store is away: requests wait, nothing is confirmed before it is stored, and a stop ends in time.
 *  @module */
import { describe, expect, test } from 'vitest';
import { createMemoryHubStore } from '../../../src/hub/index.ts';
import type { HubSnapshot } from '../../../src/hub/index.ts';
import { codeOf, intercepted, Network, withLogs } from './network.ts';

/** `answers lost`: each call has its effect, and then fails. */
type Trouble = 'away' | 'read-only' | 'answers lost' | 'silent';

describe.each([true, false])('with logs: %s', (hasLogs) => {
  async function during(trouble: Trouble) {
    let now: Trouble | undefined;
    const store = intercepted(createMemoryHubStore(), async (name, call) => {
      if (now === undefined || (now === 'read-only' && /^(load|members|logHeads)/.test(name))) return call();
      if (now === 'silent') await new Promise(() => {});
      if (now === 'answers lost') await call();
      throw new Error(now);
    });
    const net = new Network({ store: hasLogs ? withLogs(store) : store });
    const [juliet, romeo] = await net.connect('juliet', 'romeo');
    for (const user of ['juliet', 'romeo']) await net.hub.join(user, 'ball');
    await net.settle();
    now = trouble;
    const answers: string[] = [];
    const watch = (...all: Promise<unknown>[]) =>
      all.forEach((each) => void codeOf(each).then((code) => answers.push(code)));
    async function pass(ms: number): Promise<void> {
      await net.flow();
      for (let left = ms; left > 0; left -= 250) await net.flow(250);
    }
    return { net, juliet, romeo, answers, watch, pass, heal: () => (now = undefined) };
  }

  test.each(['away', 'read-only', 'answers lost'] as const)(
    '%s for 15 s: all waits, and is then done once',
    async (how) => {
      const { net, juliet, romeo, answers, watch, pass, heal } = await during(how);
      const nurse = net.open('nurse');
      watch(juliet.client.send({ room: 'ball' }, 'a'), juliet.client.send({ user: 'romeo' }, 'b'));
      watch(nurse.client.join('inn'), net.hub.setStatus('paris', 'away'), net.hub.leave('tybalt', 'ball'));
      await pass(15_000);
      expect([answers, romeo.messages]).toEqual([[], []]);
      heal();
      await pass(2_000);
      expect([answers, romeo.messages, net.hub.membersOf('inn')]).toEqual([
        Array(5).fill('done'),
        ['a', 'b'],
        ['nurse'],
      ]);
      expect(net.errors.map(String).filter((each) => each.includes('The store is away'))).toHaveLength(1);
    },
  );

  test('after 30 s the whole queue is refused, and nobody gets any of it', async () => {
    const { net, juliet, answers, watch, pass, heal } = await during('answers lost');
    watch(...[{ room: 'ball' }, { user: 'romeo' }, { room: 'ball' }].map((to) => juliet.client.send(to, 'refused')));
    await pass(29_750);
    expect(answers).toEqual([]);
    await pass(250);
    expect(answers).toEqual(Array(3).fill('failed'));
    heal();
    await pass(5_000);
    await net.hub.send({ room: 'ball' }, 'taken');
    await net.restart('crash');
    expect((await net.connect('romeo'))[0].messages).toEqual(['taken']);
  });

  test('the refusal of a request reaches the page that has taken it over', async () => {
    const { net, juliet, pass } = await during('away');
    void juliet.client.send({ user: 'romeo' }, 'typed');
    juliet.reload();
    await pass(30_000);
    const request = expect.objectContaining({ to: { user: 'romeo' }, message: 'typed' });
    expect(net.errors).toContainEqual(expect.objectContaining({ code: 'failed', request }));
  });

  test.each(['away', 'silent'] as const)(
    '%s: a stop keeps its limit, confirms nothing, and says what is left',
    async (how) => {
      const { net, juliet, romeo, answers, watch, pass, heal } = await during(how);
      const sent = codeOf(juliet.client.send({ room: 'ball' }, 'again'));
      watch(net.hub.leave('tybalt', 'ball'));
      await pass(0);
      let snapshot: HubSnapshot | undefined;
      void net.hub.stop({ timeout: 2_500 }).then((last) => (snapshot = last));
      await pass(2_500);
      const unsaved = { users: ['juliet', 'romeo', 'tybalt'], rooms: hasLogs ? ['ball'] : [], handover: false };
      expect([snapshot?.unsaved, net.errors.at(-1)]).toMatchObject([unsaved, { data: unsaved }]);
      expect([answers, net.clock.pending]).toEqual([how === 'away' ? ['closed'] : [], 0]);
      heal();
      await net.restart('crash', snapshot);
      for (const { client } of [juliet, romeo]) client.reconnect();
      await net.settle();
      expect([await sent, romeo.messages]).toEqual(['done', ['again']]);
    },
  );

  test('a stop outlasts a short outage', async () => {
    const { net, answers, watch, pass, heal } = await during('away');
    watch(net.hub.leave('romeo', 'ball'));
    const stopped = net.hub.stop();
    await pass(2_000);
    heal();
    await pass(2_000);
    await net.restart('crash');
    await net.settle();
    expect([(await stopped).unsaved, answers, net.hub.membersOf('ball')]).toEqual([undefined, ['done'], ['juliet']]);
  });
});
