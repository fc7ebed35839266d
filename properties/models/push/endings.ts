/** When the session of a sleeping device ends, which its silent notification shows. Not here: what the session keeps
 *  until then (sleeping.ts). @module */
import type { Device } from '../../simulator/client/device.ts';
import { JULIET } from '../cast.ts';
import type { Model } from '../model.ts';
import { Scene, TEXT, resumingProfile } from './scene.ts';

const USUAL_SECONDS = 25;
const PUSH_SECONDS = 700;
const QUEUE_BYTES = 30_000;
const config = {
  'resumption.seconds': USUAL_SECONDS,
  'resumption.pushSeconds': PUSH_SECONDS,
  'resumption.queueBytes': QUEUE_BYTES,
  'resumption.acrossRestarts': false,
};

interface Case {
  /** What happens before the phone loses its connection. */
  before?(scene: Scene): Promise<void>;
  /** What happens ten seconds after that. */
  after?(scene: Scene): Promise<void> | void;
  /** The seconds from the loss to the silent notification. */
  readonly seconds: number;
}

const cut = ({ session }: Device): void => session?.stream.cut('reset');

const cases: Readonly<Record<string, Case>> = {
  'nothing waits': { seconds: PUSH_SECONDS },
  'a message waits': { after: (scene) => void scene.write(JULIET, 'chat', TEXT), seconds: USUAL_SECONDS },
  'a further page of stored messages waits': {
    async before(scene) {
      const session = await scene.online(scene.phone);
      // What only a script has had, without presence, is kept for the phone's next presence.
      scene.broadcast(session, -1);
      const script = await scene.logIn(`${JULIET}/script`);
      for (let count = 0; count < 3; count += 1) scene.write(JULIET, 'chat', TEXT);
      await scene.settle();
      await scene.leave(script);
      scene.stall(session);
      scene.broadcast(session, 0);
      await scene.settle();
    },
    seconds: USUAL_SECONDS,
  },
  'it inherits a message from a session that expires': {
    before: async (scene) => void (await scene.online(scene.desk)),
    after(scene) {
      cut(scene.desk);
      scene.write(scene.desk.jid, 'chat', TEXT);
    },
    seconds: 10 + 2 * USUAL_SECONDS,
  },
  'more messages wait than its queue takes': {
    after(scene) {
      for (let count = 0; count < 3; count += 1)
        scene.write(scene.phone.jid, 'chat', `<body>${'x'.repeat(QUEUE_BYTES / 2)}</body>`);
    },
    seconds: 10,
  },
  // The restart takes half a second, and the device then has one to come by itself.
  'the server stops': { after: (scene) => restart(scene, 'SIGTERM'), seconds: 12 },
  'the server crashes': { after: (scene) => restart(scene, 'SIGKILL'), seconds: 12 },
};

async function restart({ site, world }: Scene, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
  site.restart(signal, () => {});
  await world.loop.pass(1_000);
  world.connectPushServices();
}

export const wokenAtEnd: Model = {
  number: 'T16',
  name: 'a device is woken when its session ends without it',
  statement:
    'A device with push that has lost its connection gets one silent notification when its session ends. That is after '
    + '`resumption.pushSeconds`; after `resumption.seconds` if a message or a further page of the store waits for it; '
    + 'or with a limit, a stop or a crash.',
  spec: ['XEP-0357 §7', 'XEP-0198 §5'],
  histories: 28,
  async play(run) {
    const profiles = [resumingProfile, resumingProfile];
    const scene = await new Scene(run).start({ config, profiles, sizes: { pageLength: 1 } });
    const { loop } = scene.world;
    const [name, chosen] = run.random.pick(Object.entries(cases));
    await scene.register(scene.phone);
    await chosen.before?.(scene);
    const start = loop.now;
    run.say(`${scene.phone.jid} loses its connection, and ${name}`);
    cut(scene.phone);
    await loop.pass(10_000);
    await chosen.after?.(scene);
    await run.rest(PUSH_SECONDS * 1_000);
    const seconds = scene.silent.map(({ at }) => Math.round((at - start) / 1_000));
    run.expect(`${name}: the phone is woken silently at the seconds`, seconds, [chosen.seconds]);
  },
};
