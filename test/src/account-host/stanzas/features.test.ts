/** What a stanza host does for an archive, push, carbons, inactive clients and links, with the example's features. Not
 *  here: that clients read the same as from the whole server (test/properties/two-hosts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { describe, expect, test } from 'vitest';
import { ROOM, chat, join, start } from './clients.ts';

const [JULIET, ROMEO] = ['juliet@localhost', 'romeo@localhost'];
const SM = 'xmlns="urn:xmpp:sm:3"';
const resumable = `<enable ${SM} resume="true"/>`;
const set = (child: string): string => `<iq type="set" id="set">${child}</iq>`;
const carbons = set('<enable xmlns="urn:xmpp:carbons:2"/>');
const messagesOf = ({ texts }: { texts: string[] }): string[] => texts.filter((xml) => xml.startsWith('<message'));
const idsIn = (client: { texts: string[] }): string[] =>
  messagesOf(client).map((xml) => / by="([^@]+)[^>]* id="([^"]+)"/.exec(xml)?.slice(1).join(' ') ?? 'none');

describe('archive', () => {
  async function begin(fails = '') {
    const calls: string[] = [];
    const archive = async ({ user, peer, stanza }: { user: string; peer: string; stanza: Element }) => {
      if (user === fails) throw new Error('no database');
      return `A${calls.push(`${user} ${peer} ${stanza.attrs.id}`)}`;
    };
    return { calls, ...(await start({ archive, admit: (stanza) => stanza.attrs.id !== 'refused' })) };
  }

  test("each copy has the id of its own user's archive, also a carbon and a stored message", async () => {
    const { calls, connect } = await begin();
    const desk = await connect('romeo/desk', carbons);
    const romeo = await connect('romeo', chat(JULIET, 1));
    const [juliet, tablet] = [await connect('juliet', '<presence/>'), await connect('juliet/tablet', carbons)];
    await romeo.send(chat(`${JULIET}/a`, 2));
    expect(calls).toEqual([
      `${ROMEO} ${JULIET} 1`,
      `${JULIET} ${ROMEO}/a 1`,
      `${ROMEO} ${JULIET}/a 2`,
      `${JULIET} ${ROMEO}/a 2`,
    ]);
    expect([desk, juliet, tablet].map(idsIn)).toEqual([
      ['romeo A1', 'romeo A3'],
      ['juliet A2', 'juliet A4'],
      ['juliet A4'],
    ]);
  });

  test('has a note to self once, and nothing that goes back at once or is not for later', async () => {
    const { calls, connect } = await begin();
    const unlasting = chat(ROMEO, 'secret').replace('<body>', '<no-permanent-store xmlns="urn:xmpp:hints"/>$&');
    const toEnded = chat(`${ROMEO}/gone`, 'ended').replace('chat', 'normal');
    await connect(
      'juliet',
      chat(JULIET, 'note'),
      chat('nobody@localhost', 1),
      chat(ROMEO, 'refused'),
      toEnded,
      unlasting,
    );
    expect(calls).toEqual([`${JULIET} ${JULIET}/a note`]);
  });

  test("a room's private message for two sessions is one message", async () => {
    const { calls, connect, world } = await begin();
    const clients = [await connect('juliet'), await connect('juliet/b')];
    const x = '<x xmlns="http://jabber.org/protocol/muc#user"/>';
    for (const resource of ['a', 'b', 'a'])
      world.host.deliver(parse(chat(`${JULIET}/${resource}`, 1).replace('><', ` from="${ROOM}/Nurse">${x}<`)));
    await world.settle();
    expect([calls.length, ...clients.map(idsIn)]).toEqual([2, ['juliet A1', 'juliet A2'], ['juliet A1']]);
  });

  test('a message is neither read nor acknowledged before the archive has it', async () => {
    const { promise, resolve } = Promise.withResolvers<string>();
    const { connect, world } = await start({ archive: () => promise });
    const juliet = await connect('juliet', '<presence/>');
    const romeo = await connect('romeo', resumable, chat(JULIET, 1), `<r ${SM}/>`);
    expect([romeo.read(), idsIn(juliet)]).toEqual([['enabled'].map((name) => expect.stringMatching(name)), []]);
    resolve('late');
    await world.settle();
    expect([romeo.read(), idsIn(juliet)]).toEqual([['a 1'], ['juliet late']]);
  });

  test.each([ROMEO, JULIET])('a message goes back if the archive of %s fails', async (user) => {
    const { connect, world } = await begin(user);
    const [juliet, romeo] = [await connect('juliet'), await connect('romeo', chat(JULIET, 1))];
    expect([romeo.read(), juliet.read(), world.errors.length]).toEqual([['message 1 internal-server-error'], [], 1]);
  });

  test("the example's answers queries in pages, and only its own user's", async () => {
    const { connect } = await start();
    const romeo = await connect('romeo', ...[1, 2, 3].map((id) => chat(JULIET, id)), chat(ROMEO, 'note'));
    const juliet = await connect('juliet');
    async function pageOf(client: typeof romeo, paging: string, peer = '') {
      const form = `<x xmlns="jabber:x:data" type="submit"><field var="with"><value>${peer}</value></field></x>`;
      client.texts.length = 0;
      await client.send(
        set(`<query xmlns="urn:xmpp:mam:2">${form}<set xmlns="http://jabber.org/protocol/rsm">${paging}</set></query>`),
      );
      const results = client.texts.flatMap((xml) => parse(xml).getChild('result') ?? []);
      const fin = parse(client.texts.find((xml) => xml.startsWith('<iq'))!).getChild('fin');
      const ids = results.map((result) => result.getChild('forwarded')?.getChild('message')?.attrs.id).join();
      return { ids, complete: fin?.attrs['complete'], last: fin?.getChild('set')?.getChildText('last') };
    }
    const first = await pageOf(romeo, '<max>2</max>');
    expect(first).toMatchObject({ ids: '1,2', complete: undefined });
    expect(await pageOf(romeo, `<after>${first.last}</after>`)).toMatchObject({ ids: '3,note', complete: 'true' });
    expect(await pageOf(romeo, '<max>2</max><before/>', JULIET)).toMatchObject({ ids: '2,3' });
    await pageOf(juliet, `<after>${first.last}</after>`);
    expect(juliet.read()).toContain('iq set item-not-found');
  });
});

describe('admit', () => {
  test('may return a changed stanza', async () => {
    const admit = (stanza: Element) => (stanza.getChild('body')?.t(', sweet prince'), stanza);
    const { connect, world } = await start({ admit });
    const juliet = await connect('juliet', '<presence/>');
    await connect('romeo', chat(JULIET, 1));
    expect([messagesOf(juliet), world.errors]).toEqual([[expect.stringContaining('Good night, sweet prince')], []]);
  });

  test.each<[string, (stanza: Element) => unknown]>([
    ['must return true, false', () => undefined],
    ['must return true, false', () => parse('<presence/>')],
    ['must not change the `to`', (stanza) => ((stanza.attrs.to = ROMEO), stanza)],
    ['XML forbids', (stanza) => stanza.t('\u0000')],
  ])('refuses with a result that it cannot use: %s', async (text, admit) => {
    const { connect, world } = await start({ admit: admit as () => boolean });
    const [juliet, romeo] = [await connect('juliet'), await connect('romeo', chat(JULIET, 1))];
    expect([romeo.read(), juliet.read()]).toEqual([['message 1 service-unavailable'], []]);
    expect(world.errors.map(String)).toEqual([expect.stringContaining(text)]);
  });

  test('is asked about all that `receive` is given, and a subscription then goes to `handle`', async () => {
    const seen: string[] = [];
    const note = (what: string) => (stanza: Element, source: string) =>
      seen.push(`${what} ${stanza.name} ${source}`) > 0;
    const { world } = await start({ admit: note('admit'), handle: note('handle') });
    world.host.receive(parse(`<presence from="tybalt@mantua.test" to="${JULIET}" type="subscribe"/>`));
    world.host.receive(parse('<message from="tybalt@mantua.test" to="localhost"/>'));
    expect(seen).toEqual([
      'admit presence server',
      'handle presence server',
      'admit message server',
      'handle message server',
    ]);
  });

  test("so the example forgets a blocked stranger's request", async () => {
    const { connect, world } = await start();
    const block = (name: string) => set(`<${name} xmlns="urn:xmpp:blocking"><item jid="mantua.test"/></${name}>`);
    const request = (from: string) => parse(`<presence from="${from}" to="${JULIET}" type="subscribe" id="${from}"/>`);
    const juliet = await connect('juliet', block('block'));
    for (const from of ['tybalt@mantua.test', 'paris@padua.test']) world.host.receive(request(from));
    await juliet.send(block('unblock'), '<presence/>');
    expect(juliet.read().filter((each) => each.endsWith('subscribe'))).toEqual(['presence paris@padua.test subscribe']);
  });
});

describe('carbons and client state', () => {
  test('each device shows a message once, although the session that it was for ends without it', async () => {
    const { connect, world } = await start();
    const phone = await connect('juliet/phone', '<presence/>', resumable);
    const desk = await connect('juliet/desk', '<presence/>', carbons);
    const tablet = await connect('juliet/tablet', '<presence><priority>-1</priority></presence>', carbons);
    phone.lost();
    await connect('romeo', chat(`${JULIET}/phone`, 1));
    await world.pass(700_000);
    expect([desk, tablet].map(messagesOf)).toEqual([0, 1].map(() => [expect.stringContaining('<received')]));
  });

  test('an error has carbons where its message had', async () => {
    const { connect } = await start();
    const desk = await connect('juliet/desk', carbons);
    await connect('juliet', chat('tybalt@unknown.test', 1));
    expect(messagesOf(desk)).toEqual([expect.stringContaining('<sent'), expect.stringMatching(/<received.*<error/)]);
  });

  test('`handle` is not given the request, so a program with carbons of its own sends none', async () => {
    const handled: Element[] = [];
    const { connect } = await start({ handle: (stanza) => handled.push(stanza) });
    expect([(await connect('juliet', carbons)).read(), handled]).toEqual([['iq set result'], []]);
  });

  test('an inactive client gets only the latest presence and chat state, before their sender writes', async () => {
    const { connect } = await start();
    const juliet = await connect('juliet', '<presence/>', resumable, '<inactive xmlns="urn:xmpp:csi:0"/>');
    const state = (id: number) =>
      chat(JULIET, id).replace(/<body>.*<\/body>/, '<composing xmlns="http://jabber.org/protocol/chatstates"/>');
    const presence = (id: string) => `<presence to="${JULIET}/a" id="${id}"/>`;
    juliet.read();
    const romeo = await connect('romeo', presence('p1'), presence('p2'), ...[...Array(150).keys()].map(state));
    expect(juliet.read()).toEqual([]);
    await romeo.send(chat(JULIET, 'text'), presence('p3'));
    expect(juliet.read().filter((each) => each !== 'r')).toEqual([
      'presence p2',
      'message 149 chat',
      'message text chat',
    ]);
    await juliet.send('<active xmlns="urn:xmpp:csi:0"/>');
    expect(juliet.read()).toEqual(['presence p3']);
  });
});

describe('onWake', () => {
  async function begin() {
    const woken: string[] = [];
    const scene = await start({
      onWake: ({ stanza, wakes }) =>
        woken.push(...['phone', 'tablet'].filter(wakes).map((each) => `${each} ${stanza.attrs.id}`)),
    });
    const phone = await scene.connect('juliet/phone', '<presence/>', resumable);
    return { ...scene, phone, romeo: await scene.connect('romeo'), woken: () => woken.splice(0) };
  }

  test('wakes a waiting session and an absent device at once, and not again when the message is stored', async () => {
    const { world, phone, romeo, woken } = await begin();
    const isWaiting = () => world.host.sessionsOf(JULIET).map((each) => each.isWaiting);
    expect(isWaiting()).toEqual([false]);
    phone.lost();
    await romeo.send(chat(JULIET, 1));
    expect([isWaiting(), woken().sort()]).toEqual([[true], ['phone 1', 'tablet 1']]);
    await world.pass(700_000);
    expect([isWaiting(), woken()]).toEqual([[], []]);
    await romeo.send(chat(JULIET, 2));
    expect(woken()).toEqual(['phone 2', 'tablet 2']);
  });

  test('wakes a connected device only if it has not acknowledged after 15 seconds', async () => {
    const { world, phone, romeo, woken } = await begin();
    await romeo.send(chat(JULIET, 1));
    await phone.send(`<a ${SM} h="1"/>`);
    await world.pass(20_000);
    await romeo.send(chat(JULIET, 2));
    await world.pass(14_000);
    expect(woken()).toEqual(['tablet 1', 'tablet 2']);
    await world.pass(2_000);
    expect(woken()).toEqual(['phone 2']);
  });

  test("a waiting session is replaced on the platform's own clock too", async () => {
    const { world, connect } = await start({ clock: undefined, onWake() {} });
    (await connect('juliet/phone', '<presence/>', resumable)).lost();
    await connect('romeo', chat(JULIET, 1));
    expect([(await connect('juliet/phone', '<presence/>')).read(), world.errors]).toEqual([
      expect.arrayContaining(['message 1 chat']),
      [],
    ]);
  });

  test("wakes nobody for a receipt or the user's own note", async () => {
    const { phone, romeo, woken } = await begin();
    await phone.send(chat(JULIET, 'note'));
    await romeo.send(`<message to="${JULIET}" type="chat"><received xmlns="urn:xmpp:receipts" id="1"/></message>`);
    expect(woken()).toEqual([]);
  });
});

describe('a goodbye at which `route` fails', () => {
  async function begin(options = {}) {
    const link = { isUp: true, routed: [] as string[] };
    const route = async ({ attrs: { to, type = 'available' } }: Element) => {
      if (!link.isUp) throw new Error('The link is not up.');
      link.routed.push(`${to} ${type}`);
    };
    return { link, route, ...(await start({ route, ...options })) };
  }
  const leave = `<presence to="${ROOM}/Juliet" type="unavailable"/>`;

  test('is routed once the link is up, and then no more', async () => {
    const { link, connect, world, route } = await begin();
    const juliet = await connect('juliet', join('Juliet'));
    link.isUp = false;
    await juliet.send(leave);
    await world.pass(5_000);
    link.isUp = true;
    await world.pass(60_000);
    await start({ route, database: world.database }).then((next) => next.world.pass(60_000));
    expect(link.routed).toEqual([`${ROOM}/Juliet available`, `${ROOM}/Juliet unavailable`]);
  });

  test('outlasts two crashes', async () => {
    const { link, connect, world, route } = await begin();
    await connect('juliet', join('Juliet'));
    link.isUp = false;
    await start({ route, database: world.database }).then((next) => next.world.pass(5_000));
    link.isUp = true;
    await start({ route, database: world.database }).then((next) => next.world.pass(5_000));
    expect(link.routed).toEqual([`${ROOM}/Juliet available`, `${ROOM}/Juliet unavailable`]);
  });

  test('is given up when she enters again, also under another nick', async () => {
    const { link, connect, world } = await begin();
    const juliet = await connect('juliet', join('Juliet'));
    link.isUp = false;
    await juliet.send(leave);
    link.isUp = true;
    await juliet.send(join('Jules'));
    await world.pass(20_000);
    expect(link.routed).toEqual([`${ROOM}/Juliet available`, `${ROOM}/Jules available`]);
  });
});
