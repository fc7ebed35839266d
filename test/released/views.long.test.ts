/** An extension reads of a session what it read at commit 86051ed, under the same names. @module */
import { expect, test } from 'vitest';
import { standardFeatures } from '../../src/core/modules/features/all.ts';
import { InProcess } from '../support/world/in-process.ts';
import { describe } from './programs/views/describe.ts';

test('an extension reads addresses, account, presence, machine states and flags of a session', async () => {
  const world = new InProcess({ features: [...standardFeatures, describe] });
  await world.account('juliet');
  await world.connect('juliet', 'chamber');
  const juliet = await world.connect('juliet', 'balcony');
  juliet.send('<enable xmlns="urn:xmpp:sm:3" resume="true"/>');
  juliet.send('<presence><show>away</show><priority>3</priority></presence>');
  juliet.send('<iq id="c" type="set"><enable xmlns="urn:xmpp:carbons:2"/></iq><presence to="romeo@localhost"/>');
  juliet.send('<iq id="d" type="get"><describe xmlns="urn:example:describe"/></iq>');
  let answer = await juliet.next();
  while (answer !== 'closed' && answer.attrs.id !== 'd') answer = await juliet.next();
  expect(JSON.parse(answer === 'closed' ? '' : (answer.getChildText('describe') ?? ''))).toEqual({
    addresses: ['juliet@localhost/balcony', 'balcony', null, 2],
    account: {
      jid: 'juliet@localhost',
      flags: [true, false],
      names: ['chamber', 'balcony'],
      groups: [['chamber', 'balcony'], ['balcony'], ['balcony']],
      contacts: [0, []],
      lists: [null, []],
    },
    presence: ['away', 3, null, ['romeo@localhost']],
    machines: ['resumable', 'available', 'connected', 'open', 0, 'bound', 'due', null, 0, null],
    flags: [true, true, true, false, false, false, false, true, true, false, false],
    stream: [
      ['string', '', 'juliet@localhost', null, null, null, '1.0'],
      [true, true, true, true, false, false, false, false],
    ],
    acknowledgements: [[3, 0, 600_000], true, false],
  });
  await world.dispose();
});
