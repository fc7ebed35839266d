/** When an absent device gets a notification that can't go out at once. Not here: the wait for an acknowledgement
 *  (timing.ts), the errors of a service (refusals.ts). @module */
import { defaultDelays } from '../../../src/core/config/config.ts';
import { bounds } from '../../simulator/bounds.ts';
import type { Random } from '../../random/world/random.ts';
import { JULIET, ROOM } from '../cast.ts';
import type { Model } from '../model.ts';
import { joinXml } from '../stanzas.ts';
import { Scene, TEXT } from './scene.ts';

const BURST = bounds.pushBurst.value;
const SPACING_SECONDS = bounds.pushSpacingMs.value / 1_000;
const REMINDER_SECONDS = bounds.pushReminderMs.value / 1_000;
/** The seconds from a failure to each retry. */
const RETRIES = [2, 6, 14, 30];

/** Each case gives the seconds from its beginning at which the phone is woken. */
const cases: Readonly<Record<string, (scene: Scene, random: Random) => Promise<number[]>>> = {
  async 'a burst'(scene, random) {
    const count = random.between(BURST - 1, BURST + 4);
    for (let sent = 0; sent < count; sent += 1) {
      scene.write(JULIET, 'chat', TEXT);
      await scene.world.loop.pass(30);
    }
    return [...Array<number>(Math.min(count, BURST)).fill(0), ...(count > BURST ? [SPACING_SECONDS] : [])];
  },
  async 'the service is away'(scene, random) {
    const seconds = random.pick([1, 3, 5, 7, 13, 15]);
    await writeWithoutService(scene, JULIET);
    await scene.world.loop.pass(seconds * 1_000);
    scene.world.connectPushServices();
    return RETRIES.filter((each) => each > seconds).slice(0, 1);
  },
  async 'a request is lost with the connection of the service'(scene) {
    scene.errorOf = () => void scene.service.cut();
    scene.write(JULIET, 'chat', TEXT);
    await scene.world.loop.pass(1_000);
    scene.errorOf = () => undefined;
    scene.world.connectPushServices();
    return [0, defaultDelays.requestTimeout / 1_000 + 2];
  },
  async 'the server restarts while a notification waits'(scene, random) {
    const { world, site } = scene;
    await writeWithoutService(scene, random.pick([JULIET, ROOM]));
    await world.loop.pass(1_000);
    site.restart(random.pick(['SIGTERM', 'SIGKILL']), () => {});
    await world.loop.pass(1_000);
    world.connectPushServices();
    // The restart takes half a second, and the device then has one to come by itself.
    return [3];
  },
  async 'the server crashes while a group pauses between two messages'(scene) {
    const { world, site, phone } = scene;
    const acts = [
      () => phone.online((session) => session.send(joinXml(`${ROOM}/juliet`))),
      () => scene.write(ROOM, 'groupchat', TEXT),
      () => phone.session?.stream.close(),
      () => scene.write(ROOM, 'groupchat', TEXT),
      () => site.restart('SIGKILL', () => {}),
    ];
    for (const act of acts) {
      act();
      await world.loop.pass(150);
    }
    await world.loop.pass(700);
    world.connectPushServices();
    // The next core begins the pause of one second anew.
    return [2];
  },
  async 'a group goes on talking'(scene) {
    for (const seconds of [REMINDER_SECONDS - 10, 20, 0]) {
      scene.write(ROOM, 'groupchat', TEXT);
      await scene.world.loop.pass(seconds * 1_000);
    }
    return [0, REMINDER_SECONDS + 10];
  },
};

async function writeWithoutService(scene: Scene, to: string): Promise<void> {
  scene.service.cut();
  await scene.world.loop.pass(50);
  scene.write(to, to === ROOM ? 'groupchat' : 'chat', TEXT);
}

export const delayed: Model = {
  number: 'T16',
  name: 'a notification that has to wait goes out on time',
  statement:
    'After `pushBurst` notifications, the next one comes `pushSpacingMs` later. A service that was away gets it with '
    + 'the next retry, also after a restart; a lost request times out first. A group wakes an absent member at once, '
    + 'and again after `pushReminderMs`.',
  spec: ['XEP-0357 §7', 'XEP-0357 §7.1'],
  histories: 24,
  async play(run) {
    const scene = await new Scene(run).start({ hasGroup: true });
    const { phone, romeo, world } = scene;
    await scene.register(phone);
    for (const device of [phone, romeo]) await scene.enter(await scene.online(device));
    await scene.leave(phone.session);
    const [name, play] = run.random.pick(Object.entries(cases));
    const start = world.loop.now;
    run.say(name);
    const due = await play(scene, run.random);
    await run.rest(2 * defaultDelays.requestTimeout);
    const seconds = scene.take().map(({ at }) => Math.round((at - start) / 1_000));
    run.expect(`${name}: the phone is woken at the seconds`, seconds, due);
  },
};
