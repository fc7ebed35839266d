/** Since when a contact is away, for who may know it. XEP-0012. Not here: what a probe is told of it
 *  (presence/probes.test.ts). @module */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';
import { all, ask } from '../pubsub/asking.ts';

let world: InProcess;
let juliet: Client;
let romeo: Client;

beforeEach(async () => {
  world = new InProcess();
  world.now = 1_000_000_000_000;
  for (const name of ['juliet', 'romeo', 'nurse']) await world.account(name);
  juliet = await world.connect('juliet', 'balcony');
  romeo = await world.connect('romeo', 'orchard');
});
afterEach(() => world.dispose());

/** The seconds, or the condition of the error. */
async function last(client: Client, to?: string): Promise<string | undefined> {
  const { answer, errors } = await ask(client, 'get', '<query xmlns="jabber:iq:last"/>', to);
  return errors[0] ?? answer.getChild('query', 'jabber:iq:last')?.attrs.seconds;
}

const pass = (seconds: number): void => void (world.now += seconds * 1000);

test('the server says for how long it has been running (§5), since its start where that is known', async () => {
  pass(90);
  expect(await last(romeo, 'localhost')).toBe('90');
  const other = new InProcess({ config: { startedAt: world.now - 3_600_000 } });
  other.now = world.now;
  await other.account('juliet');
  expect(await last(await other.connect('juliet', 'balcony'), 'localhost')).toBe('3600');
  await other.dispose();
});

test('whoever may not see a user is refused, and does not learn whether there is one (§7)', async () => {
  juliet.send('<presence/>');
  expect([
    await last(romeo, 'juliet@localhost'),
    await last(romeo, 'nurse@localhost'),
    await last(romeo, 'nobody@localhost'),
  ]).toEqual(['forbidden', 'forbidden', 'forbidden']);
  expect(await last(romeo)).toBe('0');
});

describe('a subscriber', () => {
  beforeEach(async () => {
    juliet.send('<presence/><presence to="romeo@localhost" type="subscribed"/>');
    await world.settle();
    romeo.send('<presence to="juliet@localhost" type="subscribe"/>');
    await all(romeo);
  });

  test('is told 0 while the user is there (§3)', async () => {
    pass(60);
    expect(await last(romeo, 'juliet@localhost')).toBe('0');
  });

  test.each([
    ['leaves', () => juliet.close()],
    ['loses the connection', () => juliet.drop()],
    ['is not available any more, and stays connected', () => juliet.send('<presence type="unavailable"/>')],
    [
      'becomes invisible (THEOREMS T5)',
      () => juliet.send('<iq id="i" type="set"><invisible xmlns="urn:xmpp:invisible:1"/></iq><presence/>'),
    ],
  ])('is told how long ago it was that the user %s', async (_what, leave) => {
    leave();
    await world.settle();
    pass(60);
    expect(await last(romeo, 'juliet@localhost')).toBe('60');
    juliet.send('<presence type="unavailable"/>');
    await world.settle();
    expect(await last(romeo, 'juliet@localhost')).toBe('60');
  });

  test('is told that nobody knows, where the user has hidden from it alone', async () => {
    juliet.send('<presence to="romeo@localhost" type="unavailable"/>');
    await all(romeo);
    expect(await last(romeo, 'juliet@localhost')).toBe('item-not-found');
  });

  test('is not told of a departure when the user has only blocked somebody else', async () => {
    juliet.send('<iq id="b" type="set"><block xmlns="urn:xmpp:blocking"><item jid="nurse@localhost"/></block></iq>');
    juliet.send('<presence to="romeo@localhost" type="unavailable"/>');
    await all(romeo);
    expect(await last(romeo, 'juliet@localhost')).toBe('item-not-found');
  });

  test('is refused once it is blocked (§7, XEP-0191)', async () => {
    juliet.send('<iq id="b" type="set"><block xmlns="urn:xmpp:blocking"><item jid="romeo@localhost"/></block></iq>');
    await all(romeo);
    expect(await last(romeo, 'juliet@localhost')).toBe('service-unavailable');
  });
});
