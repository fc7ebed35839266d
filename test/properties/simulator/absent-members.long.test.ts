/** A group's archived message wakes its absent member, whichever step of the whole server fails (THEOREMS T16).
 *  @module */
import { expect, onTestFinished, test } from 'vitest';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { JULIET, ROOM } from '../../../properties/models/cast.ts';
import { SingleNode } from '../../../properties/models/homes/single-node.ts';
import { Scene, TEXT } from '../../../properties/models/push/scene.ts';
import { ModelRun } from '../../../properties/models/run.ts';
import { plainProfile } from '../../../properties/simulator/generator/settings.ts';

const steps = Array.from({ length: 12 }, (_, step) => step + 1);

/** Romeo is in the group. Juliet's phone, which names itself at its login, has been there and has logged out. */
async function open(node?: SingleNode, config = {}): Promise<Scene> {
  const run = new ModelRun(1, { variations: {} });
  onTestFinished(() => run.end());
  const profiles = [{ ...plainProfile, login: 'sasl2' } as const];
  const settings = { hasGroup: true, storeLatencyMs: 2, sizes: { wakeBatch: 1 }, profiles, config };
  const scene = await new Scene(run).start(settings, { node });
  for (const device of [scene.phone, scene.romeo]) {
    await scene.register(device);
    await scene.enter(device.session!);
  }
  await scene.leave(scene.phone.session);
  return scene;
}

/** The push service comes back late. */
async function expectWokenIfArchived(scene: Scene): Promise<void> {
  await scene.run.rest(5_000);
  scene.world.connectPushServices();
  await scene.run.rest(70_000);
  const bounds = { isLast: true, limit: 1, maxLength: 1_000 };
  const page = await scene.store.perform({ op: 'archive.read', owner: ROOM as BareJid, ...bounds });
  const { length } = scene.take();
  expect(length).toBeGreaterThanOrEqual(page?.messages.length ?? 0);
  // The note of the room and that of the device may each repeat it.
  expect(length).toBeLessThanOrEqual(3);
}

const restarts = [
  ['SIGKILL', false],
  ['SIGTERM', false],
  ['SIGTERM', true],
] as const;

test.each(restarts)('%s before any step; saved sessions: %s', async (signal, isSaving) => {
  for (const step of steps) {
    const scene = await open(undefined, { 'resumption.acrossRestarts': isSaving });
    scene.site.before(step, false, () => scene.site.restart(signal, () => {}));
    scene.write(ROOM, 'groupchat', TEXT);
    await expectWokenIfArchived(scene);
  }
});

test.each([ROOM, JULIET])('the home of %s dies after any step', async (owner) => {
  for (const step of steps) {
    const node = new SingleNode(3);
    expect(node.shardOf(ROOM)).not.toBe(node.shardOf(JULIET));
    const scene = await open(node);
    node.hang(node.shardOf(owner), step - 1);
    scene.write(ROOM, 'groupchat', TEXT);
    await scene.run.rest();
    node.open(scene.world, node.shardOf(owner));
    await expectWokenIfArchived(scene);
  }
});

test.each([ROOM, JULIET])('the home of %s moves', async (owner) => {
  const node = new SingleNode(3);
  const scene = await open(node);
  scene.write(ROOM, 'groupchat', TEXT);
  await scene.world.loop.pass(1);
  await node.move(scene.world, node.shardOf(owner));
  await expectWokenIfArchived(scene);
});

test('homes agree on who is back, and who has left', async () => {
  const scene = await open(new SingleNode(3));
  const say = async (): Promise<number> => {
    scene.write(ROOM, 'groupchat', TEXT);
    await scene.run.rest();
    return scene.take().length;
  };
  expect([await say(), await say()]).toEqual([1, 0]);
  await scene.enter(await scene.online(scene.phone));
  // The round of the second message comes after the logout of the phone, which has read it.
  for (let count = 0; count < 2; count += 1) {
    scene.write(ROOM, 'groupchat', TEXT);
    await scene.world.loop.pass(200);
  }
  await scene.leave(scene.phone.session);
  expect([scene.take().length, await say()]).toEqual([0, 1]);
  await scene.enter(await scene.online(scene.phone));
  await scene.send(scene.phone.session!, `<presence to="${ROOM}/juliet" type="unavailable"/>`);
  expect(await say()).toBe(0);
});

test('a notification that a slow service has not answered outlives a crash, and an answered one does not', async () => {
  const scene = await open();
  const crash = async (): Promise<number> => {
    await scene.act('the server crashes', () => scene.site.restart('SIGKILL', () => {}));
    scene.world.connectPushServices();
    await scene.run.rest(10_000);
    return scene.take().length;
  };
  scene.world.streams[0]!.readAt(0);
  scene.write(ROOM, 'groupchat', TEXT);
  await scene.run.rest(2_000);
  expect([scene.take().length, await crash(), await crash()]).toEqual([0, 1, 0]);
});

test.each(['item.read', 'account.read'] as const)('a round is repeated when the store refuses %s', async (op) => {
  const scene = await open();
  scene.faults.fail(op, { account: JULIET });
  scene.write(ROOM, 'groupchat', TEXT);
  await scene.run.rest();
  expect([scene.faults.failed.length, scene.takeNodes()]).toEqual([1, []]);
  await scene.run.rest(10_000);
  expect(scene.takeNodes()).toEqual(['phone']);
});

test.each(restarts)(
  "another client's leave spares the phone, also after %s; saved sessions: %s",
  async (signal, isSaving) => {
    const scene = await open(undefined, { 'resumption.acrossRestarts': isSaving });
    const script = await scene.logIn(`${JULIET}/script`);
    await scene.enter(script);
    await scene.send(script, `<presence to="${ROOM}/juliet" type="unavailable"/>`);
    await scene.leave(script);
    scene.site.restart(signal, () => {});
    await scene.run.rest(5_000);
    scene.world.connectPushServices();
    await scene.enter(await scene.online(scene.romeo));
    scene.write(ROOM, 'groupchat', TEXT);
    await scene.run.rest(70_000);
    expect(scene.take()).toHaveLength(1);
  },
);
