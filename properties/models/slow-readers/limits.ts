/** How much is held back: for one account, and for all together.
 *  Spec: docs/explanation/failure-model.md. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { ping } from '../../simulator/client/stanzas.ts';
import { DOMAIN, FULL_SOCKET, JULIET, NURSE, ROMEO, patient } from '../cast.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import { text } from '../stanzas.ts';

const MIB = 1_048_576;
const STEP_MS = 100;
const STRANGER = `tybalt@${DOMAIN}`;

/** No multiple of this length is so near to a limit that the markup around the texts would count. */
const UNIT = 250_000;

/** By what a session waits for, how much is held back for it. */
const limits = { socket: 4 * MIB, acknowledgement: 4 * MIB, store: 8 * MIB, presence: 8 * MIB };

export const accountLimit: Model = {
  number: 'T8',
  name: 'a client for which too much is held back is given up',
  statement:
    'When more than 4 MiB are held back for a client that does not read, or 8 MiB for one that waits for the store, '
    + 'its stream ends with resource-constraint and nothing stays held. No other session ends, and none ends sooner.',
  spec: ['RFC 6120 §4.9.3.17', 'RFC 6120 §13.12'],
  histories: 10,
  async play(run) {
    const stage = await new Stage(run).start({ config: patient });
    const { faults } = stage;
    const cause = run.random.pick(Object.keys(limits) as (keyof typeof limits)[]);
    const management = cause === 'acknowledgement' ? 'acks' : 'none';
    // Two such messages fill a page, so the third waits.
    for (const id of cause === 'acknowledgement' ? ['a', 'b', 'c'] : [])
      stage.submit('message', { id, from: ROMEO, to: JULIET }, text('body', 150_000));
    if (cause === 'store') stage.submit('message', { from: ROMEO, to: JULIET }, text('body'));
    const desk = await stage.logIn(`${JULIET}/desk`, { presence: -1 });
    const phone = await stage.logIn(`${JULIET}/phone`, { management });
    run.say(`${phone.name} becomes available, and the server waits for its ${cause}`);
    stage.stall(phone, cause === 'socket' ? FULL_SOCKET : 1);
    if (cause === 'store') faults.hold('inbox.read');
    if (cause === 'presence') {
      faults.hold('account.read', { account: STRANGER });
      phone.request(['get', `<vCard xmlns="${NS.vcardTemp}"/>`, STRANGER]);
    }
    phone.broadcast(0);
    // Later stanzas pass a read that has taken five seconds.
    await stage.world.loop.pass(STEP_MS);

    let length = 0;
    for (const random of run.steps(12)) {
      const more = UNIT * random.between(1, Math.max(1, Math.floor((limits[cause] - length) / UNIT)));
      stage.submit('message', { type: 'headline', from: ROMEO, to: JULIET }, text('body', more));
      length += more;
      await (length > limits[cause] ? run.rest() : stage.world.loop.pass(STEP_MS));
      run.expect('sessions', stage.census.resources, length > limits[cause] ? 1 : 2);
      if (length > limits[cause]) break;
    }
    if (length <= limits[cause]) return;
    run.expect('held back', stage.census.held, 0);
    faults.heal();
    stage.readOn(phone);
    await run.rest();
    run.expect('stream errors', [phone.stream.error, desk.stream.error], ['resource-constraint', undefined]);
  },
};

/** With 15 long statuses for each of them, more than 64 MiB are held back, and less than 4 MiB for one. */
const READERS = 18;

export const serverLimit: Model = {
  number: 'T14',
  name: 'senders are slowed down while too much is held back',
  statement:
    'Who adds to more than 64 MiB that are held back for all accounts is not read from, until half of that is gone. '
    + 'Everybody else is.',
  spec: ['RFC 6120 §13.12'],
  histories: 1,
  async play(run) {
    const stage = await new Stage(run).start({ config: patient });
    const accounts = Array.from({ length: READERS }, (_, index) => `reader${index}@${DOMAIN}` as BareJid);
    for (const jid of accounts) {
      await stage.site.addAccount(jid);
      await stage.addContact(ROMEO, jid, 'from');
    }
    const readers = [...(await stage.logInAll(...accounts.map((jid) => [`${jid}/phone`, { presence: 0 }] as const)))];
    const senders = await stage.logInAll([`${ROMEO}/phone`, { presence: 0 }], [`${NURSE}/phone`], [`${JULIET}/phone`]);
    const [romeo, nurse] = senders;
    for (const reader of readers) stage.stall(reader, FULL_SOCKET);
    await run.rest();

    let statuses = 0;
    const heldLength = (): number => statuses * UNIT * readers.length;
    const judge = async (...paused: readonly string[]): Promise<void> => {
      await run.rest();
      const answers = senders.map((sender) => stage.request(sender, ['get', ping]));
      await run.rest();
      const unanswered = senders.filter((_, index) => answers[index]?.() === 'none').map(({ jid }) => jid);
      run.expect(`not read from, with ${heldLength()} characters held back`, unanswered, [...paused]);
    };
    for (const count of [14, 1]) {
      run.say(`${romeo.name} broadcasts ${count} long statuses`);
      for (let sent = 0; sent < count; sent += 1) romeo.send(`<presence>${text('status', UNIT).toString()}</presence>`);
      statuses += count;
      await judge(...(heldLength() > 64 * MIB ? [romeo.jid] : []));
    }
    run.say(`${nurse.name} writes to one of the readers`);
    nurse.send(`<message type="headline" to="${run.random.pick(accounts)}"/>`);
    await judge(romeo.jid, nurse.jid);
    for (const random of run.steps(READERS)) {
      const count = heldLength() > 48 * MIB ? random.between(1, 4) : 1;
      run.say(`${count} readers lose their connections`);
      for (const { stream } of readers.splice(0, count)) stream.cut('reset');
      if (heldLength() <= 32 * MIB) return judge();
      await judge(romeo.jid, nurse.jid);
    }
  },
};
