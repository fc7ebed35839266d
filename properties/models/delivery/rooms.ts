/** Messages of rooms, for a user with several clients in them. @module */
import { GATEWAY, JULIET, NURSE, ROMEO, ROOM } from '../cast.ts';
import type { Model } from '../model.ts';
import type { Part } from './message.ts';
import { RESOURCES, Scene } from './scene.ts';
import type { Client } from './verdict.ts';

/** A room elsewhere sends one stanza for each client. */
const OTHER_ROOM = `hall@${GATEWAY}`;

/** One of two clients never reads a private message. The other has, so it does not come again. */
async function loseOneCopy(scene: Scene, sender: Client): Promise<void> {
  const { run } = scene;
  const desk = scene.device(`${NURSE}/desk`, { presence: 0 });
  const [reader, phone] = [
    await scene.logIn(desk),
    await scene.logIn(scene.device(`${NURSE}/phone`, { management: 'acks' })),
  ];
  for (const session of [reader, phone]) await scene.enter(session);
  phone.stream.readAt(0);
  sender.session.send(`<message to="${ROOM}/nurse" type="chat" id="shared"><body>x</body></message>`);
  await run.rest();
  await scene.leave(reader);
  run.say(`${phone.name} loses its connection, and has not read the message`);
  phone.stream.cut('reset');
  await run.rest();
  await scene.logIn(desk);
  const copies = desk.sessions.map(
    (each) => run.take(each).filter((heard) => String(heard).includes('id="shared"')).length,
  );
  run.expect('the copies for the two sessions of the desk', copies, [1, 0]);
}

export const archivedOnce: Model = {
  number: 'T13',
  name: 'a private message in a room is archived once for all clients',
  statement:
    'Each client in a room reads what an occupant says, to all or in private, once and in order. A private message is '
    + 'once in the archive, and has the same identifier for each client; none if the archive fails. What a '
    + 'blocked occupant says to all is dropped without an error.',
  spec: ['XEP-0045 §7.4', 'XEP-0045 §7.5', 'XEP-0191 §3.3', 'XEP-0313 §6.1.1'],
  histories: 25,
  async play(run) {
    const config = run.random.pick([{}, {}, {}, { 'archive.accounts': false }]);
    const scene = await new Scene(run).start({ config, storeLatencyMs: run.random.pick([0, 5, 40]) });
    const juliet = scene.account(JULIET);
    const enter = async (jid: string): Promise<Client> => {
      const client = await scene.addClient(jid, run.random);
      await scene.enter(client.session);
      return client;
    };
    const romeo = await enter(`${ROMEO}/desk`);
    for (const resource of RESOURCES.slice(run.random.below(3))) await enter(`${JULIET}/${resource}`);
    await scene.connectGateway();
    for (const random of run.steps(6)) {
      const isOwn = random.chance(0.5);
      const from = `${isOwn ? ROOM : OTHER_ROOM}/romeo`;
      if (random.chance(0.25)) await scene.toggleBlock(random.pick(juliet.clients), from);
      const isBlocked = juliet.blocked.has(from);
      await scene.begin();
      const { predicted } = scene;
      const isFailing = random.chance(0.2);
      if (isFailing) {
        run.say('the archive fails');
        scene.faults.fail('archive.append', { account: JULIET, count: Infinity });
      } else if (random.chance(0.5)) scene.faults.hold('archive.append', { account: JULIET, skip: random.below(2) });
      for (let left = random.between(1, 4); left > 0; left -= 1) {
        const isToAll = random.chance(0.4);
        const parts: Part[] = [
          random.pick(['text', 'text', 'chat state']),
          ...(isToAll ? [] : ['mark of a room' as const]),
        ];
        const type = isToAll ? 'groupchat' : 'chat';
        const said = scene.draw(random, { origin: 'component', from, to: JULIET, type, parts });
        // An occupant may say the same twice, even under one `id`.
        for (let times = random.chance(0.2) && !isOwn ? 2 : 1; times > 0; times -= 1) {
          if (isOwn)
            scene.transmit({ ...said, origin: 'client', from: romeo.jid, to: isToAll ? ROOM : `${ROOM}/juliet` });
          if (predicted.isForArchive(said) && !isBlocked && !isFailing) predicted.archive(juliet, said);
          for (const client of juliet.clients) {
            const message = { ...said, to: client.jid };
            if (!isOwn) scene.transmit(message);
            if (!(isBlocked && isOwn && isToAll)) predicted.deliver(juliet, message, 'none');
          }
        }
      }
      await run.rest();
      scene.faults.heal();
      await scene.judge(/^romeo/);
    }
    if (scene.world.config.archive?.accounts !== false) await loseOneCopy(scene, romeo);
  },
};
