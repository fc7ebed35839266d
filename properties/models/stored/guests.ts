/** A guest has a session, and no account in the store. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { Session } from '../../simulator/client/session.ts';
import type { ClientStream } from '../../simulator/client/stream.ts';
import { View } from '../../simulator/client/view.ts';
import { DOMAIN, JULIET, ROOM } from '../cast.ts';
import { someHomes } from '../homes/single-node.ts';
import type { Model } from '../model.ts';
import { Connection, bindXml } from '../sessions/connection.ts';
import { Stage } from '../stage.ts';
import { joinXml } from '../stanzas.ts';
import { Scene } from './scene.ts';

export async function logInAnonymously({ run, world }: Stage): Promise<Session> {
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

const registrationXml = (nick: string): string =>
  `<iq to="${ROOM}" type="set" id="r"><query xmlns="${NS.register}"><x xmlns="${NS.dataForms}" type="submit">`
  + `<field var="FORM_TYPE"><value>${NS.muc}#register</value></field>`
  + `<field var="muc#register_roomnick"><value>${nick}</value></field></x></query></iq>`;

export const guestsLeaveNothing: Model = {
  number: 'T18',
  name: 'the rooms and nicks of a guest end with its session',
  statement:
    'The store has a room that a guest has created, and a nick that it has registered, exactly while its session '
    + 'lasts, whether that ends by a logout, a lost connection, a stop or a crash.',
  spec: ['XEP-0175 §3'],
  histories: 12,
  async play(run) {
    const config = { 'auth.anonymous': true, 'rooms.defaults.archived': true };
    const stage = await new Stage(run).start({ config }, { node: run.random.chance(0.5) ? someHomes(run) : undefined });
    await stage.addRoom();
    stage.world.hasDefaultRooms = true;
    const held = new Map<Session, string[]>();
    for (const random of run.steps(6)) {
      const act = held.size === 0 ? 'comes' : random.pick(['comes', 'close', 'cut', 'SIGTERM', 'SIGKILL'] as const);
      if (act === 'comes') {
        const [guest, name] = [await logInAnonymously(stage), `guest${run.stepCount}`];
        const room = `${name}@rooms.${DOMAIN}`;
        await stage.send(guest, joinXml(`${room}/${name}`));
        await stage.send(guest, `<message to="${room}" type="groupchat"><body>x</body></message>`);
        if (random.chance(0.5)) await stage.send(guest, `<presence to="${room}/${name}" type="unavailable"/>`);
        await stage.send(guest, registrationXml(name));
        held.set(guest, [room, name]);
      } else if (act === 'close' || act === 'cut') {
        const guest = random.pick([...held.keys()]);
        await stage.leave(guest, act);
        held.delete(guest);
      } else {
        await stage.restartSite(act);
        held.clear();
      }
      await run.rest();
      const { direct } = stage.site.disk;
      const rooms = (await direct.perform({ op: 'room.list', domain: `rooms.${DOMAIN}` })).map(({ room }) => room);
      const hall = await direct.perform({ op: 'room.read', room: ROOM as BareJid });
      const stored = [...rooms, ...(hall?.affiliations.flatMap(({ nick }) => nick ?? []) ?? [])];
      run.expect('the store has', stored.sort(), [ROOM, ...[...held.values()].flat()].sort());
    }
  },
};
