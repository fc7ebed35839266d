/** A guest has a session, and no account in the store. @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import { Session } from '../../simulator/client/session.ts';
import type { ClientStream } from '../../simulator/client/stream.ts';
import { View } from '../../simulator/client/view.ts';
import { JULIET } from '../cast.ts';
import type { Model } from '../model.ts';
import { Connection, bindXml } from '../sessions/connection.ts';
import { Scene } from './scene.ts';

async function logInAnonymously({ run, world }: Scene): Promise<Session> {
  const stream = world.connect('verona.test', { kind: 'client', transport: 'tls' }) as ClientStream;
  const connection = new Connection('the guest', stream, '');
  connection.begin(`<auth xmlns="${NS.sasl}" mechanism="ANONYMOUS"/>`).begin(bindXml());
  await run.rest();
  run.expect('the guest reads', connection.read, ['bound']);
  const jid = connection.elements[0]?.getChild('bind')?.getChildText('jid') ?? '';
  const session = new Session(jid, 1, stream, new View(undefined), world);
  world.sessions.push(session);
  session.listen();
  return session;
}

export const guests: Model = {
  number: 'T3',
  name: 'a guest gets messages, and nothing is kept for it',
  statement:
    'A guest reads its messages without a stanza id. What would be stored for it is returned, and it can’t enable '
    + 'push. What it exchanges with a user is in the archive of that user.',
  spec: ['XEP-0175 §3', 'RFC 6121 §8.5.1', 'XEP-0313 §6.1'],
  histories: 12,
  async play(run) {
    const hasArchive = run.random.chance(0.8);
    const scene = await new Scene(run).start({ config: { 'auth.anonymous': true, 'archive.accounts': hasArchive } });
    const device = scene.device(`${JULIET}/desk`, { presence: 0 });
    const juliet = await scene.logIn(device);
    const guest = await logInAnonymously(scene);
    const archived: string[] = [];
    for (const random of run.steps(10)) {
      const isHere = guest.stream.state === 'open';
      const act = isHere ? random.pick(['gets', 'gets', 'gets', 'writes', 'shows', 'shows', 'push', 'leaves']) : 'gets';
      const due = { guest: [] as string[], juliet: [] as string[] };
      if (act === 'gets') {
        const [to, content] = [
          random.pick([guest.account, guest.jid]),
          random.pick(['text', 'no-permanent-store'] as const),
        ];
        const id = scene.post(to, { from: device, content });
        if (isHere && (to === guest.jid || !guest.hasOptedOut)) due.guest.push(id);
        else due.juliet.push(`${id} service-unavailable`);
        if (hasArchive && content === 'text') archived.push(id);
      } else if (act === 'writes') {
        const id = `g${scene.world.nextNumber()}`;
        run.say(`the guest sends ${id}`);
        guest.send(`<message to="${JULIET}" type="chat" id="${id}"><body>x</body></message>`);
        due.juliet.push(hasArchive ? `${id} identified` : id);
        if (hasArchive) archived.push(id);
      } else if (act === 'push') {
        await scene.set(guest, `<enable xmlns="${NS.push}" jid="push.verona.test"/>`, 'not-allowed');
      } else if (act === 'shows') scene.broadcast(guest, random.pick([0, -1]));
      else await scene.leave(guest);
      await run.rest();
      run.expect('they read', { guest: scene.read(guest), juliet: scene.read(juliet) }, due);
      run.expect(
        'her archive has',
        (await scene.archived()).map(({ id }) => id),
        archived,
      );
    }
    await scene.end();
  },
};
