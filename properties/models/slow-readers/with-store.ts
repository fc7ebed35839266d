/** Where slow readers meet the offline store: a client that opts out and in, and clients without presence. @module */
import type { Session } from '../../simulator/client/session.ts';
import { FULL_SOCKET, JULIET, ROMEO, patient } from '../cast.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import { text } from '../stanzas.ts';

export const storedWhileFull: Model = {
  number: 'T4',
  name: 'stored messages go first when a socket drains',
  statement:
    'A client whose socket drains gets what was stored while it had opted out, and then what was held back; unless it '
    + 'has opted out now. Then held messages for the bare JID are stored.',
  spec: ['XEP-0160 §2', 'RFC 6120 §10.1', 'RFC 6121 §8.5.2.1.1'],
  histories: 25,
  async play(run) {
    const config = { ...patient, 'archive.accounts': run.has('archive') };
    const stage = await new Stage(run).start({ config }, { pageSize: run.vary('page', Infinity, 1, 2) });
    const { world } = stage;
    const phone = await stage.logIn(`${JULIET}/phone`, { presence: -1 });
    const stored: string[] = [];
    const held: { readonly id: string; readonly to: string }[] = [];
    let isFull = false;

    // Chance alone seldom has a client opt in behind a full socket, with something stored and nothing held back.
    const opening = run.random.chance(0.3) ? ['write', 'write', 'reading', 'priority', 'reading'] : [];

    for (const random of run.steps(12)) {
      const act = opening[run.stepCount - 1] ?? random.pick(['write', 'write', 'priority', 'reading']);
      if (act === 'write') {
        const message = { id: `m${world.nextNumber()}`, to: random.chance(0.7) ? JULIET : phone.jid };
        stage.submit('message', { ...message, type: 'chat', from: ROMEO }, text('body'));
        held.push(message);
      } else if (act === 'priority') stage.broadcast(phone, phone.hasOptedOut ? 0 : -1);
      else if ((isFull = !isFull)) stage.stall(phone, FULL_SOCKET);
      else stage.readOn(phone);
      await run.rest();

      const due = isFull || phone.hasOptedOut ? [] : stored.splice(0);
      const isStorable = ({ to }: (typeof held)[number]): boolean => to === JULIET && phone.hasOptedOut;
      // Behind a full socket, those go on that come before the first one that is still for this client.
      const firstWaiting = isFull ? held.findIndex((message) => !isStorable(message)) : -1;
      for (const message of held.splice(0, firstWaiting < 0 ? held.length : firstWaiting)) {
        if (isStorable(message)) stored.push(`${message.id} delayed`);
        else due.push(message.id);
      }
      run.expect('the phone reads', stage.messages(phone), due);
      run.expect('held back', stage.census.held, held.length);
    }
  },
};

export const asideAndUnread: Model = {
  number: 'T3',
  name: 'slow clients without presence take no message away',
  statement:
    'Whichever clients without presence read a message, read it late or lose their connections, the first available '
    + 'session gets it once; or at most once, if a session of that name has read it. No session reads it twice.',
  spec: ['DESIGN D10', 'RFC 6121 §8.5.2.1.1'],
  histories: 35,
  async play(run) {
    const stage = await new Stage(run).start({ bufferBytes: 4_096, config: patient });
    const { world } = stage;
    const jids = [`${JULIET}/script`, `${JULIET}/bot`].slice(0, run.has('bot') ? 2 : 1);
    const management = run.random.pick(['none', 'none', 'acks'] as const);
    const heir = run.random.pick([...jids, `${JULIET}/desk`]);
    const sessions = await stage.logInAll(...jids.map((jid, index) => [jid, index > 0 ? { management } : {}] as const));
    const sent: string[] = [];
    const idsReadBy = (session: Session): string[] => stage.messages(session).map((each) => each.replace(/ .*/, ''));

    for (const random of run.steps(8)) {
      const session = random.pick(sessions);
      const { stream } = session;
      if (random.chance(0.35) || stream.state !== 'open') {
        const id = `m${world.nextNumber()}`;
        stage.submit('message', { id, type: 'chat', from: ROMEO, to: JULIET }, text('body'));
        sent.push(id);
      } else if (stream.deafSince === undefined) stage.stall(session, random.chance(0.3) ? FULL_SOCKET : 5_000);
      else if (random.chance(0.5)) stage.readOn(session);
      else {
        run.say(`the connection of ${session.name} is reset`);
        stream.cut('reset');
      }
      await run.rest();
    }
    for (const session of sessions) await stage.leave(session, 'cut');

    const read = new Map(sessions.map((session) => [session.jid, idsReadBy(session)]));
    for (const [jid, ids] of read) run.expect(`${jid} reads`, ids, [...new Set(ids)]);
    const last = await stage.logIn(heir, { presence: 0 });
    const ids = idsReadBy(last);
    const due = sent.filter((id) => ids.includes(id) || read.get(heir)?.includes(id) !== true);
    run.expect(`${last.name} reads, in any order`, ids.toSorted(), due.toSorted());
  },
};
