/** A request that is held back and never written is reported with the reason that took it out. Spec: DESIGN D7.
 *  @module */
import { expect, onTestFinished, test } from 'vitest';
import { InProcess } from '../../../support/world/in-process.ts';

const block = '<iq id="b" type="set"><block xmlns="urn:xmpp:blocking"><item jid="romeo@localhost"/></block></iq>';

test.each(['blocked-by-recipient', 'session-ended'])('a held request is refused as %s', async (code) => {
  const world = new InProcess();
  onTestFinished(() => world.dispose());
  for (const name of ['juliet', 'romeo']) await world.account(name);
  const [romeo, phone] = [await world.connect('romeo', 'orchard'), await world.connect('juliet', 'phone')];
  const refusals: unknown[] = [];
  world.core.observe({ onRefusal: ({ id, reason }) => void refusals.push([id, reason.code]) });
  phone.send(`<presence to="${romeo.jid}"/>`);
  await world.settle();
  const stream = world.core.standing().find(({ jid }) => jid === phone.jid)?.stream ?? '';
  world.feed({ type: 'stream.congested', stream });
  romeo.send(`<iq id="ask" to="${phone.jid}" type="get"><ping xmlns="urn:xmpp:ping"/></iq>`);
  await world.settle();

  if (code === 'session-ended') phone.drop();
  else phone.send(block);
  await world.settle();
  expect(refusals).toEqual([['ask', code]]);
});
