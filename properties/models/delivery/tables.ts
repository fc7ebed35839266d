/** Single messages in a quiet world. @module */
import { bareOf } from '../../../src/judges/presence.ts';
import type { Random } from '../../random/world/random.ts';
import { GATEWAY, JULIET, ROMEO } from '../cast.ts';
import type { Model } from '../model.ts';
import type { Message } from './message.ts';
import { NOBODY, Scene } from './scene.ts';

export const followsTheTables: Model = {
  number: 'T1',
  name: 'each message goes where the tables of delivery say',
  statement:
    'Type, content and address of a message, and the priorities, lists and carbons of clients, decide who reads it or '
    + 'a copy, which archives have it, and whether it is stored or returned, with which error.',
  spec: ['RFC 6121 §8.5', 'XEP-0016 §2.2', 'XEP-0280 §6', 'XEP-0313 §6.1', 'XEP-0334', 'XEP-0359'],
  histories: 30,
  async play(run) {
    const scene = await new Scene(run).start({
      servers: run.random.chance(0.3) ? 2 : 1,
      hasAcks: run.random.chance(0.2),
      config: run.random.pick([{}, {}, { 'offline.limit': 1 }, { 'archive.accounts': false }]),
    });
    const sent: Message[] = [];
    for (const random of run.steps(40)) {
      const someone = random.pick([JULIET, JULIET, ...scene.world.accounts]);
      if (random.chance(run.stepCount < 6 ? 1 : 0.3)) {
        await scene.changeAccount(someone, random);
        continue;
      }
      const earlier = sent.slice(-3).filter(({ to }) => scene.accounts.get(bareOf(to))?.exists);
      const isAnswer = earlier.length > 0 && random.chance(0.25);
      const message = await (isAnswer ? errorFor(random.pick(earlier), scene, random) : draw(someone, scene, random));
      if (message.origin !== 'component' && bareOf(message.from).includes('@')) sent.push(message);
      await scene.begin();
      if (random.chance(0.08)) scene.fail('offline.append');
      scene.transmitAndPredict(message);
      await scene.judge();
    }
  },
};

/** A message of a client, of the embedding program in its own name or in a user's, or of a component. */
async function draw(recipient: string, scene: Scene, random: Random): Promise<Message> {
  const author = random.pick([ROMEO, ...scene.world.accounts]);
  const origin = random.pick(['client', 'client', 'client', 'client', 'program', 'component'] as const);
  if (origin === 'component') {
    await scene.connectGateway();
    const to = scene.addressOf(JULIET, random);
    return scene.draw(random, { origin, from: `bot@${GATEWAY}/x`, to, claims: random.chance(0.2) ? [JULIET] : [] });
  }
  const domain = author.slice(author.indexOf('@') + 1);
  const from = origin === 'client' ? (await scene.clientOf(author, random)).jid : random.pick([author, domain]);
  if (origin === 'client' && random.chance(0.05))
    return scene.draw(random, { origin, from, to: author, isUnaddressed: true });
  if (random.chance(0.05)) return scene.draw(random, { origin, from, to: `bots.${domain}` });
  const account = random.chance(0.08) ? NOBODY : recipient;
  const claims = from !== domain && random.chance(0.15) ? [author, account].filter((jid) => jid.endsWith(domain)) : [];
  return scene.draw(random, { origin, from, to: scene.addressOf(account, random), claims });
}

/** An error of a client of the recipient. Some have an `id` that answers nothing. */
async function errorFor({ id, from, to }: Message, scene: Scene, random: Random): Promise<Message> {
  const { jid } = await scene.clientOf(bareOf(to), random);
  const address = random.chance(0.6) ? from : scene.addressOf(bareOf(from), random);
  return scene.draw(random, {
    origin: 'client',
    type: 'error',
    condition: 'gone',
    from: jid,
    to: address,
    ...(random.chance(0.85) && { id }),
  });
}
