/** The application is told once that a user has missed something, whichever step of the whole server fails, and the
 *  unread count goes on (THEOREMS T16). @module */
import { describe, expect, onTestFinished, test } from 'vitest';
import { JULIET, ROOM } from '../../../properties/models/cast.ts';
import { SingleNode } from '../../../properties/models/homes/single-node.ts';
import { Scene, TEXT, enabling } from '../../../properties/models/push/scene.ts';
import { ModelRun } from '../../../properties/models/run.ts';
import { plainProfile } from '../../../properties/simulator/generator/settings.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { form } from '../../src/core/modules/rooms/venue.ts';

const steps = [1, 2, 3, 5, 8];
const typeOf = (to: string): string => (to === ROOM ? 'groupchat' : 'chat');

/** Romeo is in the group. So is Juliet's tab, which has just died without a word, unless she has logged out. */
async function open(isLoggedOut: boolean, node?: SingleNode, monitors = true): Promise<Scene> {
  const run = new ModelRun(1, { variations: {} });
  onTestFinished(() => run.end());
  const profiles = [{ ...plainProfile, management: 'acks', presence: 0 } as const];
  const webhooks = { trouble: 'busy', asksForMissed: true } as const;
  const config = { 'archive.accounts': true, monitors };
  const settings = { hasGroup: true, storeLatencyMs: 2, profiles, webhooks, config };
  const scene = await new Scene(run).start(settings, { node });
  for (const device of [scene.phone, scene.romeo]) await scene.enter(await scene.online(device));
  if (isLoggedOut) await scene.leave(scene.phone.session);
  else scene.phone.session?.stream.readAt(0);
  return scene;
}

/** How many events of different ids have named Juliet, once the endpoint has recovered. */
async function toldOf({ run, world }: Scene): Promise<number> {
  await run.rest(250_000);
  const events = [...world.applications.values()].flatMap((each) => each.events);
  const own = events.filter((event) => event.type === 'message.missed' && event.data.user === JULIET);
  return new Set(own.map(({ id }) => id)).size;
}

async function expectToldIfArchived(scene: Scene, to: string): Promise<void> {
  const told = await toldOf(scene);
  const bounds = { isLast: true, limit: 1, maxLength: 1_000 };
  const page = await scene.store.perform({ op: 'archive.read', owner: to as typeof JULIET, ...bounds });
  expect(told).toBeGreaterThanOrEqual(page?.messages.length ?? 0);
  // A crash between the event and the document repeats it.
  expect(told).toBeLessThanOrEqual(2);
}

describe.each([
  [JULIET, false],
  [JULIET, true],
  [ROOM, false],
  [ROOM, true],
])('a message for %s; she has logged out: %s', (to, isLoggedOut) => {
  test.each(['SIGKILL', 'SIGTERM'] as const)('%s before any step', async (signal) => {
    for (const step of steps) {
      const scene = await open(isLoggedOut);
      scene.site.before(step, false, () => scene.site.restart(signal, () => {}));
      scene.write(to, typeOf(to), TEXT);
      await expectToldIfArchived(scene, to);
    }
  });

  test('her home dies after any step', async () => {
    for (const step of steps) {
      const node = new SingleNode(3);
      // The monitors of a real home die with it. These would see it ignore the answers of its store.
      const scene = await open(isLoggedOut, node, false);
      node.hang(node.shardOf(JULIET), step - 1);
      scene.write(to, typeOf(to), TEXT);
      await scene.run.rest();
      node.open(scene.world, node.shardOf(JULIET));
      await expectToldIfArchived(scene, to);
    }
  });
});

test('the event and the count hold when her home dies, and when it moves', async () => {
  const node = new SingleNode(3);
  const scene = await open(true, node);
  await scene.register(scene.phone);
  await scene.leave(scene.phone.session);
  const home = node.shardOf(JULIET);
  for (const next of [() => node.open(scene.world, home), () => node.move(scene.world, home), () => {}]) {
    scene.write(JULIET, 'chat', TEXT);
    await scene.run.rest();
    await next();
    await scene.run.rest();
    scene.world.connectPushServices();
    await scene.online(scene.romeo);
  }
  expect(scene.take().map(({ summary }) => summary['message-count'])).toEqual(['1', '2', '3']);
  expect(await toldOf(scene)).toBe(1);
});

test('a phone is woken for a stored message, whichever step the crash comes before', async () => {
  const stored = [];
  for (const step of [1, 2, 3, 4, 5, 6, 7]) {
    const run = new ModelRun(1, { variations: {} });
    onTestFinished(() => run.end());
    const scene = await new Scene(run).start({ storeLatencyMs: 2, config: { 'archive.accounts': true } });
    await scene.register(scene.phone);
    await scene.leave(scene.phone.session);
    await scene.restart();
    scene.site.before(step, false, () => scene.site.restart('SIGKILL', () => {}));
    scene.write(JULIET, 'chat', TEXT);
    await run.rest();
    scene.world.connectPushServices();
    await run.rest(60_000);
    stored.push(await scene.storedCount(JULIET));
    const counts = scene.take().map(({ summary }) => summary['message-count']);
    expect([...new Set(counts)], `step ${step}`).toEqual(stored.at(-1) === 0 ? [] : ['1']);
  }
  expect(stored).toContain(1);
});

test('a remote member who has asked the room is woken once, until she asks no more or is removed', async () => {
  const run = new ModelRun(1, { variations: {} });
  onTestFinished(() => run.end());
  const scene = await new Scene(run).start({ servers: 2, hasGroup: true });
  const nurse = scene.device(4);
  const woken: string[] = [];
  scene.world.pushServiceOf(nurse.account)!.onRequest = ({ summary }) => void woken.push(summary['message-count']!);
  /** She visits the room, registers, and logs out.
   *  @param change what the owner does to her meanwhile, as the attributes of an item */
  async function register(wants: boolean, change?: string): Promise<void> {
    const session = await scene.online(nurse);
    await scene.set(session, enabling('phone', `push.${nurse.domain}`));
    await scene.enter(session);
    const fields = [
      ['muc#register_roomnick', 'nurse'],
      ['{http://tigase.org/protocol/muc}offline', wants],
    ];
    const query = `<query xmlns="${NS.register}">${form(`${NS.muc}#register`, fields)}</query>`;
    const answer = scene.request(session, ['set', query, ROOM]);
    await scene.settle();
    expect(answer()).toBe('result');
    if (change !== undefined) await administer(change);
    await scene.leave(session);
  }
  async function administer(item: string): Promise<void> {
    const owner = await scene.online(scene.device(0));
    await scene.enter(owner);
    const answer = scene.request(owner, ['set', `<query xmlns="${NS.mucAdmin}"><item ${item}/></query>`, ROOM]);
    await scene.settle();
    expect(answer()).toBe('result');
  }
  async function say(): Promise<string[]> {
    await scene.enter(await scene.online(scene.romeo));
    for (const each of [TEXT, TEXT]) scene.write(ROOM, 'groupchat', each);
    await run.rest(20_000);
    return woken.splice(0);
  }
  expect(await say()).toEqual([]);
  await register(true);
  await scene.restart();
  expect(await say()).toHaveLength(1);
  await register(false);
  expect(await say()).toEqual([]);
  const made = (affiliation: string): string => `jid="${nurse.account}" affiliation="${affiliation}"`;
  for (const removal of ['nick="nurse" role="none"', made('none'), made('outcast')]) {
    await register(true, removal);
    expect(await say(), removal).toEqual([]);
    await scene.restart();
    expect(await say(), removal).toEqual([]);
    await administer(made('member'));
    await register(true);
    // The invitation has woken her too.
    woken.length = 0;
    expect(await say(), removal).toHaveLength(1);
  }
});
