/** When the server forgets a push service that refuses its notifications. Not here: what else ends a registration
 *  (registrations.ts). @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import { JULIET } from '../cast.ts';
import type { Model } from '../model.ts';
import type { ModelRun } from '../run.ts';
import { CALL, SERVICE, Scene } from './scene.ts';

const MOST_REFUSALS = 16;

/** The errors of a service. Those that may pass, and those of the way to it, are no refusals. */
const errors = {
  'item-not-found': { type: 'cancel', isRefusal: true },
  forbidden: { type: 'auth', isRefusal: true },
  'resource-constraint': { type: 'wait', isRefusal: false },
  'remote-server-not-found': { type: 'cancel', isRefusal: false },
  'bad-request': { type: 'cancel', isRefusal: false },
} as const;

type Answer = keyof typeof errors | 'result';

const errorOf = (answer: Answer): string | undefined =>
  answer === 'result' ? undefined : `<error type="${errors[answer].type}"><${answer} xmlns="${NS.stanzas}"/></error>`;

/** The service fails for the phone so many times in all, and then refuses it. */
async function retries(run: ModelRun, scene: Scene, failures: number): Promise<void> {
  const { phone, world } = scene;
  for (let retry = 1; retry <= failures; retry += 1) {
    if (retry === failures) scene.errorOf = () => errorOf('forbidden');
    await world.loop.pass(1_000 * 2 ** retry - 700);
    run.expect('before the pause is over, the service is told', scene.take(), []);
    await world.loop.pass(800);
    run.expect(`retry ${retry} is for`, scene.takeNodes(), [phone.name]);
  }
}

export const refusals: Model = {
  number: 'T16',
  name: 'a service is forgotten after 16 refusals in a row',
  statement:
    'A registration ends at its 16th refusal since it was made or last accepted a notification. Temporary errors and '
    + 'failures of the connection do not count: the notification is tried again after 2 s, and then at doubling '
    + 'pauses. The other nodes of the service stay. Observers learn each notification and each error.',
  spec: ['XEP-0357 §7.1'],
  histories: 12,
  async play(run) {
    const scene = await new Scene(run).start({});
    const { phone, desk } = scene;
    const others = run.has('desk') ? [desk] : [];
    for (const device of [...others, phone]) {
      await scene.register(device);
      await scene.leave(device.session);
    }
    let count = 0;
    for (const random of run.steps(7)) {
      if (count === MOST_REFUSALS && random.chance(0.8)) {
        await scene.register(phone);
        await scene.leave(phone.session);
        count = 0;
      }
      const answer = random.weighted<Answer>([
        [3, 'item-not-found'],
        [3, 'forbidden'],
        [2, 'resource-constraint'],
        [2, 'remote-server-not-found'],
        [2, 'bad-request'],
        [1, 'result'],
      ]);
      const isRefusal = answer !== 'result' && errors[answer].isRefusal;
      run.say(`${SERVICE} answers for the phone: ${answer}`);
      scene.errorOf = ({ node }) => (node === phone.name ? errorOf(answer) : undefined);
      for (let left = isRefusal ? random.between(5, 10) : 1; left > 0; left -= 1) {
        const id = scene.write(JULIET, 'chat', CALL);
        await scene.world.loop.pass(50);
        const isKnown = count < MOST_REFUSALS;
        const nodes = (isKnown ? [...others, phone] : others).map(({ name }) => name);
        const refused = isKnown && answer !== 'result' ? [`push-refused ${SERVICE} ${answer}`] : [];
        run.expect('the nodes that are told', scene.takeNodes(), nodes);
        run.expect(`observers of ${id}`, scene.explanationsOf(id), [
          ...refused,
          ...(nodes.length === 0 ? ['push-skipped no-device'] : []),
          ...nodes.map(() => `push-sent ${SERVICE}`),
        ]);
        if (!isKnown) break;
        if (answer !== 'result' && !isRefusal) await retries(run, scene, random.between(1, 4));
        count = answer === 'result' ? 0 : count + 1;
      }
    }
    await run.rest();
  },
};
