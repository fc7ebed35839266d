/** What a session remembers of others does not grow with the months that it lasts: rooms that ended, people who went
 *  away (RFC 6121 §4.6.1). Not here: that they are told of its end (directed.test.ts, farewells.test.ts). @module */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { Element } from 'ltx';
import { Component } from '../../../support/world/component.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

const limit = 5;
/** Many times as many as may be told at a time. */
const many = Array.from({ length: 8 * limit }, (_, number) => number);
const muc = 'http://jabber.org/protocol/muc';
const elsewhere = 'rooms.mantua.test';

let world: InProcess;
let service: Component;
let bot: Client;
let romeo: Client;

beforeEach(async () => {
  world = new InProcess({ config: { directedLimit: limit, components: [{ domain: elsewhere, secret: 'secret' }] } });
  service = new Component(world, elsewhere, 'secret');
  for (const name of ['bot', 'romeo']) await world.account(name);
  bot = await world.connect('bot', 'here');
  romeo = await world.connect('romeo', 'orchard');
});
afterEach(() => world.dispose());

const join = (room: string, nick = 'bot'): string => `<presence to="${room}/${nick}"><x xmlns="${muc}"/></presence>`;
const ask = (room: string, space: 'owner' | 'admin', what: string): string =>
  `<iq id="i" type="set" to="${room}"><query xmlns="${muc}#${space}">${what}</query></iq>`;
const said = (room: string, type: string, within: string, nick = 'bot'): string =>
  `<presence from="${room}/${nick}" to="${bot.jid}"${type === '' ? '' : ` type="${type}"`}>${within}</presence>`;
const self = (...codes: number[]): string =>
  `<x xmlns="${muc}#user"><item affiliation="none" role="none"/>`
  + `${codes.map((code) => `<status code="${code}"/>`).join('')}</x>`;
const refused = '<error type="auth"><forbidden xmlns="urn:ietf:params:xml:ns:xmpp-stanzas"/></error>';

/** All that has come for a client. */
async function heard(client: Client): Promise<readonly Element[]> {
  const all: Element[] = [];
  for (;;) {
    const next = await client.next().catch(() => 'closed' as const);
    if (next === 'closed') return all;
    all.push(next);
  }
}

/** Whether the bot was refused for having told too many. */
const isFull = (stanzas: readonly Element[]): boolean =>
  stanzas.some((stanza) => stanza.getChild('error')?.getChild('resource-constraint') !== undefined);
const remembered = (): number => world.core.census().directed ?? 0;

describe('a room that the resource is in no more takes no place among those that it may tell', () => {
  /** A room of this server: how the bot comes to be out of it. */
  const here: readonly (readonly [string, (room: string) => Promise<void>])[] = [
    [
      'is destroyed (XEP-0045 §10.9)',
      async (room) => {
        romeo.send(ask(room, 'owner', '<destroy/>'));
      },
    ],
    [
      'has kicked it (XEP-0045 §8.2)',
      async (room) => {
        romeo.send(ask(room, 'admin', '<item nick="bot" role="none"/>'));
      },
    ],
    [
      'has banned it (XEP-0045 §9.1)',
      async (room) => {
        romeo.send(ask(room, 'admin', '<item jid="bot@localhost" affiliation="outcast"/>'));
      },
    ],
    [
      'was left (XEP-0045 §7.14)',
      async (room) => {
        bot.send(`<presence to="${room}/bot" type="unavailable"/>`);
      },
    ],
  ];

  test.each(here)('one that %s', async (_how, end) => {
    for (const number of many) {
      const room = `r${number}@rooms.localhost`;
      romeo.send(join(room, 'Romeo') + ask(room, 'owner', '<x xmlns="jabber:x:data" type="submit"/>'));
      await world.settle();
      bot.send(join(room));
      await world.settle();
      await end(room);
      romeo.send(`<presence to="${room}/Romeo" type="unavailable"/>`);
    }
    expect(isFull(await heard(bot))).toBe(false);
    expect(remembered()).toBeLessThanOrEqual(2 * limit + 1);
    expect(world.core.census()).toMatchObject({ farewells: 0 });
  });

  /** A room elsewhere: what it says to the bot after the join. */
  const there: readonly (readonly [string, (room: string) => string])[] = [
    [
      'says that it is destroyed, without a status code (XEP-0045 §10.9)',
      (room) =>
        said(room, '', self(110))
        + said(room, 'unavailable', `<x xmlns="${muc}#user"><item affiliation="none" role="none"/><destroy/></x>`),
    ],
    ['has kicked it (XEP-0045 §8.2)', (room) => said(room, '', self(110)) + said(room, 'unavailable', self(110, 307))],
    ['has not let it in (XEP-0045 §7.2)', (room) => said(room, 'error', refused)],
    ['says that it is not in it (XEP-0045 §7.2.18)', (room) => said(room, 'unavailable', self(110, 307, 333))],
  ];

  test.each(there)('one elsewhere that %s', async (how, answer) => {
    for (const number of many) {
      const room = `r${number}@${elsewhere}`;
      bot.send(how.includes('§7.2.18') ? `<presence to="${room}/bot"><show>away</show></presence>` : join(room));
      service.say(answer(room));
    }
    expect(isFull(await heard(bot))).toBe(false);
    expect(remembered()).toBeLessThanOrEqual(2 * limit + 1);
    // Once all that was under way has arrived, nothing is left of them (THEOREMS A4).
    world.now += 60_000;
    const before = service.heard.length;
    bot.send('<presence type="unavailable"/>');
    await world.settle();
    expect([remembered(), service.heard.slice(before).filter(({ attrs }) => attrs.type === 'unavailable')]).toEqual([
      0,
      [],
    ]);
  });

  test('one that has put the resource out while it came in anew is told of the end all the same', async () => {
    const room = `r@${elsewhere}`;
    bot.send(join(room));
    service.say(said(room, '', self(110)));
    bot.send(join(room));
    service.say(said(room, 'unavailable', self(110, 307)) + said(room, '', self(110)));
    await heard(bot);
    world.now += 60_000;
    bot.close();
    await world.settle();
    expect(service.heard.at(-1)?.attrs).toEqual({ from: bot.jid, to: `${room}/bot`, type: 'unavailable' });
    expect(world.core.census().resources).toBe(2);
    service.say(said(room, 'unavailable', self(110)));
    await world.settle();
    expect(world.core.census().resources).toBe(1);
  });

  test('one that never says so is spoken for when there are more of them than rooms that the resource may be in (DESIGN D5)', async () => {
    for (const number of many) {
      const room = `r${number}@${elsewhere}`;
      bot.send(join(room));
      service.say(said(room, '', self(110)));
      bot.send(`<presence to="${room}/bot" type="unavailable"/>`);
    }
    const goodbyes = (await heard(bot))
      .filter(({ attrs }) => attrs.type === 'unavailable')
      .map(({ attrs }) => attrs.from);
    expect(goodbyes).toEqual(many.slice(0, -limit).map((number) => `r${number}@${elsewhere}/bot`));
    expect([...world.core.places()].filter(({ machine }) => machine === 'visit')).toHaveLength(limit);
  });
});

describe('a nick takes one place, however often it changes (XEP-0045 §7.6)', () => {
  test('the room is told at the last one that it has given', async () => {
    const room = 'r@rooms.localhost';
    bot.send(join(room, 'first'));
    await world.settle();
    for (const number of many) bot.send(`<presence to="${room}/n${number}"/>`);
    expect(isFull(await heard(bot))).toBe(false);
    expect(remembered()).toBe(1);
  });

  test('one that the room refuses takes none', async () => {
    const room = `r@${elsewhere}`;
    bot.send(join(room));
    service.say(said(room, '', self(110)));
    for (const number of many) {
      bot.send(`<presence to="${room}/n${number}"/>`);
      service.say(
        said(
          room,
          'error',
          '<error type="cancel"><conflict xmlns="urn:ietf:params:xml:ns:xmpp-stanzas"/></error>',
          `n${number}`,
        ),
      );
    }
    expect(isFull(await heard(bot))).toBe(false);
    expect(remembered()).toBe(1);
  });
});

describe('people who went away make room for others (RFC 6121 §4.6.1)', () => {
  test.each(['a resource', 'a user'])('%s of this server, once nobody is there any more', async (what) => {
    for (const number of many) {
      await world.account(`g${number}`);
      const guest = await world.connect(`g${number}`, 'x');
      guest.send('<presence/>');
      await guest.next();
      bot.send(`<presence to="${what === 'a user' ? guest.jid.split('/')[0] : guest.jid}"/>`);
      await guest.next();
      guest.close();
      await world.settle();
    }
    expect(isFull(await heard(bot))).toBe(false);
    expect(remembered()).toBeLessThanOrEqual(limit);
  });

  test.each(['unavailable', 'error'])(
    'somebody of another server, once it has said so (%s): the first of them hear that the resource is not there for them',
    async (type) => {
      for (const number of many) {
        bot.send(`<presence to="g${number}@${elsewhere}/x"/>`);
        service.say(`<presence from="g${number}@${elsewhere}/x" to="bot@localhost" type="${type}"/>`);
      }
      expect(isFull(await heard(bot))).toBe(false);
      expect(remembered()).toBeLessThanOrEqual(2 * limit + 1);
      const told = service.heard.filter(({ attrs }) => attrs.type === 'unavailable').map(({ attrs }) => attrs.to);
      expect(told[0]).toBe(`g0@${elsewhere}/x`);
    },
  );

  test('and who is there is not displaced: one more is refused', async () => {
    for (const number of many.slice(0, limit + 1)) bot.send(`<presence to="g${number}@${elsewhere}/x"/>`);
    expect(isFull(await heard(bot))).toBe(true);
    expect(remembered()).toBe(limit);
  });
});

describe('the visits of a full JID', () => {
  const room = `r@${elsewhere}`;
  const lost = '<error type="wait"><remote-server-timeout xmlns="urn:ietf:params:xml:ns:xmpp-stanzas"/></error>';
  const goodbyesIn = (stanzas: readonly Element[]): readonly unknown[] =>
    stanzas.filter(({ attrs }) => attrs.type === 'unavailable').map(({ attrs }) => attrs.from);

  test('leave nothing behind when a room answers after the route has closed', async () => {
    bot.send(join(room));
    service.say(said(room, '', self(110)));
    bot.drop();
    await world.settle();
    service.say(said(room, 'error', lost));
    for (const timer of [...world.timers.keys()].filter((name) => name.startsWith('farewell'))) world.fire(timer);
    bot = await world.connect('bot', 'here');
    // A visit that had stayed would take this for a second answer to the leave, and withhold it.
    service.say(said(room, 'unavailable', self(110)));
    expect(goodbyesIn(await heard(bot))).toEqual([`${room}/bot`]);
  });

  test('are not displaced by welcomes that nobody has asked for', async () => {
    service.say(said(room, '', self(110)));
    for (const number of many) service.say(said(`r${number}@${elsewhere}`, '', self(110)));
    expect(await heard(bot)).toHaveLength(many.length + 1);
    bot.close();
    const first = many.slice(0, limit - 1).map((number) => `r${number}@${elsewhere}/bot`);
    expect(goodbyesIn(await heard(bot))).toEqual([`${room}/bot`, ...first]);
  });

  test('are not given up because of such a welcome', async () => {
    for (const number of many.slice(0, limit)) {
      bot.send(join(`r${number}@${elsewhere}`));
      service.say(said(`r${number}@${elsewhere}`, '', self(110)));
      bot.send(`<presence to="r${number}@${elsewhere}/bot" type="unavailable"/>`);
    }
    service.say(said(room, '', self(110)));
    expect(goodbyesIn(await heard(bot))).toEqual([]);
  });
});
