/** What the filters can do with words that are sent in a user's name. Not here: each way with each obstacle, also
 *  between homes, siblings and servers (properties/models/authority/gate.ts). @module */
import { expect, test } from 'vitest';
import type { EnteringStanza, Feature } from '../../../../src/core/kernel/feature.ts';
import { StanzaError } from '../../../../src/core/stanzas/error.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { affiliate, configure, enter, groupchat, iq, outcomeOf, room } from './rooms/venue.ts';
import { stanzaIdIn, toRoom, Venue } from './rooms/venue.ts';

/** Juliet owns the room, and Romeo is in it. */
async function open(decide: (entering: EnteringStanza) => unknown, config = {}) {
  const filter = {
    name: 'filter',
    stanza: (_: unknown, entering: EnteringStanza) => (entering.isIndirect ? decide(entering) : undefined),
  };
  const venue = new Venue(config, [filter as Feature]);
  await venue.send('juliet', enter('juliet'), configure({}));
  await venue.send('romeo', enter('romeo'));
  await venue.heard('nurse');
  return venue;
}

const own = (payload: string) => `<iq type="set" id="q">${payload}</iq>`;
const refuse = () => new StanzaError('item-not-found');
const invite = (to: string) => toRoom(`<invite to="${to}"><reason>villain</reason></invite>`);
const kick = iq(
  'set',
  `<query xmlns="${NS.mucAdmin}"><item nick="romeo" role="none"><reason>villain</reason></item></query>`,
);

test('a filter sees an invitation as the inviter’s message, and may change it', async () => {
  const seen: unknown[] = [];
  const venue = await open(({ stanza, from, to, resource, source }) => {
    seen.push([stanza.attrs.from, from.full, to?.bare, resource?.jid, source]);
    stanza.getChild('x')!.getChild('invite')!.getChild('reason')!.children = ['friend'];
  });
  await venue.send('juliet', invite('nurse@localhost'));
  const juliet = 'juliet@localhost/home';
  expect(seen).toEqual([[juliet, juliet, 'nurse@localhost', juliet, 'session']]);
  const [invitation] = await venue.heard('nurse');
  expect([invitation?.attrs.from, String(invitation)]).toEqual([room, expect.stringContaining('>friend<')]);
});

test('the inviter is told of a refusal, and not of a drop', async () => {
  expect(outcomeOf(await (await open(refuse)).send('juliet', invite('nurse@localhost')))).toBe('item-not-found');
  expect(await (await open(() => null)).send('juliet', invite('nurse@localhost'))).toEqual([]);
});

test('a refused message for an occupant doesn’t put him out', async () => {
  const venue = await open(({ from }) => (from.local === 'nurse' ? refuse() : undefined));
  await venue.send('romeo', invite('nurse@localhost'));
  expect(await venue.send('nurse', toRoom('<decline to="romeo@localhost"/>'))).toEqual([]);
  expect(await venue.heard('romeo')).toEqual([]);
});

test('a member whose invitation is stopped can enter', async () => {
  const venue = await open(refuse);
  expect(outcomeOf(await venue.send('juliet', configure({ membersonly: 1 }), affiliate('nurse', 'member')))).toBe('ok');
  expect(await venue.heard('nurse')).toEqual([]);
  expect(outcomeOf(await venue.send('nurse', enter('nurse')))).toBe('ok');
});

test('a filter can rewrite a reason', async () => {
  const venue = await open(({ stanza }) => void (stanza.getChild('body')!.children = ['***']));
  await venue.send('juliet', kick);
  expect(String(await venue.heard('romeo'))).toMatch(/<reason>\*\*\*<.*code="307"/);
});

test.each([
  (id: string) => `<moderate xmlns="${NS.moderation}" id="${id}"><reason>villain</reason></moderate>`,
  (id: string) =>
    `<apply-to xmlns="${NS.fastening}" id="${id}">`
    + `<moderate xmlns="${NS.moderation0}"><reason>villain</reason></moderate></apply-to>`,
])('a moderation is carried out without a reason that is stopped: %#', async (request) => {
  for (const decide of [refuse, () => undefined]) {
    const venue = await open(decide);
    await venue.send('juliet', iq('set', request(stanzaIdIn(await venue.send('romeo', groupchat('<body>x</body>'))))));
    const heard = String(await venue.heard('romeo'));
    expect([heard.includes('<moderated'), heard.includes('villain')]).toEqual([true, decide !== refuse]);
  }
});

test('a report of abuse arrives without a comment that is stopped', async () => {
  const report = `<report xmlns="${NS.reporting}"><text>villain</text></report>`;
  const block = own(`<block xmlns="${NS.blocking}"><item jid="tybalt@localhost">${report}</item></block>`);
  for (const decide of [refuse, () => undefined]) {
    const venue = await open(decide, { admins: ['nurse@localhost'] });
    await venue.send('romeo', block);
    const heard = String(await venue.heard('nurse'));
    expect([heard.includes('has reported'), heard.includes('villain')]).toEqual([true, decide !== refuse]);
  }
});

test('a post at an account’s node is refused, and its other items are not asked about', async () => {
  const venue = await open(refuse, { pubsub: {} });
  const publish = (payload: string) =>
    own(`<pubsub xmlns="${NS.pubsub}"><publish node="n"><item>${payload}</item></publish></pubsub>`);
  expect(outcomeOf(await venue.send('romeo', publish('<key xmlns="urn:example"/>')))).toBe('ok');
  const entry = '<entry xmlns="http://www.w3.org/2005/Atom"><title>villain</title></entry>';
  expect(outcomeOf(await venue.send('romeo', publish(entry)))).toBe('item-not-found');
});
