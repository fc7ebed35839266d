/** Limits that are reached while messages go out: a session's queue, and the copies to be set aside. @module */
import { ping } from '../../simulator/client/stanzas.ts';
import { FULL_SOCKET, JULIET, ROMEO, patient } from '../cast.ts';
import type { Model } from '../model.ts';
import { text } from '../stanzas.ts';
import { Scene } from '../stored/scene.ts';

/** The queue of a detached session takes two such texts and all short stanzas of a history, but not three. */
const [QUEUE, LONG] = [20_000, 7_000];

export const overflowInRelease: Model = {
  number: 'T3',
  name: 'a queue that overflows while messages are released loses none',
  statement:
    'When stored or held messages are too much for a detached session, it ends, and they go to the next client once '
    + 'and in order. Other clients learn that it has gone after all that it has said.',
  spec: ['XEP-0198 §5', 'RFC 6120 §10.1'],
  histories: 24,
  async play(run) {
    const scene = await new Scene(run).start({ config: { ...patient, 'resumption.queueBytes': QUEUE } });
    const device = scene.device(`${JULIET}/phone`, { management: 'resumption' });
    const [isStored, count] = [run.random.chance(0.5), run.random.between(2, 4)];
    const ids = Array.from({ length: count }, (_, index) => `m${index}`);
    const write = (id: string, to: string, type = 'chat'): void => {
      scene.submit('message', { id, type, from: ROMEO, to }, text('body', LONG));
    };
    for (const id of isStored ? ids : []) write(id, JULIET);
    await run.rest();
    const desk = await scene.logIn(`${JULIET}/desk`, { presence: -1 });
    const phone = await scene.logIn(device);
    // A page alone always fits, and the next is read only when that one is acknowledged.
    const hasUnread = isStored && run.random.chance(0.7);
    if (hasUnread) scene.stall(phone, LONG);
    if (isStored) scene.faults.hold('offline.read');
    else scene.stall(desk, FULL_SOCKET);
    phone.broadcast(0);
    await run.rest();
    // A desk that is silent since the phone came would be stalled, and hold up nothing.
    if (!isStored) await scene.act('the desk pings', () => scene.request(desk, ['get', ping]));
    // The messages for the phone wait behind one for the desk, and what the phone says waits behind them.
    if (!isStored) write('first', desk.jid);
    for (const id of isStored ? [] : ids) write(id, JULIET);
    await run.rest();
    const said = ['one', 'two'].slice(run.random.below(3));
    for (const id of said) phone.send(`<presence id="${id}"/>`);
    await run.rest();
    run.say(`${phone.name} has said [${said.join()}]`);
    await scene.leave(phone, 'cut');
    scene.faults.heal();
    scene.readOn(desk);
    await run.rest();

    const presence = scene.stanzas(desk, 'presence').filter(({ attrs }) => attrs.from === phone.jid);
    const hasEnded = isStored ? hasUnread : count > 2;
    const heard = presence.slice(1).map(({ attrs }) => attrs.type ?? attrs.id);
    run.expect('the desk hears of the phone', heard, hasEnded ? [...said, 'unavailable'] : said);
    const next = await scene.logIn(device);
    run.expect('the phone resumes', next === phone, !hasEnded);
    next.broadcast(0);
    await run.rest();
    run.expect('the phone reads', scene.readIds(next), ids);
    run.expect('stored are', await scene.stored(), []);
    await scene.end();
  },
};

/** So many messages of this length make up the 8 MiB of copies that may be on their way to the store. */
const [MOST_COPIES, HUGE] = [8, 1_000_000];

export const copiesUnderWay: Model = {
  number: 'T14',
  name: 'only so many copies wait for a slow store',
  statement:
    'A client without presence gets its messages however slow the store is. At most 8 MiB of them are on their way '
    + 'to be set aside.',
  spec: ['DESIGN D10', 'RFC 6120 §13.12'],
  histories: 1,
  async play(run) {
    const scene = await new Scene(run).start({ config: { 'archive.accounts': false }, bufferBytes: 2 * HUGE });
    const script = await scene.logIn(`${JULIET}/script`);
    const aside: string[] = [];
    for (const [round, count] of [MOST_COPIES + 1, 1].entries()) {
      const ids = Array.from({ length: count }, (_, index) => `m${round}${index}`);
      scene.faults.hold('offline.append');
      for (const id of ids) {
        scene.submit('message', { id, type: 'chat', from: ROMEO, to: JULIET }, text('body', HUGE));
        await run.rest();
      }
      run.expect('the script reads', scene.readIds(script), ids);
      const isFailed = round === 0 && run.random.chance(0.5);
      scene.faults.release(isFailed ? 'fail' : 'perform');
      await run.rest();
      aside.push(
        ...ids
          .toSpliced(MOST_COPIES, 1)
          .slice(Number(isFailed))
          .map((id) => `${id} aside`),
      );
      run.expect('stored are', await scene.stored(), aside);
    }
  },
};
