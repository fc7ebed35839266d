/** Lets `createStanzaHost` of a release crash on one of its SQL stores, and the same program go on with today's.
 *  @module */
import { parse, type Element } from 'ltx';
import { expect } from 'vitest';
import { SimulatedClock } from 'xstate';
import * as today from '../../machines/index.ts';
import type { AccountsStore, StoredStanza } from '../../machines/index.ts';

type Machines = typeof today;

const [ROOM, SUBSCRIBER] = ['garden@rooms.verona.test', 'tybalt@verona.test'];
const ACCEPTED_AT = '2027-01-04T12:00:00';
const chat = (to: string, body: string) => `<message to="${to}@localhost" type="chat"><body>${body}</body></message>`;

async function start({ createStanzaHost }: Machines, store: AccountsStore<StoredStanza>, now: number) {
  const [routed, errors]: [Element[], unknown[]] = [[], []];
  const clock = new SimulatedClock();
  clock.set(now);
  const host = createStanzaHost({
    edition: '0.8',
    domain: 'localhost',
    store,
    parse,
    clock,
    hasUser: () => true,
    rosterOf: (user) => (user === 'juliet@localhost' ? [{ jid: SUBSCRIBER, subscription: 'from' }] : []),
    route: (stanza) => routed.push(stanza),
    onError: (error) => errors.push(error),
  });
  await host.start();

  /** @returns the messages that the client reads */
  function logIn(name: string, resource: string, ...elements: string[]): Element[] {
    const messages: Element[] = [];
    const client = host.attach(`${name}@localhost`, {
      send: (xml) => xml.startsWith('<message') && messages.push(parse(xml)),
      close: () => client.lost(),
      destroy: () => client.lost(),
    });
    const bind = `<bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"><resource>${resource}</resource></bind>`;
    for (const xml of [`<iq type="set" id="bind">${bind}</iq>`, ...elements]) client.receive(parse(xml));
    return messages;
  }
  return { logIn, routed, errors };
}

/** Expects waiting and unacknowledged messages to arrive after the upgrade with their sender and time, and a room and
 *  a subscriber to get their goodbyes.
 *  @param open gives the store of a release, each time on the same database */
export async function checkStanzaHostUpgrade(
  release: Machines,
  open: (machines: Machines) => AccountsStore<StoredStanza>,
): Promise<void> {
  const [store, then] = [open(release), Date.parse(`${ACCEPTED_AT}Z`)];
  const old = await start(release, store, then);
  const join = `<presence to="${ROOM}/Juliet"><x xmlns="http://jabber.org/protocol/muc"/></presence>`;
  old.logIn('juliet', 'phone', '<enable xmlns="urn:xmpp:sm:3"/>', '<presence/>', join);
  await expect.poll(() => old.routed).toHaveLength(2);
  old.logIn(
    'nurse',
    'kitchen',
    chat('romeo', 'waits 🌙'),
    chat('romeo', 'waits too'),
    chat('juliet', 'unacknowledged'),
  );
  await expect.poll(() => store.load('romeo@localhost', 0, 9)).toHaveLength(2);
  for (const record of ['unacknowledged', ROOM])
    await expect.poll(async () => JSON.stringify(await store.restore?.())).toContain(record);

  const upgraded = open(today);
  const { logIn, routed, errors } = await start(today, upgraded, then + 3_600_000);
  const goodbyes = () => routed.map(({ attrs }) => `${attrs.type} from ${attrs.from} to ${attrs.to}`).sort();
  const told = [`${ROOM}/Juliet`, SUBSCRIBER];
  await expect.poll(goodbyes).toEqual(told.map((to) => `unavailable from juliet@localhost/phone to ${to}`));

  const users = ['romeo', 'juliet'];
  const read = users.map((name) => logIn(name, 'desk', '<presence/>'));
  const bodies = () => read.map((messages) => messages.map((message) => message.getChildText('body')));
  await expect.poll(bodies).toEqual([['waits 🌙', 'waits too'], ['unacknowledged']]);
  for (const message of read.flat()) {
    expect(message.attrs.from).toBe('nurse@localhost/kitchen');
    expect(message.getChild('delay')?.attrs.stamp).toContain(ACCEPTED_AT);
  }
  const stored = () => Promise.all(users.map(async (name) => upgraded.load(`${name}@localhost`, 0, 9)));
  await expect.poll(stored).toEqual([[], []]);
  expect([...old.errors, ...errors]).toEqual([]);
}
