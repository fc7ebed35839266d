/** Messages that are not archived wait for earlier ones that are, while the archive answers one request at a time.
 *  @module */
import type { Session } from '../../simulator/client/session.ts';
import { FULL_SOCKET, JULIET, ROOM, patient } from '../cast.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import { text } from '../stanzas.ts';

const OCCUPANTS = [`${ROOM}/romeo`, `${ROOM}/nurse`];

interface Message {
  readonly id: string;
  /** Its sender; for what is said to all, the room too, since all hear that in one order. */
  readonly senders: readonly string[];
  readonly to: Session;
  isAtArchive: boolean;
}

/** Splits messages into those that go out now, and those that wait. */
function sift(messages: readonly Message[], full: ReadonlySet<Session>): [ready: Message[], waiting: Message[]] {
  const waiting: Message[] = [];
  for (const message of messages) {
    const isBehind = waiting.some(({ senders }) => senders.some((sender) => message.senders.includes(sender)));
    if (message.isAtArchive || isBehind || full.has(message.to)) waiting.push(message);
  }
  return [messages.filter((message) => !waiting.includes(message)), waiting];
}

export const behindArchive: Model = {
  number: 'T4',
  name: 'nothing overtakes a message at the archive',
  statement:
    'A message goes out as soon as the archive has answered for it, its client reads, and no earlier message of its '
    + 'sender to the account waits. What is said to all in a room counts as sent by the room, too.',
  spec: ['RFC 6120 §10.1', 'XEP-0045 §7.4', 'XEP-0313 §6.1'],
  histories: 40,
  async play(run) {
    const stage = await new Stage(run).start({ config: patient });
    const { world, faults } = stage;
    const phone = await stage.logIn(`${JULIET}/phone`, { presence: 0 });
    const sessions = run.has('desk') ? [phone, await stage.logIn(`${JULIET}/desk`, { presence: 0 })] : [phone];
    const full = new Set<Session>();
    let waiting: Message[] = [];
    faults.hold('archive.append', { count: Infinity });

    const judge = async (): Promise<void> => {
      await run.rest();
      const [ready, rest] = sift(waiting, full);
      waiting = rest;
      for (const session of sessions) {
        const read = stage.messages(session);
        const due = ready.filter(({ to }) => to === session);
        run.expect(`${session.name} reads, in any order`, read.toSorted(), due.map(({ id }) => id).toSorted());
        for (const sender of [ROOM, ...OCCUPANTS]) {
          const ids = due.filter(({ senders }) => senders.includes(sender)).map(({ id }) => id);
          const readOfSender = read.filter((id) => ids.includes(id));
          run.expect(`${session.name} reads of ${sender}`, readOfSender, ids);
        }
      }
      run.expect('held back', stage.census.held, waiting.filter(({ isAtArchive }) => !isAtArchive).length);
    };
    const send = (type: string, from: string, to: Session): void => {
      const id = `${type}${world.nextNumber()}`;
      stage.submit('message', { type, id, from, to: to.jid }, text('body'));
      waiting.push({ id, senders: type === 'groupchat' ? [from, ROOM] : [from], to, isAtArchive: type === 'chat' });
    };
    const answer = (count: number, outcome: 'perform' | 'fail'): void => {
      run.say(`the archive is to ${outcome} ${count} requests`);
      faults.release(outcome, count);
      for (const message of waiting.filter(({ isAtArchive }) => isAtArchive).slice(0, count))
        message.isAtArchive = false;
    };

    for (const random of run.steps(14)) {
      const act = random.pick(['send', 'send', 'send', 'answer', 'answer', 'answer', 'reading']);
      for (let count = act === 'send' ? random.between(1, 5) : 0; count > 0; count -= 1)
        send(random.pick(['chat', 'chat', 'groupchat', 'headline']), random.pick(OCCUPANTS), random.pick(sessions));
      if (act === 'answer') answer(random.between(1, 2), random.chance(0.15) ? 'fail' : 'perform');
      if (act === 'reading' && full.delete(phone)) stage.readOn(phone);
      else if (act === 'reading') {
        full.add(phone);
        stage.stall(phone, FULL_SOCKET);
      }
      await judge();
    }
    answer(Infinity, 'perform');
    await judge();
    if (full.delete(phone)) stage.readOn(phone);
    await judge();
  },
};
