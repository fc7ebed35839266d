/** What the server does when it can't know what another server has, on real sockets (DESIGN D16, THEOREMS T15, T17).
 *  @module */
import type { Element } from 'ltx';
import { describe, expect, test } from 'vitest';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { answerTo, withMantua } from './scripted.ts';

const MINUTE = 60_000;
const [JULIET, ROMEO, OCCUPANT] = ['juliet@localhost', 'romeo@mantua.test', 'inn@mantua.test/juliet'];
const chat = `<message to='${ROMEO}' type='chat' id='nine'><body>At nine</body></message>`;
const join = `<x xmlns='${NS.muc}'/>`;
const named = (stanzas: Element[], wanted: string) => stanzas.filter(({ name }) => name === wanted);

/** The types of the presence that a client has read from the addresses that begin so. */
const presenceFrom = ({ text }: { text: string }, from: string) =>
  (text.match(/<presence [^>]*>/g) ?? [])
    .filter((tag) => tag.includes(`from="${from}`))
    .map((tag) => /type="(\w+)"/.exec(tag)?.[1] ?? 'available')
    .filter((type) => type !== 'subscribed');

describe.each([true, false])('stream management: %s', (hasManagement) => {
  test('a message that crosses a late closing tag is sent again', async () => {
    const { juliet, mantua, pass } = await withMantua({ hasManagement });
    mantua.isStalled = true;
    juliet.send(chat);
    await pass(50);
    mantua.main!.end('</stream:stream>');
    mantua.isStalled = false;
    await pass(5_000);
    expect(named(mantua.read, 'message')).toHaveLength(1);
  });

  test('a stop asks for the receipt of the last message, and so does not repeat it', async () => {
    const { server, juliet, mantua, pass } = await withMantua({ hasManagement });
    juliet.send(`${chat}</stream:stream>`);
    await pass(10);
    await Promise.all([server.stop(), pass(30_000)]);
    expect([named(mantua.read, 'message').length, mantua.sockets.size]).toEqual([1, 1]);
  });
});

test('a closing tag behind our own is no receipt either', async () => {
  const { juliet, mantua, pass } = await withMantua();
  mantua.isStalled = true;
  juliet.send(chat);
  await pass(2 * MINUTE);
  expect(juliet.text).toMatch(/<message[^>]* id="nine".*<remote-server-timeout/);
});

test.each([
  ['arrives', '', 2],
  ['is dropped if it has the same unique id', `<origin-id xmlns='${NS.stanzaIds}' id='5f1c'/>`, 1],
])('after a broken connection an equal message %s', async (_what, more, count) => {
  const { juliet, mantua, pass, connect } = await withMantua();
  for (let times = 0; times < 2; times += 1) {
    mantua.say(`<message from='door@mantua.test/x' to='${JULIET}' id='1'><body>Door open</body>${more}</message>`);
    await pass(1_000);
    mantua.cut();
    await pass(1_000);
    await connect();
  }
  expect(juliet.text.match(/Door open/g)).toHaveLength(count);
});

describe('a contact who shows himself by directed presence alone', () => {
  async function begin(answerRequest: (iq: Element) => string | undefined) {
    const scene = await withMantua();
    const presence = (type: string) => `<presence from='${ROMEO}' to='${JULIET}' type='${type}'/>`;
    scene.mantua.answer = (stanza) => {
      if (stanza.attrs.type === 'subscribe') return presence('subscribed');
      return stanza.attrs.type === 'probe' ? presence('unavailable') : answerRequest(stanza);
    };
    scene.juliet.send(`<presence to='${ROMEO}' type='subscribe'/>`);
    await scene.pass(MINUTE);
    scene.mantua.say(`<presence from='${ROMEO}/desk' to='${JULIET}'/>`);
    await scene.pass(1_000);
    return scene;
  }

  test.each<[string, (iq: Element) => string | undefined]>([
    ['answers pings', (iq) => answerTo(iq)],
    ['knows no pings', (iq) => answerTo(iq, iq.getChild('ping') && 'service-unavailable')],
    ['sleeps', () => undefined],
  ])('stays available after a failure and the hourly check, if his client %s', async (_what, answerRequest) => {
    const { juliet, mantua, pass } = await begin(answerRequest);
    mantua.cut();
    await pass(62 * MINUTE);
    expect(mantua.read.filter((stanza) => stanza.getChild('ping'))).toHaveLength(2);
    expect(presenceFrom(juliet, ROMEO)).toEqual(['available']);
  });

  test('is reported as gone when his server refuses all requests', async () => {
    const { juliet, pass } = await begin((iq) => answerTo(iq, 'service-unavailable'));
    await pass(62 * MINUTE);
    expect(presenceFrom(juliet, ROMEO)).toEqual(['available', 'unavailable']);
  });
});

test('a subscriber’s probe for a full JID finds a resource that has sent only directed presence', async () => {
  const { juliet, mantua, pass } = await withMantua();
  mantua.say(`<presence from='${ROMEO}' to='${JULIET}' type='subscribe'/>`);
  await pass(1_000);
  juliet.send(`<presence to='${ROMEO}' type='subscribed'/><presence type='unavailable'/><presence to='${ROMEO}'/>`);
  await pass(1_000);
  mantua.read.length = 0;
  mantua.say(`<presence from='${ROMEO}' to='${JULIET}/balcony' type='probe'/>`);
  await pass(1_000);
  expect(mantua.read.map(({ attrs }) => attrs)).toEqual([{ from: `${JULIET}/balcony`, to: ROMEO }]);
});

describe('in a room there', () => {
  const self = (type = '') =>
    `<presence from='${OCCUPANT}' to='${JULIET}/balcony' ${type}>`
    + `<x xmlns='${NS.mucUser}'><status code='110'/></x></presence>`;
  const isLeave = ({ attrs }: Element) => attrs.type === 'unavailable';
  const leave = `<presence to='${OCCUPANT}' type='unavailable'/>`;
  const enter = `<presence to='${OCCUPANT}'>${join}</presence>`;

  /** Its server cuts all streams when it reads a leave. */
  async function begin() {
    const scene = await withMantua();
    scene.mantua.answer = (stanza) => {
      if (isLeave(stanza)) return scene.mantua.cut();
      return { presence: self(), iq: answerTo(stanza) }[stanza.name];
    };
    scene.juliet.send(enter);
    await scene.pass(1_000);
    return scene;
  }

  test.each([
    ['recipient-unavailable', [2, 2]],
    ['remote-server-not-found', [1, 2]],
    ['remote-server-timeout', [1, 2]],
    ['service-unavailable', [1, 1]],
    ['resource-constraint', [1, 1]],
  ])('self-pings that get %s end the visit at once, after 15 minutes, or never', async (condition, expected) => {
    const { juliet, mantua, pass } = await begin();
    mantua.answer = (stanza) => (stanza.name === 'iq' ? answerTo(stanza, condition) : '');
    mantua.cut();
    for (const [index, ms] of [MINUTE, 15 * MINUTE].entries()) {
      await pass(ms);
      expect(presenceFrom(juliet, OCCUPANT)).toEqual(['available', 'unavailable'].slice(0, expected[index]));
    }
  });

  test.each([leave, `<presence to='${OCCUPANT}'/>${leave}`, "<presence type='unavailable'/>", '</stream:stream>'])(
    'a leave that ends each stream gets one answer, and arrives in the end: %s',
    async (xml) => {
      const { juliet, mantua, pass } = await begin();
      mantua.answer = (stanza) => (isLeave(stanza) ? mantua.cut() : '');
      juliet.send(xml);
      await pass(20_000);
      expect(mantua.read.filter(isLeave)).toHaveLength(3);
      mantua.answer = () => self("type='unavailable'");
      await pass(20 * MINUTE);
      expect(mantua.read.filter(isLeave)).toHaveLength(4);
      expect(presenceFrom(juliet, OCCUPANT)).toEqual(['available', 'unavailable']);
    },
  );

  test.each([0, 1, 5])('a join that comes back in doubt is withdrawn, also if %i leaves are lost', async (losses) => {
    const { juliet, mantua, pass } = await withMantua();
    const leaves = () => mantua.read.filter(isLeave).length;
    mantua.answer = (stanza) => (leaves() > losses && isLeave(stanza) ? self("type='unavailable'") : mantua.cut());
    juliet.send(enter);
    await pass(50 * MINUTE);
    expect(leaves()).toBe(losses + 1);
    expect(presenceFrom(juliet, OCCUPANT)).toEqual(['error']);
  });

  test('a withdrawn join does not undo the next one', async () => {
    const { juliet, mantua, pass } = await withMantua();
    mantua.answer = () => mantua.cut();
    juliet.send(enter);
    await pass(5_000);
    mantua.answer = (stanza) =>
      stanza.is('iq') ? answerTo(stanza) : self(isLeave(stanza) ? "type='unavailable'" : '');
    juliet.send(enter);
    await pass(20 * MINUTE);
    expect(isLeave(named(mantua.read, 'presence').at(-1)!)).toBe(false);
    expect(presenceFrom(juliet, OCCUPANT)).toEqual(['error', 'available']);
  });

  test('such a leave holds up no message, and does not undo the next visit', async () => {
    const { juliet, mantua, pass } = await begin();
    juliet.send(leave);
    await pass(5_000);
    juliet.send(chat + enter);
    await pass(20 * MINUTE);
    expect([named(mantua.read, 'message').length, mantua.read.filter(isLeave).length]).toEqual([1, 3]);
    expect(presenceFrom(juliet, OCCUPANT)).toEqual(['available', 'unavailable', 'available']);
  });
});

test.each([
  { what: 'is gone is removed, though his server drops messages', drops: true, isThere: false, requests: 2 },
  { what: 'is there stays', drops: true, isThere: true, requests: 1 },
  { what: 'is there is not woken, if his server returns messages', drops: false, isThere: true, requests: 0 },
])('a guest who $what', async ({ drops, isThere, requests }) => {
  const { juliet, mantua, pass } = await withMantua();
  const [room, guest] = ['hall@rooms.localhost', `${ROMEO}/desk`];
  const form = `<query xmlns='${NS.mucOwner}'><x xmlns='${NS.dataForms}' type='submit'/></query>`;
  mantua.answer = (stanza) => {
    if (stanza.name === 'iq') return answerTo(stanza, isThere ? undefined : 'service-unavailable');
    return drops || stanza.attrs.to === guest ? '' : answerTo(stanza, 'service-unavailable');
  };
  juliet.send(`<presence to='${room}/juliet'>${join}</presence><iq type='set' id='open' to='${room}'>${form}</iq>`);
  await pass(1_000);
  mantua.say(`<presence from='${guest}' to='${room}/romeo'>${join}</presence>`);
  await pass(62 * MINUTE);
  expect(named(mantua.read, 'iq')).toHaveLength(requests);
  expect(presenceFrom(juliet, `${room}/romeo`)).toEqual(isThere ? ['available'] : ['available', 'unavailable']);
});

test('a link that brings presence is not idle, so no presence crosses its closing tag', async () => {
  const { mantua, pass } = await withMantua({ idleMs: 10_000 });
  for (let times = 0; times < 8; times += 1) {
    mantua.say(`<presence from='${ROMEO}/desk' to='${JULIET}' type='unavailable'/>`);
    await pass(5_000);
  }
  expect([mantua.sockets.size, mantua.main!.writable]).toEqual([1, true]);
});
