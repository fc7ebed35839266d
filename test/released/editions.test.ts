/** An edition never changes, and a core without one behaves as in 0.6.0. @module */
import { beforeEach, describe, expect, test } from 'vitest';
import { editions } from '../../machines/editions.ts';
import type { BareJid } from '../../machines/vocabulary.ts';
import { defaultConfig, type CoreConfig } from '../../src/core/config/config.ts';
import { withEdition } from '../../src/core/config/edition.ts';
import { InProcess } from '../support/world/in-process.ts';
import type { Client } from '../support/world/world.ts';

test.each(['0.7', '0.8'] as const)('edition %s is as it was released', async (name) => {
  await expect(`${JSON.stringify(editions[name], null, 2)}\n`).toMatchFileSnapshot(`defaults/edition-${name}.json`);
});

test('release 0.9 has added no switch', () => {
  expect(editions['0.9']).toEqual(editions['0.8']);
});

test('a configuration without an edition gains no key', () => {
  const config = { domain: 'localhost', ...defaultConfig };
  expect(withEdition(config)).toStrictEqual(config);
});

describe('a core without an edition', () => {
  const SM = 'xmlns="urn:xmpp:sm:3"';
  const account = 'juliet@localhost' as BareJid;
  let world: InProcess;
  let romeo: Client;

  async function start(config: Partial<CoreConfig> = {}): Promise<void> {
    world = new InProcess({ config: { edition: undefined, offlineRanges: false, ...config } });
    for (const name of ['juliet', 'romeo']) await world.account(name);
    romeo = await world.connect('romeo', 'orchard');
  }

  function say(...ids: string[]): void {
    for (const id of ids) romeo.send(`<message to="${account}" type="chat" id="${id}"><body>${id}</body></message>`);
  }

  /** Sends something, and gives the ids of the messages that come, and the names of all else. */
  async function answers(client: Client, xml = ''): Promise<unknown[]> {
    client.send(xml);
    const next = await client.next().catch(() => 'closed' as const);
    return next === 'closed' ? [] : [next.is('message') ? next.attrs.id : next.name, ...(await answers(client))];
  }

  async function acknowledging(): Promise<Client> {
    const juliet = await world.connect('juliet', 'phone');
    await answers(juliet, `<enable ${SM}/>`);
    say('a', 'b', 'c');
    return juliet;
  }

  beforeEach(() => start());

  test('starts no timer for a login', () => {
    expect([...world.timers]).toEqual([]);
  });

  test('asks for an acknowledgement after a delay, and pings at once if the count is short', async () => {
    const juliet = await acknowledging();
    expect(await answers(juliet)).toEqual(['a', 'b', 'c']);
    for (const timer of [...world.timers.keys()]) world.fire(timer);
    expect([await answers(juliet), await answers(juliet, `<a ${SM} h="2"/>`)]).toEqual([['r'], ['iq']]);
  });

  test('ends the stream at a count that is too high by one', async () => {
    expect((await answers(await acknowledging(), `<a ${SM} h="4"/>`)).at(-1)).toBe('stream:error');
  });

  test('with promptAcks alone, has one request open at a time', async () => {
    await start({ promptAcks: true });
    const juliet = await acknowledging();
    expect(await answers(juliet)).toEqual(['a', 'r', 'b', 'c']);
    expect(await answers(juliet, `<a ${SM} h="1"/>`)).toEqual(['r']);
    expect(await answers(juliet, `<a ${SM} h="3"/>`)).toEqual([]);
  });

  test('lets a stored message expire that only a script has had', async () => {
    say('stored');
    const script = await world.connect('juliet', 'script');
    say('live');
    expect(await answers(script)).toEqual(['stored', 'live']);
    world.now += 31 * 86_400_000;
    expect(await answers(await world.connect('juliet', 'phone'), '<presence/>')).toEqual(['presence']);
  });

  test('leaves an account in use, and in its groups, if the store fails at its removal', async () => {
    const perform = world.store.perform.bind(world.store);
    world.store.perform = (each) => (each.op === 'account.remove' ? Promise.reject(new Error('full')) : perform(each));
    world.feed({ type: 'groups.changed', groups: { Verona: ['@all'] } });
    await world.settle();
    world.feed({ type: 'account.removing', account });
    await answers(romeo);
    romeo.send('<iq type="get" id="roster"><query xmlns="jabber:iq:roster"/></iq>');
    expect(String(await romeo.next())).toContain(account);
    expect((await world.connect('juliet', 'again')).jid).toBe(`${account}/again`);
  });
});
