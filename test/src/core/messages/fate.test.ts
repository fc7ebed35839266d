/** Bounces, and what a fate says of its message. Spec: RFC 6120 §10.3.1, XEP-0359 §5. @module */
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Fate } from '../../../../src/core/kernel/observer.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

let world: InProcess;
let romeo: Client;
let fates: Fate[];

beforeEach(async () => {
  world = new InProcess({ config: { archive: {} } });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  romeo = await world.connect('romeo', 'orchard');
  fates = [];
  world.core.observe({ onFate: (fate) => void fates.push(fate) });
});
afterEach(() => world.dispose());

test('a message without `to` that is bounced comes back from the account of its sender', async () => {
  romeo.send('<message id="m" type="groupchat"><body>x</body></message>');
  expect(await romeo.next()).toMatchObject({ attrs: { id: 'm', type: 'error', from: 'romeo@localhost' } });
});

test.each(['localhost', 'verona@rooms.localhost'])(
  'a fate repeats no identifier that is claimed for %s',
  async (to) => {
    romeo.send(`<message id="m" to="${to}"><stanza-id xmlns="${NS.stanzaIds}" by="${to}" id="x"/></message>`);
    await world.settle();
    expect(fates[0]).toMatchObject({ id: 'm', fate: 'bounced' });
    expect(fates[0]).not.toHaveProperty('archived');
  },
);

test('the fate of a message that has waited behind stored ones names the copies of its sender', async () => {
  const desk = await world.connect('romeo', 'desk');
  desk.send(`<iq id="c" type="set"><enable xmlns="${NS.carbons}"/></iq>`);
  romeo.send('<message id="stored" to="juliet@localhost" type="chat"><body>x</body></message>');
  await world.settle();
  await world.connect('juliet', 'balcony');
  romeo.send('<message id="m" to="juliet@localhost" type="chat"><body>x</body></message>');
  await world.settle();
  expect(fates.at(-1)).toMatchObject({ id: 'm', fate: 'delivered', copies: ['romeo@localhost/desk'] });
});
