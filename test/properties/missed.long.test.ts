/** The application is told once that a user has missed something, whichever step of the whole server fails, and the
 *  unread count goes on (THEOREMS T16). @module */
import { describe, expect, onTestFinished, test } from 'vitest';
import { JULIET, ROOM } from '../../properties/models/cast.ts';
import { SingleNode } from '../../properties/models/homes/single-node.ts';
import { Scene, TEXT } from '../../properties/models/push/scene.ts';
import { ModelRun } from '../../properties/models/run.ts';
import { plainProfile } from '../../properties/simulator/generator/settings.ts';

const steps = [1, 2, 3, 5, 8];
const typeOf = (to: string): string => (to === ROOM ? 'groupchat' : 'chat');

/** Romeo is in the group. So is Juliet's tab, which has just died without a word, unless she has logged out. */
async function open(isLoggedOut: boolean, node?: SingleNode): Promise<Scene> {
  const run = new ModelRun(1, { variations: {} });
  onTestFinished(() => run.end());
  const profiles = [{ ...plainProfile, management: 'acks', presence: 0 } as const];
  const webhooks = { trouble: 'busy', asksForMissed: true } as const;
  const settings = { hasGroup: true, storeLatencyMs: 2, profiles, webhooks, config: { 'archive.accounts': true } };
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
      const scene = await open(isLoggedOut, node);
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
