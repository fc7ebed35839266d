/** What gateways send to each of a user's clients, and their names. Spec: XEP-0334 §4.3, RFC 6122 §A.5. @module */
import { expect, test } from 'vitest';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import { Component } from '../../../../support/world/component.ts';
import { outcomeOf, readArchive, room, Venue } from '../rooms/venue.ts';

const [domain, secret, DESK, PHONE] = ['irc.localhost', 'open sesame', 'juliet/desk', 'juliet/phone'];
const hints = [`<no-copy xmlns="${NS.hints}"/>`, `<private xmlns="${NS.carbons}"/>`];

/** Juliet's phone acknowledges nothing. */
async function open() {
  const venue = new Venue({ components: [{ domain, secret }] });
  const gateway = new Component(venue.world, domain, secret);
  await venue.send(DESK, '<presence/>');
  await venue.send(PHONE, '<presence/>', `<enable xmlns="${NS.streamManagement}"/>`);
  async function send(hint: string, ...resources: string[]): Promise<void> {
    for (const resource of resources) {
      const addresses = `from="romeo@${domain}" to="juliet@localhost/${resource}"`;
      gateway.say(`<message ${addresses} type="chat"><body>At nine</body>${hint}</message>`);
    }
    await venue.world.settle();
  }
  async function losePhone(): Promise<void> {
    (await venue.client(PHONE)).drop();
    await venue.world.settle();
  }
  const count = (heard: unknown): number => String(heard).split('At nine').length - 1;
  const counts = async () => ({
    read: count(await venue.heard(DESK)),
    archived: count(await venue.send(DESK, readArchive.replace(room, 'juliet@localhost'))),
  });
  return { venue, gateway, send, losePhone, counts };
}

test.for(hints)('a line for each client with %s is read and archived once', async (hint) => {
  const { send, losePhone, counts } = await open();
  await send(hint, 'phone', 'desk');
  await losePhone();
  expect(await counts()).toEqual({ read: 1, archived: 1 });
});

test('so is one that still names a client that has gone', async () => {
  const { send, losePhone, counts } = await open();
  await losePhone();
  await send(hints.join(''), 'phone', 'desk');
  expect(await counts()).toEqual({ read: 1, archived: 1 });
});

test('a line that only the phone was sent reaches the desk when the phone is lost', async () => {
  const { send, losePhone, counts } = await open();
  await send(hints.join(''), 'phone');
  await losePhone();
  expect(await counts()).toEqual({ read: 1, archived: 1 });
});

test('a line that is said twice is read twice', async () => {
  const { send, losePhone, counts } = await open();
  await send(hints.join(''), 'desk', 'phone', 'desk', 'phone');
  await losePhone();
  expect(await counts()).toEqual({ read: 2, archived: 2 });
});

test('a name with a symbol is reached at a gateway, and answers', async () => {
  const { venue, gateway } = await open();
  await venue.send(DESK, `<message to="#We\u2764\ufe0fTea@${domain}" type="chat"><body>hello</body></message>`);
  gateway.say(`<message from="#we\u2764tea@${domain}" to="juliet@localhost/desk"><body>welcome</body></message>`);
  await venue.world.settle();
  const heard = [...gateway.heard, ...(await venue.heard(DESK))];
  expect(heard.map((each) => each.getChildText('body'))).toEqual(['hello', 'welcome']);
});

test.for(['localhost', 'rooms.localhost'])('a name with a symbol is malformed at %s', async (own) => {
  const { venue, gateway } = await open();
  const message = `<message to="we\u2665tea@${own}" type="chat"><body>hello</body></message>`;
  gateway.say(message.replace('<message', `<message from="romeo@${domain}"`));
  const outcomes = [outcomeOf(await venue.send(DESK, message)), outcomeOf(gateway.heard)];
  expect(outcomes).toEqual(['jid-malformed', 'jid-malformed']);
});
