/** Requests between users who share no presence (decision 0040). @module */
import { expect, test } from 'vitest';
import { embedded, temporaryFolder, until } from './embedded.ts';
import { deliversRequests, earlierDirectory, reaches } from './requests.ts';

test.each([
  ['a new store', temporaryFolder],
  ['a store of the first schemas', earlierDirectory],
])('%s delivers them, unless the key is false', async (_, directory) => {
  const data = directory();
  expect(await deliversRequests({ data })).toBe(true);
  expect(await deliversRequests({ data, strangersMayAsk: false })).toBe(false);
});

test('a reload keeps the default, and a block still applies', async () => {
  const { server, online } = await embedded();
  const [romeo, juliet] = [await online('romeo'), await online('juliet')];
  await server.reload({ admins: ['nurse@localhost'] });
  expect(await reaches(romeo, juliet)).toBe(true);
  await juliet.ask('<iq id="b" type="set"><block xmlns="urn:xmpp:blocking"><item jid="romeo@localhost"/></block></iq>');
  expect(await reaches(romeo, juliet)).toBe(false);
});

test('a call that begins with a request counts against the limit on strangers, unless it was accepted', async () => {
  const { online } = await embedded({ accounts: { strangerMessagesPerHour: 1 } });
  const [romeo, juliet] = [await online('romeo'), await online('juliet')];
  const call = '<jingle xmlns="urn:xmpp:jingle:1" action="session-initiate" sid="s"/>';
  expect(await reaches(romeo, juliet, call)).toBe(true);
  expect(await reaches(romeo, juliet, call)).toBe(false);
  expect(await reaches(romeo, juliet)).toBe(true);
  juliet.send('<message to="romeo@localhost/here"><proceed xmlns="urn:xmpp:jingle-message:0" id="s"/></message>');
  await until(romeo, '<proceed');
  expect(await reaches(romeo, juliet, call)).toBe(true);
});
