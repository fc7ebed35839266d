/** Messages that cross a login. Spec: RFC 3921 §3, XEP-0198 §4, DESIGN D22. @module */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

const sm = 'xmlns="urn:xmpp:sm:3"';
const SESSION = '<iq type="set" id="session"><session xmlns="urn:ietf:params:xml:ns:xmpp-session"/></iq>';
const PING = '<iq type="get" id="ping"><ping xmlns="urn:xmpp:ping"/></iq>';
const ENABLE = `<enable ${sm} resume="true"/>`;
const all = ['stored', 'live', 'named'];

let world: InProcess;
let romeo: Client;
let resumptionId: string | undefined;

const say = (id: string, to = 'juliet@localhost'): void =>
  romeo.send(`<message to="${to}" type="chat" id="${id}"><body>${id}</body></message>`);
const timers = (name: string) => [...world.timers].filter(([timer]) => timer.startsWith(name));
const expire = (name: string): void => timers(name).forEach(([timer]) => world.fire(timer));

/** Sends something, and gives the ids or names of all that comes, apart from presence. */
async function answers(client: Client, xml = ''): Promise<string[]> {
  const heard: string[] = [];
  client.send(xml);
  for (;;) {
    const next = await client.next().catch(() => 'closed' as const);
    if (next === 'closed') return heard;
    if (next.name === 'enabled') resumptionId = next.attrs.id;
    if (next.name !== 'presence') heard.push(next.name === 'enabled' ? next.name : (next.attrs.id ?? next.name));
  }
}

/** Binds the phone, for which two more messages come at once. */
async function crossed(roundTripMs = 300): Promise<Client> {
  const phone = await world.logIn('juliet');
  const bind = '<bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"><resource>phone</resource></bind>';
  world.now += roundTripMs;
  await answers(phone, `<iq type="set" id="bind">${bind}</iq>`);
  say('live');
  say('named', 'juliet@localhost/phone');
  expect(await answers(phone)).toEqual([]);
  return phone;
}

/** The same, and the wait runs out. */
async function silent(): Promise<Client> {
  const phone = await crossed();
  expire('loginWait');
  expect(await answers(phone)).toEqual(all);
  return phone;
}

async function nextLogin(): Promise<string[]> {
  await world.settle();
  return answers(await world.connect('juliet', 'phone'), '<presence/>');
}

beforeEach(async () => {
  world = new InProcess();
  for (const name of ['juliet', 'romeo']) await world.account(name);
  romeo = await world.connect('romeo', 'orchard');
  romeo.send('<presence/>');
  say('stored');
  await world.settle();
});
afterEach(() => world.dispose());

describe('the wait', () => {
  test.each([
    [0, 0],
    [300, 600],
    [20_000, 3_000],
    [-5_000, 0],
  ])('after a round trip of %i ms takes %i ms', async (roundTripMs, waitMs) => {
    world.isLoginHeld = true;
    await crossed(roundTripMs);
    expect(timers('loginWait').map(([, ms]) => ms)).toEqual([waitMs]);
  });

  test.each([
    ['presence', '<presence/>', all],
    ['a ping', PING, ['ping', ...all]],
    ['<enable/>', ENABLE, ['enabled', 'stored', 'live', 'r', 'named', 'r', 'r']],
    ['an opt-out', '<presence><priority>-1</priority></presence>', ['named']],
  ])('ends at %s', async (_, xml, heard) => {
    expect(await answers(await crossed(), xml)).toEqual(heard);
    expect(timers('loginWait')).toEqual([]);
  });

  test('begins anew at the first <session/> only', async () => {
    const phone = await crossed();
    expect(await answers(phone, SESSION)).toEqual(['session']);
    expire('loginWait');
    expect(await answers(phone)).toEqual(all);
    expect(await answers(phone, SESSION)).toEqual(['session']);
    expect(timers('loginWait')).toEqual([]);
  });

  test('does not shorten that for stored messages', async () => {
    const phone = await world.connect('juliet', 'phone');
    expect(await answers(phone, PING)).toEqual(['ping']);
    expire('wait ');
    expect(await answers(phone)).toEqual(['stored']);
  });

  test('is named as what the messages wait for, and a client that leaves in it takes none', async () => {
    const phone = await crossed();
    const waiting = { wait: { session: 'juliet@localhost/phone', isLoggingIn: true } };
    expect([...world.core.waitingMessages()]).toMatchObject([waiting, waiting]);
    phone.close();
    expect(await nextLogin()).toEqual(all);
  });
});

describe('what was written before', () => {
  test('<session/> is written again, before later messages and only once', async () => {
    const phone = await silent();
    expect(await answers(phone, SESSION)).toEqual(['session']);
    say('later');
    expect(await answers(phone, '<presence/>')).toEqual([...all, 'later']);
    expect(await nextLogin()).toEqual([]);
  });

  test.each([
    ['<session/>', SESSION],
    ['<enabled/>', ENABLE],
    ['an <enabled/> behind another element', PING + ENABLE],
    ['both, and is not covered by the count', `${SESSION}${ENABLE}<a ${sm} h="0"/>`],
  ])('%s comes at the next login if the line breaks', async (_, xml) => {
    const phone = await silent();
    await answers(phone, xml);
    say('later');
    await world.settle();
    phone.drop();
    expect(await nextLogin()).toEqual([...all, 'later']);
  });

  test.each([
    ['the first acknowledgement', `<a ${sm} h="0"/>`],
    ['the closing tag', '</stream:stream>'],
  ])('<enabled/> has its receipt with %s', async (_, xml) => {
    const phone = await silent();
    expect(await answers(phone, ENABLE)).toEqual(['enabled', 'r']);
    await answers(phone, xml);
    expect(await nextLogin()).toEqual([]);
  });

  test('<enabled/> has its receipt with a resumption', async () => {
    await answers(await silent(), ENABLE);
    const resume = `<resume ${sm} previd="${resumptionId}" h="0"/>`;
    expect(await answers(await world.logIn('juliet'), resume)).toEqual(['resumed']);
    expect(await nextLogin()).toEqual([]);
  });

  test('a broken line loses its fate, and observers learn the new one', async () => {
    const phone = await silent();
    const reports: unknown[] = [];
    world.core.observe({
      onFollowUp: ({ id, event }) => id === 'named' && event.code === 'returned' && reports.push(event.isFateWithdrawn),
      onFate: ({ id, fate }) => id === 'named' && reports.push(fate),
    });
    await answers(phone, SESSION);
    phone.drop();
    await world.settle();
    expect(reports).toEqual([true, 'stored']);
  });

  test.each([
    ['both writes', 0],
    ['the second write', all.length],
  ])('<session/> comes once at the next login if a dead socket gives back %s', async (_, sent) => {
    const phone = await crossed();
    const stream = world.core.standing().findLast(({ jid }) => jid === 'juliet@localhost/phone')?.stream ?? '';
    world.stuckStreams.add(stream);
    expire('loginWait');
    expect(await answers(phone)).toEqual(all);
    expect(await answers(phone, `${SESSION}<presence/>`)).toEqual(['session', ...all]);
    const written = world.effects.flatMap((each) => (each.type === 'send' && each.stream === stream ? each.xml : []));
    world.feed({ type: 'stream.unsent', stream, stanzas: written.filter((xml) => /^<message/.test(xml)).slice(sent) });
    phone.drop();
    expect(await nextLogin()).toEqual(all);
  });

  test('the end of a silent session is received', async () => {
    (await silent()).drop();
    expect(await nextLogin()).toEqual([]);
  });

  test('the time for a login was over is forgotten', async () => {
    const phone = await silent();
    expire('loginTimeout');
    expect(await answers(phone, SESSION + PING)).toEqual(['session', 'ping']);
  });
});

describe('a message that a broken login puts back', () => {
  /** Both are silent, and have been written the message. */
  async function both(): Promise<[phone: Client, desk: Client]> {
    await nextLogin();
    world.isLoginHeld = true;
    const [phone, desk] = [await world.connect('juliet', 'phone'), await world.connect('juliet', 'desk')];
    expire('loginWait');
    say('order');
    for (const each of [phone, desk]) expect(await answers(each)).toEqual(['order']);
    return [phone, desk];
  }

  test.each([SESSION, ENABLE, SESSION + PING + ENABLE])('spares the session that has received it: %s', async (xml) => {
    const [phone, desk] = await both();
    await answers(phone, xml);
    phone.drop();
    expect(await nextLogin()).toEqual(['order']);
    expect(await answers(desk)).toEqual([]);
  });

  describe.each([
    { kind: 'chat state', type: 'chat', content: '<composing xmlns="http://jabber.org/protocol/chatstates"/>' },
    { kind: 'headline', type: 'headline', content: '<body>news</body>' },
  ])('a $kind has no stanza id, and so comes once to a session', ({ type, content }) => {
    async function beside(): Promise<[phone: Client, desk: Client]> {
      await nextLogin();
      const desk = await world.connect('juliet', 'desk');
      await answers(desk, ENABLE);
      world.isLoginHeld = true;
      const phone = await world.connect('juliet', 'phone');
      romeo.send(`<message to="juliet@localhost" type="${type}" id="once">${content}</message>`);
      expect(await answers(desk)).toContain('once');
      return [phone, desk];
    }
    async function breakLogin(phone: Client): Promise<void> {
      expire('loginWait');
      expect(await answers(phone, SESSION)).toContain('once');
      phone.drop();
      await world.settle();
    }

    test('that has not acknowledged it yet', async () => {
      const [phone, desk] = await beside();
      await breakLogin(phone);
      expect(await answers(desk)).not.toContain('once');
    });

    test('that had acknowledged it before it was written to the login', async () => {
      const [phone, desk] = await beside();
      await answers(desk, `<a ${sm} h="1"/>`);
      await breakLogin(phone);
      expect(await answers(desk)).not.toContain('once');
    });

    test('that has not acknowledged it yet when a third has, and becomes available', async () => {
      await nextLogin();
      const tablet = await world.connect('juliet', 'tablet');
      await answers(tablet, ENABLE);
      const [phone, desk] = await beside();
      expect(await answers(tablet)).toContain('once');
      await answers(tablet, `<a ${sm} h="1"/><presence/><presence type="unavailable"/>`);
      await breakLogin(phone);
      expect(await answers(desk)).not.toContain('once');
      expect(await answers(tablet)).not.toContain('once');
    });
  });

  test('keeps its fate if another client has it', async () => {
    const reports: unknown[] = [];
    world.core.observe({
      onFollowUp: ({ id, event }) => id === 'order' && event.code === 'returned' && reports.push(event.isFateWithdrawn),
      onFate: ({ id, fate }) => id === 'order' && reports.push(fate),
    });
    const [phone] = await both();
    await answers(phone, SESSION);
    phone.drop();
    await world.settle();
    expect(reports).toEqual(['delivered', false]);
  });

  test('has a new fate also if it is still in memory for another session', async () => {
    await nextLogin();
    const desk = await world.connect('juliet', 'desk');
    await answers(desk, ENABLE);
    world.isLoginHeld = true;
    const phone = await world.connect('juliet', 'phone');
    expire('loginWait');
    const reports: unknown[] = [];
    world.core.observe({
      onFollowUp: ({ id, event }) => id === 'order' && event.code === 'returned' && reports.push(event.isFateWithdrawn),
      onFate: ({ id, fate }) => id === 'order' && reports.push(fate),
    });
    say('order');
    for (const each of [phone, desk]) expect(await answers(each)).toContain('order');
    await answers(phone, SESSION);
    phone.drop();
    await world.settle();
    expect(reports).toEqual(['delivered', true]);
    expect(await answers(desk, `<a ${sm} h="1"/>`)).not.toContain('order');
    expect(reports).toEqual(['delivered', true, 'delivered']);
  });

  test('reaches a later session of that name if its login breaks too', async () => {
    const [phone, desk] = await both();
    for (const each of [phone, desk]) await answers(each, SESSION);
    desk.drop();
    const next = await world.connect('juliet', 'desk');
    phone.drop();
    expire('wait ');
    expect(await answers(next, PING)).toContain('order');
  });
});

test('an acknowledgement does not wait behind a stanza that the store holds up', async () => {
  const phone = await crossed();
  await answers(phone, ENABLE);
  const unacknowledged = () => [...world.core.waitingMessages()].filter(({ id }) => id === 'named');
  expect(unacknowledged()).toHaveLength(1);
  world.isStoreHeld = true;
  const roster = '<iq type="get" id="roster"><query xmlns="jabber:iq:roster"/></iq>';
  expect(await answers(phone, `${roster}<a ${sm} h="3"/>`)).toEqual([]);
  expect(unacknowledged()).toEqual([]);
  await world.releaseStore();
});
