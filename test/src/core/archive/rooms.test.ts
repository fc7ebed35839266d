/** What is archived of rooms, who may read it, and what is taken back. Spec: XEP-0313 §6.1.2, XEP-0424, XEP-0425.
 *  Not here: pages and their ids, which are those of accounts (accounts.test.ts). @module */
import type { Element } from 'ltx';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { StoreRequest } from '../../../../src/core/store/store.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';
import { all, idIn } from './heard.ts';

const room = 'verona@rooms.localhost';
const store = { current: memoryStore() };
let world: InProcess;
let juliet: Client;
let romeo: Client;

const join = (client: Client, nick: string, inside = ''): void =>
  client.send(`<presence to="${room}/${nick}"><x xmlns="${NS.muc}">${inside}</x></presence>`);
const say = (client: Client, body: string, more = ''): void =>
  client.send(`<message to="${room}" type="groupchat" id="${body}"><body>${body}</body>${more}</message>`);
const configure = (client: Client, fields: Readonly<Record<string, string>>): void => {
  const values = Object.entries({ FORM_TYPE: NS.mucRoomConfig, 'muc#roomconfig_persistentroom': '1', ...fields })
    .map(([name, value]) => `<field var="${name}"><value>${value}</value></field>`)
    .join('');
  client.send(
    `<iq id="c" to="${room}" type="set"><query xmlns="${NS.mucOwner}">`
      + `<x xmlns="${NS.dataForms}" type="submit">${values}</x></query></iq>`,
  );
};

/** Starts a server on the store that there is. */
async function start(): Promise<void> {
  world = new InProcess({ config: { archive: {} }, store: { ...store.current, close: async () => {} } });
  juliet = await world.connect('juliet', 'balcony');
  romeo = await world.connect('romeo', 'orchard');
}

beforeEach(async () => {
  store.current = memoryStore();
  world = new InProcess({ store: store.current });
  for (const name of ['juliet', 'romeo', 'paris']) await world.account(name);
  await start();
  join(juliet, 'juliet');
  await world.settle();
  configure(juliet, {});
  await world.settle();
  join(romeo, 'romeo');
  await world.settle();
  for (const client of [juliet, romeo]) await all(client);
});
afterEach(() => world.dispose());

interface Answer {
  readonly messages: Element[];
  readonly ids: string[];
  readonly error: string | undefined;
}

async function read(client: Client, query = `<query xmlns="${NS.archive}"/>`): Promise<Answer> {
  client.send(`<iq id="q" type="set" to="${room}">${query}</iq>`);
  await world.settle();
  const heard = await all(client);
  const results = heard.flatMap((message) => message.getChild('result', NS.archive) ?? []);
  return {
    messages: results.flatMap(
      (result) => result.getChild('forwarded', NS.forward)?.getChild('message', NS.client) ?? [],
    ),
    ids: results.map(({ attrs: { id } }) => id ?? ''),
    error: heard
      .find(({ name }) => name === 'iq')
      ?.getChild('error')
      ?.getChildElements()[0]?.name,
  };
}
const bodies = (messages: readonly Element[]): string[] =>
  messages.flatMap((message) => message.getChildText('body') ?? []);

test('what is said is in the archive before anybody hears it, under the same id (XEP-0359 §3)', async () => {
  say(romeo, 'soft');
  say(romeo, 'light');
  await world.settle();
  const heard = await all(juliet);
  const { messages, ids } = await read(juliet);
  expect(bodies(heard)).toEqual(['soft', 'light']);
  expect([bodies(messages), ids]).toEqual([['soft', 'light'], heard.map(idIn)]);
  expect(messages.map(({ attrs: { from, to } }) => [from, to])).toEqual([
    [`${room}/romeo`, undefined],
    [`${room}/romeo`, undefined],
  ]);
});

test('after a restart newcomers hear the past, under the same ids, once (XEP-0045 §7.2.13)', async () => {
  say(romeo, 'soft');
  await world.settle();
  const [before] = await all(juliet);
  world.dispose();
  await start();
  join(juliet, 'juliet');
  await world.settle();
  const past = (await all(juliet)).filter((stanza) => stanza.getChildText('body') !== null);
  expect(
    past.map((message) => [
      message.getChildText('body'),
      idIn(message),
      message.getChild('delay', NS.delay)?.attrs.from,
    ]),
  ).toEqual([['soft', idIn(before), room]]);
});

test('who enters while the past is read from the archive hears it, too (XEP-0045 §7.2.13)', async () => {
  say(romeo, 'soft');
  await world.settle();
  const { current } = store;
  const perform = ((request: StoreRequest) => {
    if (request.op === 'archive.read') queueMicrotask(() => join(romeo, 'romeo'));
    return current.perform(request);
  }) as typeof current.perform;
  store.current = { ...current, perform };
  await start();
  join(juliet, 'juliet');
  expect([bodies(await all(juliet)), bodies(await all(romeo))]).toEqual([['soft'], ['soft']]);
});

test('a room that is loaded because a member is removed has its past (XEP-0045 §7.2.13)', async () => {
  say(romeo, 'soft');
  configure(juliet, { 'muc#roomconfig_roomadmins': 'paris@localhost' });
  await world.settle();
  await start();
  world.feed({ type: 'account.removing', account: 'paris@localhost' as BareJid });
  await world.settle();
  join(juliet, 'juliet');
  expect(bodies(await all(juliet))).toEqual(['soft']);
});

test('newcomers hear nothing that is too old for the archive (XEP-0313 §3.2)', async () => {
  for (const body of ['old', 'new']) {
    say(romeo, body);
    await world.settle();
    world.now += 16 * 86_400_000;
  }
  const paris = await world.connect('paris', 'street');
  join(paris, 'paris');
  expect(bodies(await all(paris))).toEqual(['new']);
});

test('what is not archived overtakes nothing that is (RFC 6120 §10.1)', async () => {
  say(romeo, '1');
  say(romeo, '2', `<no-store xmlns="${NS.hints}"/>`);
  say(romeo, '3');
  expect(bodies(await all(juliet))).toEqual(['1', '2', '3']);
});

test('messages that the archive fails to take go out in order, each with an id of its own (XEP-0359 §3)', async () => {
  const { current } = store;
  const perform = ((request: StoreRequest) =>
    request.op === 'archive.append'
      ? Promise.reject(new Error('the disk is full'))
      : current.perform(request)) as typeof current.perform;
  store.current = { ...current, perform };
  await start();
  join(juliet, 'juliet');
  await all(juliet);
  for (const body of ['1', '2']) say(juliet, body);
  const heard = await all(juliet);
  expect([bodies(heard), new Set(heard.map(idIn)).size]).toEqual([['1', '2'], 2]);
});

test('occupants are told when the archive is switched off, and on (XEP-0045 §10.2.1)', async () => {
  for (const value of ['0', '1']) configure(juliet, { 'muc#roomconfig_enablearchiving': value });
  expect(
    (await all(romeo)).map((message) =>
      message
        .getChild('x', NS.mucUser)
        ?.getChildren('status')
        .map(({ attrs: { code } }) => code),
    ),
  ).toEqual([
    ['171', '104'],
    ['170', '104'],
  ]);
});

test('each moderator hears a request for voice with the id of his own archive, and of no other (XEP-0313 §3.5)', async () => {
  configure(juliet, { 'muc#roomconfig_moderatedroom': '1', 'muc#roomconfig_roomadmins': 'romeo@localhost' });
  const paris = await world.connect('paris', 'street');
  join(paris, 'paris');
  for (const client of [juliet, romeo]) await all(client);
  paris.send(
    `<message to="${room}"><x xmlns="${NS.dataForms}" type="submit"><field var="FORM_TYPE">`
      + `<value>${NS.mucRequest}</value></field><field var="muc#role"><value>participant</value></field></x></message>`,
  );
  const heard = [...(await all(juliet)), ...(await all(romeo))];
  expect(heard.map((message) => message.getChildren('stanza-id').map(({ attrs: { by } }) => by))).toEqual([
    ['juliet@localhost'],
    ['romeo@localhost'],
  ]);
});

test('who enters while the archive takes a message hears it once (XEP-0045 §7.2.13)', async () => {
  const paris = await world.connect('paris', 'street');
  world.isStoreHeld = true;
  say(romeo, 'soft');
  join(paris, 'paris');
  say(romeo, 'light');
  world.isStoreHeld = false;
  await world.settle();
  expect(bodies(await all(paris))).toEqual(['soft', 'light']);
  expect(bodies(await all(juliet))).toEqual(['soft', 'light']);
});

test('what the archive answers comes before the end of the page, is for who has asked, and in no archive itself (XEP-0313 §4.2)', async () => {
  const tablet = await world.connect('romeo', 'tablet');
  tablet.send(`<iq id="e" type="set"><enable xmlns="${NS.carbons}"/></iq>`);
  say(romeo, 'soft');
  await world.settle();
  for (const client of [romeo, tablet]) await all(client);
  romeo.send(`<iq id="q" type="set" to="${room}"><query xmlns="${NS.archive}"/></iq>`);
  await world.settle();
  expect(
    (await all(romeo)).map((stanza) => [stanza.name, ...stanza.getChildElements().map(({ name }) => name)]),
  ).toEqual([
    ['message', 'result'],
    ['iq', 'fin'],
  ]);
  expect(await all(tablet)).toEqual([]);
  romeo.send(`<iq id="own" type="set"><query xmlns="${NS.archive}"/></iq>`);
  await world.settle();
  expect((await all(romeo)).map(({ name }) => name)).toEqual(['iq']);
});

describe('who may read', () => {
  test.each<readonly [string, Readonly<Record<string, string>>, (() => void) | undefined, string | undefined]>([
    ['whoever may enter an open room', {}, undefined, undefined],
    ['no stranger of a members-only room', { 'muc#roomconfig_membersonly': '1' }, undefined, 'forbidden'],
    [
      'no stranger of a room with a password',
      { 'muc#roomconfig_passwordprotectedroom': '1', 'muc#roomconfig_roomsecret': 'x' },
      undefined,
      'forbidden',
    ],
    [
      'no outcast',
      {},
      () =>
        juliet.send(
          `<iq id="a" type="set" to="${room}"><query xmlns="${NS.mucAdmin}">`
            + '<item affiliation="outcast" jid="paris@localhost"/></query></iq>',
        ),
      'forbidden',
    ],
  ])('%s (XEP-0313 §6.1.2)', async (_who, fields, first, error) => {
    say(romeo, 'soft');
    configure(juliet, fields);
    first?.();
    await world.settle();
    const paris = await world.connect('paris', 'street');
    const answer = await read(paris);
    expect([bodies(answer.messages), answer.error]).toEqual([error === undefined ? ['soft'] : [], error]);
  });

  test('who is behind a nick is seen by moderators, and by others only where all may see it (XEP-0313 §6.1.2)', async () => {
    say(romeo, 'soft');
    await world.settle();
    const seen = async (client: Client): Promise<unknown> =>
      (await read(client)).messages[0]?.getChild('x', NS.mucUser)?.getChild('item')?.attrs.jid;
    expect([await seen(juliet), await seen(romeo)]).toEqual(['romeo@localhost', undefined]);
    configure(juliet, { 'muc#roomconfig_whois': 'anyone' });
    await world.settle();
    expect(await seen(romeo)).toBe('romeo@localhost');
  });
});

test('a room that is not persistent, or does not want to, has no archive, and says so (XEP-0030)', async () => {
  const features = async (): Promise<string[]> => {
    romeo.send(`<iq id="d" type="get" to="${room}"><query xmlns="${NS.discoInfo}"/></iq>`);
    await world.settle();
    return (await all(romeo)).flatMap(
      (stanza) =>
        stanza
          .getChild('query', NS.discoInfo)
          ?.getChildren('feature')
          .map(({ attrs }) => attrs.var ?? '') ?? [],
    );
  };
  expect(await features()).toEqual(expect.arrayContaining([NS.archive, NS.moderation, `${NS.retraction}#tombstone`]));
  configure(juliet, { 'muc#roomconfig_enablearchiving': '0' });
  await world.settle();
  expect((await features()).filter((feature) => /mam|tombstone/.test(feature))).toEqual([]);
  say(romeo, 'secret');
  await world.settle();
  expect(await read(romeo)).toMatchObject({ messages: [], error: 'service-unavailable' });
});

test('a room that takes the name of one that was destroyed shows nothing of its talk (XEP-0045 §10.9)', async () => {
  say(romeo, 'old');
  await world.settle();
  juliet.send(`<iq id="x" type="set" to="${room}"><query xmlns="${NS.mucOwner}"><destroy/></query></iq>`);
  await world.settle();
  join(juliet, 'juliet');
  await world.settle();
  configure(juliet, {});
  await world.settle();
  await all(juliet);
  expect(bodies((await read(juliet)).messages)).toEqual([]);
});

describe('what is taken back', () => {
  const tombstone = (message: Element | undefined): Element | undefined =>
    message?.getChild('retracted', NS.retraction);

  test('by who has said it: the archive keeps a tombstone in its place, and newcomers hear nothing of it (XEP-0424 §4)', async () => {
    say(romeo, 'sorry');
    await world.settle();
    const id = idIn((await all(juliet))[0]);
    romeo.send(
      `<message to="${room}" type="groupchat" id="r">`
        + `<retract xmlns="${NS.retraction}" id="${id}"/><store xmlns="${NS.hints}"/></message>`,
    );
    await world.settle();
    const { messages, ids } = await read(juliet);
    expect([
      ids[0],
      messages.length,
      bodies(messages),
      tombstone(messages[0])?.attrs.id,
      messages[0]?.getChild('occupant-id', NS.occupantIds) !== undefined,
    ]).toEqual([id, 2, [], 'r', true]);
    const paris = await world.connect('paris', 'street');
    join(paris, 'paris');
    await world.settle();
    expect(bodies(await all(paris))).toEqual([]);
  });

  test('by somebody else: it stays (XEP-0424 §5)', async () => {
    say(juliet, 'mine');
    await world.settle();
    const id = idIn((await all(juliet))[0]);
    romeo.send(
      `<message to="${room}" type="groupchat" id="r">`
        + `<retract xmlns="${NS.retraction}" id="${id}"/><store xmlns="${NS.hints}"/></message>`,
    );
    await world.settle();
    expect(bodies((await read(juliet)).messages)).toEqual(['mine']);
  });

  test.each([
    [
      'as it is today',
      (id: string) =>
        `<moderate xmlns="${NS.moderation}" id="${id}">`
        + `<retract xmlns="${NS.retraction}"/><reason>rude</reason></moderate>`,
    ],
    [
      'as it was before version 0.3',
      (id: string) =>
        `<apply-to xmlns="urn:xmpp:fasten:0" id="${id}"><moderate xmlns="urn:xmpp:message-moderate:0">`
        + '<retract xmlns="urn:xmpp:message-retract:0"/><reason>rude</reason></moderate></apply-to>',
    ],
  ])(
    'by a moderator, %s: all are told by whom and why, then he has his answer (XEP-0425 §3)',
    async (_how, request) => {
      say(romeo, 'rude');
      await world.settle();
      const id = idIn((await all(juliet))[0]);
      await all(romeo);
      juliet.send(`<iq id="m" type="set" to="${room}">${request(id)}</iq>`);
      await world.settle();
      const [told, answer] = await all(juliet);
      const retract = told?.getChild('retract', NS.retraction);
      expect([
        told?.attrs.from,
        retract?.attrs.id,
        retract?.getChild('moderated', NS.moderation)?.attrs.by,
        retract?.getChildText('reason'),
        answer?.attrs.type,
      ]).toEqual([room, id, `${room}/juliet`, 'rude', 'result']);
      expect((await all(romeo)).length).toBe(1);
      const { messages } = await read(juliet);
      expect([bodies(messages), tombstone(messages[0])?.getChild('moderated', NS.moderation)?.attrs.by]).toEqual([
        [],
        `${room}/juliet`,
      ]);
    },
  );

  test.each<readonly [string, () => Client, string, string]>([
    ['by no moderator', () => romeo, '', 'forbidden'],
    ['of a message that is not there', () => juliet, 'x', 'item-not-found'],
  ])('%s: an error (XEP-0425 §3.2)', async (_what, by, wrong, error) => {
    say(romeo, 'rude');
    await world.settle();
    const id = wrong || idIn((await all(juliet))[0]);
    await all(romeo);
    expect(
      (await read(by(), `<moderate xmlns="${NS.moderation}" id="${id}"><retract xmlns="${NS.retraction}"/></moderate>`))
        .error,
    ).toBe(error);
  });
});

test('what an occupant says to one other is in the archives of both, with the nick, and not in that of the room (XEP-0313 §6.1.2)', async () => {
  romeo.send(`<message to="${room}/juliet" type="chat" id="p"><body>psst</body></message>`);
  await world.settle();
  const [heard] = await all(juliet);
  expect(bodies((await read(juliet)).messages)).toEqual([]);
  const own = async (client: Client): Promise<readonly [string, string | undefined, string | undefined][]> => {
    client.send(`<iq id="q" type="set"><query xmlns="${NS.archive}"/></iq>`);
    await world.settle();
    return (await all(client)).flatMap((message) => {
      const result = message.getChild('result', NS.archive);
      const inner = result?.getChild('forwarded', NS.forward)?.getChild('message', NS.client);
      return inner === undefined ? [] : [[result?.attrs.id ?? '', inner.attrs.from, inner.attrs.to] as const];
    }) as [string, string | undefined, string | undefined][];
  };
  expect(await own(juliet)).toEqual([[idIn(heard), `${room}/romeo`, 'juliet@localhost/balcony']]);
  expect((await own(romeo)).map(([, from, to]) => [from, to])).toEqual([['romeo@localhost/orchard', `${room}/juliet`]]);
});

test('for who has entered with two clients it is archived once, and both hear its id (XEP-0313 §6.1.2)', async () => {
  const phone = await world.connect('juliet', 'phone');
  join(phone, 'juliet');
  await world.settle();
  for (const client of [juliet, phone]) await all(client);
  romeo.send(`<message to="${room}/juliet" type="chat" id="p"><body>psst</body></message>`);
  await world.settle();
  const ids = [...(await all(juliet)), ...(await all(phone))].map(idIn);
  juliet.send(`<iq id="q" type="set"><query xmlns="${NS.archive}"/></iq>`);
  await world.settle();
  const archived = (await all(juliet)).flatMap((message) => message.getChild('result', NS.archive)?.attrs.id ?? []);
  expect([ids.length, new Set(ids)]).toEqual([2, new Set(archived)]);
  expect(archived.length).toBe(1);
});
