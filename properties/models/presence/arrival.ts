/** Presence that meets an initial presence which waits for the store. Spec: RFC 6121 §4.2, §4.3.2, §8.5.2.1.2.
 *  Not here: messages that do. @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import { DOMAIN, GATEWAY, JULIET } from '../cast.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import type { Presence } from '../stanzas.ts';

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
    const stage = await new Stage(run).start({ contacts: 'both' }, { hasGateway: true });
    const { faults } = stage;
    await stage.addContact(JULIET, FRIAR, 'from');
    const [juliet, romeo] = [await stage.logIn(0), await stage.logIn(2)];
    // A stranger's probe is answered at once if the roster is at hand.
    const isBehindWrite = run.random.chance(0.6);
    const isFailing = !isBehindWrite && run.random.chance(0.3);
    faults.hold(isBehindWrite ? 'roster.write' : 'roster.read', { account: JULIET });
    if (isBehindWrite) juliet.request(['set', `<query xmlns="${NS.roster}"><item jid="peter@${DOMAIN}"/></query>`]);
    await stage.send(juliet, { status: 'here' });
    const own = { from: juliet.jid, to: JULIET, type: 'available', status: 'here' };
    const refusal = { from: JULIET, to: STRANGER, type: 'unsubscribed' };
    const answers: Presence[] = [];
    let waiting: Presence[] = [];
    let ofRomeo: Presence | undefined;
    for (const random of run.steps(7)) {
      const from = random.pick([...speakers, romeo.jid, romeo.jid]);
      const isBroadcast = from === romeo.jid && random.chance(0.6);
      const type = (isBroadcast || from !== romeo.jid) && random.chance(0.3) ? 'unavailable' : 'available';
      const said = { from, to: JULIET, type, status: random.text(4) };
      if (from !== romeo.jid && isBehindWrite && random.chance(0.3)) {
        await stage.send('elsewhere', { from, to: JULIET, type: 'probe' });
        if (bareOf(from) === FRIAR) answers.push({ ...own, to: FRIAR });
        stage.expect('elsewhere', bareOf(from) === FRIAR ? [] : [refusal]);
        continue;
      }
      await stage.send(from === romeo.jid ? romeo : 'elsewhere', isBroadcast ? { type, status: said.status } : said);
      if (isBroadcast) ofRomeo = type === 'available' ? said : undefined;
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
    stage.expect(juliet, isFailing ? [error] : [own, ...(ofRomeo ? [ofRomeo] : []), ...waiting]);
    stage.expect('elsewhere', isFailing ? [] : [{ ...own, to: FRIAR }, ...answers]);
    run.expect('stanzas held back', stage.census.held, 0);
  },
};
