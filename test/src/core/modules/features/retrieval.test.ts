/** XEP-0013 on the simulated server, with slow readers, lost connections, restarts and other clients. The protocol's
 *  answers are in test/scenarios/offline-retrieval.txt. @module */
import { expect, onTestFinished, test } from 'vitest';
import { JULIET, ROMEO } from '../../../../../properties/models/cast.ts';
import { SingleNode } from '../../../../../properties/models/homes/single-node.ts';
import { ModelRun } from '../../../../../properties/models/run.ts';
import { Stage } from '../../../../../properties/models/stage.ts';
import type { StageOptions } from '../../../../../properties/models/stage.ts';
import { nodesIn, retrieval } from '../../../../../properties/simulator/client/retrieval.ts';
import type { Iq } from '../../../../../properties/simulator/client/stanzas.ts';
import type { Profile, Settings } from '../../../../../properties/simulator/generator/settings.ts';

interface Options extends StageOptions, Partial<Pick<Profile, 'management'>> {
  readonly config?: Settings['config'];
  readonly count?: number;
  readonly length?: number;
}

/** Messages are stored, and a bot without presence has just logged in. */
async function start({ count = 3, length = 1, management = 'none', config = {}, ...options }: Options = {}) {
  const run = new ModelRun(1, { variations: {} });
  onTestFinished(() => run.end());
  const stage = await new Stage(run, 1_000).start({ config }, options);
  const all = Array.from({ length: count }, (_, index) => `s${index} delayed`);
  for (const index of all.keys()) {
    const xml = `<message from="${ROMEO}/a" to="${JULIET}" id="s${index}"><body>${'x'.repeat(length)}</body></message>`;
    await stage.store.perform({ op: 'offline.append', account: JULIET, at: 1, xml, limit: count });
  }
  const device = stage.device(`${JULIET}/bot`, { presence: null, management });
  const bot = await stage.logIn(device);
  const ask = async (iq: Iq): Promise<string> => {
    const answer = stage.request(bot, iq);
    await run.rest();
    return answer();
  };
  const fetched = async (): Promise<string[]> => {
    expect(await ask(retrieval.fetch)).toBe('result');
    return stage.messages(bot);
  };
  const nodes = async (): Promise<string[]> => {
    await ask(retrieval.headers);
    return nodesIn(stage.stanzas(bot, 'iq').at(-1));
  };
  return { run, stage, device, bot, all, ask, fetched, nodes };
}

/** The same in the middle of a fetch, which the bot doesn't read. */
async function startStalled(options: Options) {
  const scene = await start({ count: 40, length: 20_000, ...options });
  scene.stage.stall(scene.bot);
  const answer = scene.stage.request(scene.bot, retrieval.fetch);
  await scene.stage.settle();
  return { ...scene, answer };
}

test.each(['none', 'acks'] as const)('a slow reader fetches 20 MB, a page at a time (%s)', async (management) => {
  const { run, stage, bot, all, answer } = await startStalled({ count: 1_000, management });
  const purged = stage.request(bot, retrieval.purge);
  await run.rest(10_000);
  const written = [...stage.world.reports.byId.keys()].length;
  expect(written).toBeGreaterThan(0);
  expect(written).toBeLessThan(50);
  expect(await stage.storedCount(JULIET)).toBe(1_000);
  stage.readOn(bot);
  await run.rest();
  expect(stage.messages(bot)).toEqual(all);
  expect([answer(), purged(), await stage.storedCount(JULIET)]).toEqual(['result', 'result', 0]);
});

test.each(['none', 'acks'] as const)('a purge behind a broken fetch removes nothing (%s)', async (management) => {
  const { run, stage, bot } = await startStalled({ management });
  stage.request(bot, retrieval.purge);
  await stage.settle();
  await stage.leave(bot, 'cut');
  await run.rest(70_000);
  expect(await stage.storedCount(JULIET)).toBe(40);
  expect(stage.census).toMatchObject({ accounts: 0, streams: 0 });
});

test('only so many requests wait behind a fetch', async () => {
  const { run, stage, bot } = await startStalled({});
  const answers = Array.from({ length: 64 }, () => stage.request(bot, retrieval.count));
  await stage.settle();
  stage.readOn(bot);
  await run.rest();
  expect(answers.map((answer) => answer())).toEqual([...Array<string>(63).fill('result'), 'resource-constraint']);
});

test('a fetch goes on after a resumption', async () => {
  const { run, stage, device, bot, all, answer } = await startStalled({ management: 'resumption' });
  await stage.leave(bot, 'cut');
  await stage.logIn(device);
  await run.rest();
  expect([answer(), stage.messages(bot)]).toEqual(['result', all]);
});

test.each(['restart', 'move'])('a fetch fails at a %s, and the resumed session can ask again', async (kind) => {
  const node = kind === 'move' ? new SingleNode(2) : undefined;
  const options = { management: 'resumption', node, config: { 'resumption.acrossRestarts': !node } } as const;
  const { run, stage, device, bot, all, answer, ask, fetched } = await startStalled(options);
  await stage.leave(bot, 'cut');
  if (node === undefined) stage.site.restart('SIGTERM', () => {});
  else await node.move(stage.world, node.shardOf(JULIET));
  await run.rest();
  expect((await stage.logIn(device)).name).toBe(bot.name);
  stage.broadcast(bot, 0);
  await run.rest(5_000);
  expect(answer()).toBe('resource-constraint');
  expect(stage.messages(bot).length).toBeLessThan(all.length);
  await ask(retrieval.purge);
  expect(await fetched()).toEqual(all);
});

test('what a live message has brought along is not fetched again', async () => {
  const { run, stage, bot, all } = await start({ management: 'acks' });
  stage.stall(bot);
  const id = stage.write(JULIET, 'chat', '<body>live</body>');
  await stage.settle();
  const answer = stage.request(bot, retrieval.fetch);
  await stage.settle();
  stage.readOn(bot);
  await run.rest();
  expect([answer(), stage.messages(bot)]).toEqual(['result', [...all, id]]);
});

test('a client that purges without looking, to read the archive instead, still gets what that lacks', async () => {
  const { run, stage, bot } = await start({ count: 0 });
  await stage.leave(bot);
  stage.write(JULIET, 'chat', '<body>archived</body>');
  const id = stage.write(JULIET, 'chat', '<body>x</body><no-permanent-store xmlns="urn:xmpp:hints"/>');
  await run.rest();
  const phone = await stage.logIn(`${JULIET}/phone`, { presence: null });
  stage.request(phone, retrieval.purge);
  stage.broadcast(phone, 0);
  await run.rest();
  expect(stage.messages(phone)).toEqual([`${id} delayed`]);
  expect(await stage.store.perform({ op: 'account.read', account: JULIET })).toMatchObject({ offline: 0 });
});

test('what one login has removed does not come back when the next removes an older message', async () => {
  const { run, stage, bot, all, ask, nodes } = await start();
  await ask(retrieval.remove((await nodes()).slice(1, 2)));
  await stage.leave(bot);
  const next = await stage.logIn(`${JULIET}/next`, { presence: null });
  for (const iq of [retrieval.fetch, retrieval.purge, retrieval.fetch]) stage.request(next, iq);
  await run.rest();
  expect(stage.messages(next)).toEqual([all[0], all[2]]);
});

test('a purge spares what was stored after the fetch', async () => {
  const { run, stage, bot, ask, fetched } = await start();
  await fetched();
  await stage.act('the bot opts out', () => bot.broadcast(-1));
  const id = stage.write(JULIET, 'chat', '<body>late</body>');
  await run.rest();
  await stage.logIn(`${JULIET}/script`, { presence: null });
  await run.rest(5_000);
  await ask(retrieval.purge);
  expect(await fetched()).toEqual([`${id} delayed`]);
});

test.each(['close', 'cut'] as const)('other clients wait only while the bot is connected (%s)', async (how) => {
  const { run, stage, bot, all, ask } = await start({ management: 'resumption' });
  await ask(retrieval.count);
  await ask(retrieval.purge);
  const phone = await stage.logIn(`${JULIET}/phone`, { presence: 0 });
  const id = stage.write(JULIET, 'chat', '<body>live</body>');
  await run.rest(5_000);
  expect(stage.messages(phone)).toEqual([id]);
  await stage.leave(bot, how);
  await run.rest();
  expect(stage.messages(phone)).toEqual(all);
});

test('messages of a blocked sender are neither shown nor removed', async () => {
  const { stage, bot, all, ask, fetched, nodes } = await start();
  const known = await nodes();
  await stage.block(bot, ROMEO, true);
  expect([await nodes(), await fetched(), await ask(retrieval.view(known))]).toEqual([[], [], 'item-not-found']);
  await ask(retrieval.purge);
  await stage.block(bot, ROMEO, false);
  expect(await fetched()).toEqual(all);
});

test('a request with one unknown node does nothing', async () => {
  const { all, ask, fetched, nodes } = await start();
  const named = [...(await nodes()), '9000000000000000'];
  expect(await ask(retrieval.view(named))).toBe('item-not-found');
  expect(await ask(retrieval.remove(named))).toBe('item-not-found');
  expect(await fetched()).toEqual(all);
});

test('a sender can put no node into its message', async () => {
  const { run, stage, bot, ask, nodes } = await start({ count: 0 });
  await stage.act('the bot opts out', () => bot.broadcast(-1));
  stage.write(JULIET, 'chat', `<body>x</body>${retrieval.view(['other'])[1]}`);
  await run.rest();
  const known = await nodes();
  await ask(retrieval.fetch);
  expect(stage.stanzas(bot, 'message').map(nodesIn)).toEqual([known]);
});

test('headers that exceed one stanza come after the purge of the first, and sort as text', async () => {
  const { ask, nodes } = await start({ count: 4_000 });
  const first = await nodes();
  await ask(retrieval.purge);
  const both = [...first, ...(await nodes())];
  expect(first.length).toBeLessThan(4_000);
  expect([new Set(both).size, both]).toEqual([4_000, both.toSorted()]);
});

test('a failure of the store is an error, and the next request works', async () => {
  const { stage, all, ask, fetched } = await start();
  stage.faults.fail('inbox.read');
  expect(await ask(retrieval.fetch)).toBe('internal-server-error');
  expect(await fetched()).toEqual(all);
});

/** A script has had the first two messages, and a person's client has just logged in. */
async function startBehindScript(options: Options = {}) {
  const scene = await start(options);
  const { stage, bot, ask, nodes } = scene;
  await ask(retrieval.remove((await nodes()).slice(0, 2)));
  await stage.leave(bot);
  const device = stage.device(`${JULIET}/desk`, { presence: null, management: options.management ?? 'none' });
  return { ...scene, device, desk: await stage.logIn(device) };
}

test.each([
  ['fetch purge presence', [2, 0, 1], []],
  ['fetch presence purge', [2, 0, 1], []],
  ['fetch presence', [2, 0, 1], [2]],
  ['count presence', [0, 1], [2]],
  ['headers presence', [0, 1], [2]],
  ['count presence fetch purge', [0, 1, 2], []],
  ['fetch purge opt-out', [2], [0, 1, 2]],
  ['fetch purge presence opt-out presence', [2, 0, 1], []],
])('behind a script, "%s" reads the messages %j and leaves %j', async (steps, read, left) => {
  const { run, stage, desk, all } = await startBehindScript();
  for (const step of steps.split(' ')) {
    if (step in retrieval) stage.request(desk, retrieval[step as 'fetch']);
    else stage.broadcast(desk, step === 'presence' ? 0 : -1);
  }
  await run.rest(5_000);
  expect(stage.messages(desk)).toEqual(read.map((index) => all[index]));
  await stage.leave(desk);
  const phone = await stage.logIn(`${JULIET}/phone`, { presence: 0 });
  await run.rest();
  expect(stage.messages(phone)).toEqual(left.map((index) => all[index]));
});

test('presence in the middle of a long fetch brings each message once', async () => {
  const { run, stage, desk, all } = await startBehindScript({ count: 40, length: 20_000, management: 'acks' });
  stage.stall(desk);
  stage.request(desk, retrieval.fetch);
  stage.broadcast(desk, 0);
  await stage.settle();
  stage.readOn(desk);
  await run.rest();
  expect(stage.messages(desk).toSorted()).toEqual(all.toSorted());
});

test('kept messages that presence has brought stay stored until they are received', async () => {
  const { run, stage, desk, all } = await startBehindScript({ management: 'acks' });
  stage.stall(desk);
  stage.request(desk, retrieval.count);
  stage.broadcast(desk, 0);
  await stage.settle();
  await stage.leave(desk, 'cut');
  const phone = await stage.logIn(`${JULIET}/phone`, { presence: 0 });
  await run.rest();
  expect(stage.messages(phone)).toEqual(all);
});

test('presence after a restart does not repeat a kept message that the session has fetched', async () => {
  const config = { 'resumption.acrossRestarts': true };
  const { run, stage, device, desk, all } = await startBehindScript({ management: 'resumption', config });
  stage.request(desk, retrieval.fetch);
  const script = await stage.logIn(`${JULIET}/script`, { presence: null });
  for (const iq of [retrieval.fetch, retrieval.purge]) stage.request(script, iq);
  await run.rest();
  await stage.leave(desk, 'cut');
  stage.site.restart('SIGTERM', () => {});
  await run.rest();
  await stage.logIn(device);
  stage.broadcast(desk, 0);
  await run.rest();
  expect(stage.messages(desk)).toEqual([all[2], all[0], all[1]]);
});
