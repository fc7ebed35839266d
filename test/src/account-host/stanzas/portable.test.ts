/** A stanza host writes no name, namespace or entity that a common parser refuses (DESIGN D30). Not here: which
 *  those are (test/src/core/xml/portable.test.ts). @module */
import { describe, expect, test } from 'vitest';
import { sqliteAccountsStore } from '../../../../machines/index.ts';
import { firstChange } from '../process.ts';
import { chat, start } from './clients.ts';

describe.each(['<ሀ xmlns="urn:a"/>', '<x xmlns="urn:{1}"/>'])('%s', (odd) => {
  const xml = chat('juliet@localhost', 1).replace('</body>', `</body>${odd}<y xmlns="urn:a"/>`);
  const rest = '<body>Good night</body><y xmlns="urn:a"/>';

  test('is left out of a new message', async () => {
    const { connect } = await start();
    const juliet = await connect('juliet', '<presence/>');
    await connect('romeo', xml);
    expect(juliet.texts.at(-1)).toContain(rest);
  });

  test('is left out of a message that an earlier release has stored', async () => {
    const { world, connect } = await start();
    await sqliteAccountsStore(world.database).saveLedger('juliet@localhost', firstChange({ xml, acceptedAt: 0 }));
    expect((await connect('juliet', '<presence/>')).texts.at(-1)).toContain(rest);
  });

  test('has a request refused', async () => {
    const { connect } = await start();
    const romeo = await connect('romeo', `<iq id="1" type="get"><ping xmlns="urn:xmpp:ping">${odd}</ping></iq>`);
    expect(romeo.read()).toEqual(['iq 1 policy-violation']);
  });
});

test('no named entity is sent, in a stored message or a live one', async () => {
  const { world, connect } = await start();
  const xml = chat('juliet@localhost', '&quot;&gt;').replace('Good night', '&lt;&amp;&gt;]]&gt;');
  await sqliteAccountsStore(world.database).saveLedger('juliet@localhost', firstChange({ xml, acceptedAt: 0 }));
  const juliet = await connect('juliet', '<presence/>');
  await connect('romeo', xml);
  const sent = expect.stringMatching(/ id="&#34;&#62;".*<body>&#60;&#38;>]]&#62;<\/body>/);
  expect(juliet.texts.filter((text) => text.startsWith('<message'))).toEqual([sent, sent]);
});
