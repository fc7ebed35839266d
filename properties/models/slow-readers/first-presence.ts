/** The first presence of a client waits for the store, while others send presence, probes and messages. @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import { LATE_MS } from '../../simulator/bounds.ts';
import { DOMAIN, JULIET, NURSE, ROMEO, patient } from '../cast.ts';
import { chosenOf, hasOptedOut } from '../delivery/verdict.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import { labelOf, noStore, text } from '../stanzas.ts';

const STRANGER = `tybalt@${DOMAIN}`;
const SENDERS = [`${ROMEO}/a`, `${ROMEO}/ab`, ROMEO, `${NURSE}/a`];

/** Four such statuses fit into the 1 MiB of presence that is kept for one client, and five don't. */
const LONG_STATUS = 250_000;

/** What a client sends, whether that says that it is available, and the priority that it has afterwards. */
const stanzas: readonly { readonly xml: string; readonly isShowing: boolean; readonly priority?: number }[] = [
  ...[-1, 0, 0, 1, 1].map((priority) => {
    return { xml: `<presence><priority>${priority}</priority></presence>`, isShowing: true, priority };
  }),
  { xml: '<presence><priority>high</priority></presence>', isShowing: true },
  { xml: '<presence type="unavailable"/>', isShowing: false },
  { xml: `<presence to="${STRANGER}"/>`, isShowing: false },
  { xml: `<message><no-store xmlns="${NS.hints}"/></message>`, isShowing: false },
];

interface Sent {
  readonly label: string;
  readonly from: string;
}

export const firstPresence: Model = {
  number: 'T1',
  name: 'what depends on a first presence waits for it',
  statement:
    'While the first presence of a client waits for the store, so do messages, presence for the bare JID, and '
    + 'probes of contacts. The client then gets the presence that is neither outdated nor blocked, up to 1 MiB, and '
    + 'the messages for which its priority has it chosen. Nothing waits for any other stanza.',
  spec: ['RFC 6121 §8.5.2.1.1', 'RFC 6121 §8.5.2.1.2', 'XEP-0191 §3.3'],
  histories: 50,
  async play(run) {
    const stage = await new Stage(run).start({ contacts: run.has('contacts') ? 'both' : 'none', config: patient });
    const { world, faults } = stage;
    const stanza = run.random.pick(stanzas);
    // The roster is read for the first presence of the account.
    const isFirstOfAll = stanza.priority !== undefined && run.random.chance(0.3);
    const wasAvailable = stanza.priority !== undefined && !isFirstOfAll && run.random.chance(0.2);
    const isComing = stanza.isShowing && !wasAvailable;
    const [phone, desk, romeo] = await stage.logInAll(
      [`${JULIET}/phone`, { presence: wasAvailable ? 0 : null }],
      [`${JULIET}/desk`, { presence: isFirstOfAll ? null : 0 }],
      [`${ROMEO}/phone`],
    );
    run.say(`${phone.name}: ${stanza.xml}, behind ${isFirstOfAll ? 'its roster' : 'a request'}`);
    if (isFirstOfAll) faults.hold('roster.read', { account: JULIET });
    else {
      faults.hold('account.read', { account: STRANGER });
      phone.request(['get', `<vCard xmlns="${NS.vcardTemp}"/>`, STRANGER]);
    }
    phone.send(stanza.xml);
    await run.rest();

    const due = { phone: [] as string[], desk: [] as string[], answers: 0 };
    const held = {
      presence: [] as Sent[],
      /** With the presence for the phone's full JID that is behind them, which has no `at`. */
      messages: [] as (Sent & { readonly to: string; readonly at?: number })[],
      probes: 0,
    };
    // The server notices the first presence when something depends on it, and then writes no message.
    let [isBlocked, isFlooded, isNoticed] = [false, false, false];
    const hear = ({ label, from }: Sent): unknown => (isBlocked && from.startsWith(NURSE)) || due.phone.push(label);
    /** @param priority of the phone; undefined where it is not available */
    const readersOf = (to: string, priority: number | undefined): string[][] => {
      const own = { priority, reads: due.phone };
      const other = { priority: isFirstOfAll ? undefined : 0, reads: due.desk };
      const eligible = [own, other].filter((each) => !hasOptedOut(each));
      return (to === phone.jid ? [own] : chosenOf(eligible)).map(({ reads }) => reads);
    };
    const show = (from: string, to: string, length = 1, fits = true): void => {
      const id = `p${world.nextNumber()}`;
      stage.submit('presence', { id, from, to }, text('status', length));
      isNoticed ||= isComing && to === JULIET;
      const isBehind = held.messages.some((each) => readersOf(each.to, undefined).includes(due.phone));
      if (to === phone.jid && isBehind) held.messages.push({ label: `${from} ${id}`, from, to });
      else if (to === phone.jid || wasAvailable) hear({ label: `${from} ${id}`, from });
      else if (isComing && fits) held.presence.push({ label: `${from} ${id}`, from });
    };
    /** @param senders by label, of messages that keep only the order of each sender (RFC 6120 §10.1) */
    const judge = async (senders = new Map<string | undefined, string>()): Promise<void> => {
      const senderOf = (label: string): string => senders.get(label.split(' ')[0]) ?? '';
      const bySender = (a: string, b: string): number => senderOf(a).localeCompare(senderOf(b));
      await run.rest();
      const read = stage.stanzas(phone, 'message', 'presence').filter(({ attrs: { from = JULIET } }) => {
        return !from.startsWith(JULIET);
      });
      const labels = read.map((each) => labelOf(each, phone));
      if (phone.stream.state === 'open') run.expectReads('the phone reads', labels, due.phone.splice(0));
      run.expectReads(
        'the desk reads',
        stage.messages(desk).filter(Boolean).sort(bySender),
        due.desk.splice(0).sort(bySender),
      );
      const answers = stage.stanzas(romeo, 'presence').filter(({ attrs }) => attrs.from === desk.jid);
      run.expect('answers to probes', answers.length, due.answers);
      due.answers = 0;
    };

    for (const random of run.steps(9)) {
      const [from, to] = [random.pick(SENDERS), random.chance(0.2) ? phone.jid : JULIET];
      const act = random.weighted([
        [8, 'presence'],
        [3, 'unavailable'],
        [4, 'message'],
        [isFirstOfAll ? 0 : 1.5, 'probe'],
        [isFirstOfAll || isBlocked ? 0 : 1, 'block'],
        [isFlooded || !isComing ? 0 : 0.3, 'flood'],
      ]);
      if (act === 'presence') show(from, to);
      else if (act === 'unavailable') {
        stage.submit('presence', { type: 'unavailable', from, to: JULIET });
        held.presence = held.presence.filter((each) => each.from !== from && !each.from.startsWith(`${from}/`));
        if (wasAvailable) hear({ label: `${from} gone`, from });
      } else if (act === 'message' && from.startsWith(ROMEO)) {
        const label = `m${world.nextNumber()}`;
        stage.submit('message', { type: 'chat', id: label, from, to }, text('body'), noStore());
        isNoticed ||= isComing && to === JULIET;
        if (isNoticed) held.messages.push({ label, from, to, at: world.loop.now });
        else for (const reads of readersOf(to, wasAvailable ? 0 : undefined)) reads.push(label);
      } else if (act === 'probe') {
        run.say(`${romeo.name} probes`);
        romeo.send(`<presence type="probe" to="${JULIET}"/>`);
        isNoticed ||= isComing && run.has('contacts');
        if (run.has('contacts') && isComing) held.probes += 1;
        else if (run.has('contacts')) due.answers += 1;
      } else if (act === 'block') {
        run.say(`${desk.name} blocks ${NURSE}`);
        world.blocks.command(desk, NURSE, (isBlocked = true));
      } else if (act === 'flood') {
        isFlooded = true;
        for (let count = 1; count <= 5; count += 1) show(from, JULIET, LONG_STATUS, count < 5);
      }
      await judge();
    }

    const isLost = run.random.chance(0.15);
    run.say(`${isLost ? 'the phone loses its connection, and ' : ''}the store answers`);
    if (isLost) phone.stream.cut('reset');
    await run.rest();
    faults.heal();
    const senders = new Map(isLost ? held.messages.map(({ label, from }) => [label, from]) : []);
    for (const { label: id, from, to, at } of held.messages.splice(0)) {
      if (at === undefined) {
        hear({ label: id, from });
        continue;
      }
      const label = world.loop.now - at > LATE_MS + 1 ? `${id} delayed` : id;
      // The desk keeps what it was chosen for when the message came. Any other client takes that late.
      const before = readersOf(to, undefined);
      const readers = isLost ? [due.desk] : readersOf(to, stanza.priority);
      for (const reads of new Set([...before.filter((each) => each === due.desk), ...readers]))
        reads.push(before.includes(reads) ? label : `${id} delayed`);
    }
    for (const presence of held.presence.splice(0)) if (stanza.priority !== undefined) hear(presence);
    [due.answers, held.probes] = [held.probes, 0];
    await judge(senders);
  },
};
