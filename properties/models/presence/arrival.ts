/** Presence that meets an initial presence which waits for the store. Spec: RFC 6121 §4.2, §4.3.2, §8.5.2.1.2.
 *  Not here: messages that do. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import { becomeAvailable, becomeUnavailable } from '../../presence/availability.ts';
import { probe } from '../../presence/contacts.ts';
import { People } from '../../presence/people.ts';
import type { Presence } from '../../presence/people.ts';
import { DOMAIN, GATEWAY, JULIET, ROMEO } from '../cast.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';

const [FRIAR, STRANGER] = [`friar@${GATEWAY}`, `tybalt@${GATEWAY}`];
const speakers = [FRIAR, `${FRIAR}/cell`, `${FRIAR}/garden`, `${STRANGER}/street`];

export const presenceOnArrival: Model = {
  number: 'T6',
  name: 'presence that meets an initial presence is read behind it, unless it is out of date',
  statement:
    'While the initial presence of a client waits for the store, presence for its bare JID waits too, and so do the '
    + 'probes of subscribers. The client then reads what still holds, and nothing of one who has gone since. If it '
    + 'does not become available, it reads none of it.',
  spec: ['RFC 6121 §4.2.2', 'RFC 6121 §4.3.2', 'RFC 6121 §8.5.2.1.2'],
  histories: 60,
  async play(run) {
    const stage = await new Stage(run).start({}, { hasGateway: true });
    const { faults } = stage;
    const people = new People([JULIET, ROMEO]);
    const subscribe = (account: BareJid, contact: string, to: boolean): Promise<void> => {
      Object.assign(people.userAt(account).own(contact), { from: true, to });
      return stage.addContact(account, contact, to ? 'both' : 'from');
    };
    if (run.has('contact elsewhere')) await subscribe(JULIET, FRIAR, false);
    if (run.has('contact')) await Promise.all([subscribe(JULIET, ROMEO, true), subscribe(ROMEO, JULIET, true)]);
    const [juliet, romeo] = await stage.logInAll([0], [2]);
    const [hers, his] = [people.begin(juliet.jid), people.begin(romeo.jid)];
    // A stranger's probe is answered at once if the roster is at hand.
    const isBehindWrite = run.random.chance(0.6);
    const isFailing = !isBehindWrite && run.random.chance(0.3);
    faults.hold(isBehindWrite ? 'roster.write' : 'roster.read', { account: JULIET });
    if (isBehindWrite) juliet.request(['set', `<query xmlns="${NS.roster}"><item jid="peter@${DOMAIN}"/></query>`]);
    await stage.send(juliet, { status: 'here' });
    const probes: Presence[] = [];
    let waiting: Presence[] = [];
    for (const random of run.steps(7)) {
      const from = random.pick([...speakers, romeo.jid, romeo.jid]);
      const isBroadcast = from === romeo.jid && run.has('contact') && random.chance(0.6);
      const type = (isBroadcast || from !== romeo.jid) && random.chance(0.3) ? 'unavailable' : 'available';
      const said = { from, to: JULIET, type, status: random.text(4) };
      if (from !== romeo.jid && isBehindWrite && random.chance(0.3)) {
        const stanza = { from, to: JULIET, type: 'probe' };
        await stage.send('elsewhere', stanza);
        if (hers.user.item(bareOf(from)).from) probes.push(stanza);
        else probe(people, stanza);
        stage.expect('elsewhere', people.elsewhere.splice(0));
        continue;
      }
      await stage.send(from === romeo.jid ? romeo : 'elsewhere', isBroadcast ? { type, status: said.status } : said);
      if (isBroadcast && type === 'available') becomeAvailable(people, his, { status: said.status });
      else if (isBroadcast) becomeUnavailable(people, his);
      // A contact's broadcast is not kept: a client that becomes available is shown its contacts as they are then.
      if (isBroadcast || type === 'unavailable')
        waiting = waiting.filter((each) => each.from !== from && bareOf(each.from) !== from);
      else waiting.push(said);
    }
    stage.expect(juliet, []);
    await stage.act(`the store ${isFailing ? 'fails' : 'answers'}`, () =>
      faults.release(isFailing ? 'fail' : 'perform'),
    );
    const error = { from: '', to: juliet.jid, type: 'error', condition: 'internal-server-error' };
    if (!isFailing) becomeAvailable(people, hers, { status: 'here' });
    for (const stanza of waiting) people.deliver(stanza);
    for (const stanza of probes) probe(people, stanza);
    stage.expect(juliet, isFailing ? [error] : hers.owed);
    stage.expect('elsewhere', people.elsewhere);
    run.expect('stanzas held back', stage.census.held, 0);
  },
};
