/** A recovery in which the store fails is tried again while the core serves. Spec: THEOREMS T11, T15. @module */
import { beforeEach, describe, expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { writeDisabled } from '../../../../src/core/accounts/disabled.ts';
import { writeLockout } from '../../../../src/core/accounts/lockout.ts';
import { marked } from '../../../../src/core/archive/marked.ts';
import type { Observer } from '../../../../src/core/kernel/observer.ts';
import { kernelIn } from '../../../../src/core/server.ts';
import { HANDOFF_KEY } from '../../../../src/core/store/shards.ts';
import type { Note } from '../../../../src/core/store/shards.ts';
import type { Store } from '../../../../src/core/store/store.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { heard } from '../../../support/world/heard.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';
import { configure, groupchat, room, subscribe } from '../modules/rooms/venue.ts';

const account = 'juliet@localhost' as BareJid;

let store: Store;
/** The operations that fail. */
let failing: { test(op: string, request: { op: string; owner?: string }): boolean } | undefined;
let world: InProcess;
/** What the running core has asked of the store. */
let requests: { op: string; xml?: string }[];

/** Starts the next core a minute later. The former one ends as in a crash, unless it was stopped. */
async function start(epoch: number, observer?: Observer, isTolerant = false): Promise<void> {
  requests = [];
  const perform = (request: { op: string }) => {
    requests.push(request);
    if (failing?.test(request.op, request) === true) return Promise.reject(new Error('the disk fails'));
    return store.perform(request as never);
  };
  const config = { archive: {}, recovery: { epoch, acrossRestarts: true } };
  world = new InProcess({ config, store: { ...store, perform } as Store });
  world.tolerant = isTolerant;
  if (observer !== undefined) world.core.observe(observer);
  world.now += epoch * 60_000;
  await order('server.starting');
  world.now += 1;
}

async function order(type: 'server.starting' | 'server.stopping' | 'server.stopped'): Promise<void> {
  world.feed({ type });
  await world.settle();
}

/** Stops the core, and leaves its notes as one of two workers would. */
async function stopWithTwoWorkers(): Promise<void> {
  await order('server.stopping');
  await order('server.stopped');
  for (const note of (await store.perform({ op: 'note.list', shard: 0 } as never)) as unknown as readonly Note[]) {
    const text = note.text.replace('"shards":1', '"shards":2');
    await store.perform({ op: 'note.write', shard: 0, ...note, text } as never);
  }
}

async function retry(): Promise<void> {
  world.fire('recovery');
  await world.settle();
}

async function send(client: Client, xml: string): Promise<Client> {
  client.send(xml);
  await world.settle();
  return client;
}

const logIn = async (name: string, first = '<presence/>') => send(await world.connect(name, 'phone'), first);
const chat = (id: string, more = '') =>
  `<message id="${id}" to="juliet@localhost" type="chat"><body>${id}</body>${more}</message>`;
const enter = (nick: string) =>
  `<presence to="tomb@rooms.localhost/${nick}"><x xmlns="http://jabber.org/protocol/muc"/></presence>`;
const written = () => world.effects.flatMap((effect) => (effect.type === 'send' ? effect.xml : []));
const goodbyes = () => written().filter((xml) => xml.includes('"unavailable"'));

beforeEach(async () => {
  [store, failing] = [memoryStore(), undefined];
  await start(1);
  for (const name of ['juliet', 'romeo']) await world.account(name);
});

describe('a note that the store has refused', () => {
  const noteWrites = () => requests.filter(({ op }) => op === 'note.write').length;
  let juliet: Client;
  let romeo: Client;

  beforeEach(async () => {
    juliet = await logIn('juliet', '<enable xmlns="urn:xmpp:sm:3"/>');
    romeo = await world.connect('romeo', 'phone');
    await world.settle();
    failing = /note.write/;
  });

  test('is tried again after each pause, until the store takes it', async () => {
    await send(romeo, '<presence to="juliet@localhost"/>');
    const before = noteWrites();
    world.fire('notes');
    await world.settle();
    expect(noteWrites()).toBe(before + 1);
    failing = undefined;
    world.fire('notes');
    await world.settle();
    expect(world.timers.has('notes')).toBe(false);
    expect(JSON.stringify(await store.perform({ op: 'note.list', shard: 0 } as never))).toContain('directed');
  });

  test("is written with a subscriber's next event of a room", async () => {
    const inRoom = (xml: string) => xml.replace(room, 'tomb@rooms.localhost');
    failing = undefined;
    await send(romeo, enter('Romeo') + inRoom(configure({ persistentroom: 1 })));
    await send(juliet, inRoom(subscribe('Juliet', '', ['messages'])));
    failing = /note.write/;
    await send(romeo, inRoom(groupchat('<body>first</body>', 'first')));
    failing = undefined;
    await send(romeo, inRoom(groupchat('<body>second</body>', 'second')));
    await start(2);
    await logIn('juliet');
    expect(
      written()
        .join('')
        .match(/(?<=<body>)\w+/g),
    ).toEqual(['first', 'second']);
  });
});

describe.each([false, true])('a receipt after a change of presence; with a restart between: %s', (restarts) => {
  /** Logs in with resumption, and gives the id for it. */
  async function resumable(name: string, first: string): Promise<{ client: Client; id: string | undefined }> {
    const enable = '<enable xmlns="urn:xmpp:sm:3" resume="true"/>';
    const client = await send(await world.connect('juliet', name), enable + first);
    return {
      client,
      id: [
        ...written()
          .join('')
          .matchAll(/<enabled[^>]* id="([^"]*)"/g),
      ].at(-1)?.[1],
    };
  }

  async function interrupt(...clients: Client[]): Promise<void> {
    for (const client of clients) client.drop();
    await world.settle();
    if (!restarts) return;
    await order('server.stopping');
    await order('server.stopped');
    await start(2);
  }

  /** Resumes a session, and acknowledges all that it is sent. */
  async function acknowledge(id: string | undefined): Promise<string[]> {
    const client = await world.logIn('juliet');
    const before = written().length;
    await send(client, `<resume xmlns="urn:xmpp:sm:3" previd="${id}" h="0"/>`);
    const stanzas = written()
      .slice(before)
      .filter((xml) => /^<(message|presence|iq)/.test(xml));
    await send(client, `<a xmlns="urn:xmpp:sm:3" h="${stanzas.length}"/>`);
    return heard(client);
  }

  const heardAtDesk = async () => heard(await send(await world.connect('juliet', 'desk'), '<presence/>'));

  test('leaves the message to the next client, if the priority has become negative', async () => {
    const phone = await resumable('phone', '');
    await logIn('romeo', chat('first'));
    await send(phone.client, '<presence><priority>-1</priority></presence>');
    await interrupt(phone.client);
    expect(await acknowledge(phone.id)).toEqual(['first']);
    expect(await heardAtDesk()).toEqual(['first']);
  });

  test('ends the message, if the client was available before it acknowledged', async () => {
    const [phone, watch] = [await resumable('phone', ''), await resumable('watch', '')];
    await logIn('romeo', chat('first'));
    await send(phone.client, '<presence/><presence type="unavailable"/>');
    await interrupt(phone.client, watch.client);
    expect([await acknowledge(phone.id), await acknowledge(watch.id)]).toEqual([['first'], ['first']]);
    expect(await heardAtDesk()).toEqual([]);
  });
});

describe('messages of a detached session', () => {
  beforeEach(async () => {
    (await logIn('juliet', '<enable xmlns="urn:xmpp:sm:3" resume="true"/><presence/>')).drop();
    const romeo = await logIn(
      'romeo',
      chat('archived') + chat('hinted', '<no-permanent-store xmlns="urn:xmpp:hints"/>'),
    );
    await send(romeo, '</stream:stream>');
  });

  test.each([/./, /archive.read/, /offline.append/])(
    'reach a client that has logged in meanwhile, and its newer ones do not come again, where %s has failed',
    async (operations) => {
      failing = operations;
      await start(2);
      await retry();
      failing = undefined;
      const juliet = await logIn('juliet');
      await logIn('romeo', chat('new'));
      await retry();
      expect(await heard(juliet)).toEqual(['archived', 'new']);
      expect(world.timers.has('recovery')).toBe(false);
    },
  );

  test.each([
    { change: 'disabled', request: () => writeDisabled(account, true), isKept: false },
    { change: 'given another password', request: () => writeLockout(account, world.now + 1), isKept: false },
    { change: 'left alone', request: () => writeLockout(account, world.now - 1), isKept: true },
  ])('outlast a stop in which the account is $change; session kept: $isKept', async ({ request, isKept }) => {
    await order('server.stopping');
    await order('server.stopped');
    await store.perform(request());
    await start(2);
    expect(world.core.census().resources).toBe(isKept ? 1 : 0);
    expect(await heard(await logIn('juliet'))).toEqual(['archived', 'hinted']);
  });

  test('do not come again when an attempt has stored them and then failed at the roster', async () => {
    failing = /roster.read/;
    await start(2);
    failing = undefined;
    const juliet = await logIn('juliet');
    await retry();
    expect(await heard(juliet)).toEqual(['archived']);
  });

  test('do not come again when an attempt has stored only some of them', async () => {
    await logIn('romeo', chat('second'));
    let appends = 0;
    failing = { test: (op) => op === 'offline.append' && (appends += 1) === 2 };
    await start(2);
    const juliet = await logIn('juliet');
    await retry();
    expect(await heard(juliet)).toEqual(['archived', 'second']);
  });

  test('are stored once each if the session was saved and could not be restored', async () => {
    await order('server.stopping');
    await order('server.stopped');
    failing = /note.remove/;
    await start(2);
    failing = undefined;
    await retry();
    expect((await heard(await logIn('juliet'))).toSorted()).toEqual(['archived', 'hinted']);
  });

  test('come once and in their order from the state and the note that release 0.10 has left', async () => {
    const [juliet, from] = ['juliet@localhost', 'from="romeo@localhost/phone"'];
    const xmlOf = (id: string) => chat(id).replace('type=', `${from} type=`);
    const entries = ['noted', 'both'].map((id) => ({
      owner: account,
      peer: 'romeo@localhost',
      at: world.now + 1,
      xml: xmlOf(id),
    }));
    await send(await logIn('juliet'), '</stream:stream>');
    await world.pass(1_000);
    const [, both] = (await store.perform({ op: 'archive.append', entries })) as { id: number }[];
    const [kernel, at] = [kernelIn(world.core)!, world.now];
    const messages = [marked(kernel, xmlOf('both'), account, both!.id), xmlOf('saved')].map((xml) => ({
      xml,
      to: juliet,
      at,
    }));
    const former = { resources: [], messages, backlog: [{ xml: xmlOf('queued'), to: juliet }, { xml: xmlOf('copy') }] };
    const notes = {
      [HANDOFF_KEY]: { version: 1, shards: 1, at, account: former },
      '1 1': { type: 'unreceived', since: at - 999, after: 0 },
    };
    for (const [key, content] of Object.entries(notes))
      await store.perform({ op: 'note.write', shard: 0, owner: account, key, text: JSON.stringify(content) } as never);
    await start(2);
    expect(await heard(await logIn('juliet'))).toEqual(['both', 'saved', 'queued', 'noted']);
  });

  test.each([undefined, /archive.read/])('outlast another number of workers, where %s fails', async (operations) => {
    await stopWithTwoWorkers();
    failing = operations;
    await start(2, undefined, true);
    failing = undefined;
    const reports = world.effects.flatMap((effect) => (effect.type === 'report' ? String(effect.error) : []));
    expect(reports.filter((text) => text.includes('next home'))).toEqual([expect.stringMatching(/number of workers/)]);
    if (operations !== undefined) await retry();
    expect(world.core.census().resources).toBe(0);
    expect((await heard(await logIn('juliet'))).toSorted()).toEqual(['archived', 'hinted']);
    await world.pass(500);
    await start(3);
    expect(await heard(await logIn('juliet'))).toEqual([]);
  });

  test('are stored by a stop that comes during the pause', async () => {
    failing = /./;
    await start(2);
    failing = undefined;
    await order('server.stopping');
    const page = await store.perform({ op: 'offline.read', account: 'juliet@localhost' as never, maxBytes: 10_000 });
    expect(page.messages).toHaveLength(1);
  });
});

test('the pause doubles from a second to a minute', async () => {
  failing = /./;
  await start(2);
  const seconds: number[] = [];
  for (let attempt = 0; attempt < 8; attempt += 1) {
    seconds.push((world.timers.get('recovery') ?? 0) / 1_000);
    await retry();
  }
  expect(seconds).toEqual([1, 2, 4, 8, 16, 32, 60, 60]);
});

test('a message that is set aside after a restart has the time of its arrival', async () => {
  const enable = '<enable xmlns="urn:xmpp:sm:3" resume="true"/>';
  const phone = await logIn('juliet', enable);
  const id = /<enabled[^>]* id="([^"]*)"/.exec(written().join(''))?.[1];
  phone.drop();
  const arrivedAt = world.now;
  await logIn('romeo', chat('early'));
  await order('server.stopping');
  await order('server.stopped');
  await start(2);
  const resume = `<resume xmlns="urn:xmpp:sm:3" previd="${id}" h="0"/>`;
  await send(await send(await world.logIn('juliet'), resume), '<a xmlns="urn:xmpp:sm:3" h="1"/>');
  const page = await store.perform({ op: 'offline.read', account: 'juliet@localhost' as never, after: 0, maxBytes: 1 });
  expect(page.messages.map(({ at }) => at)).toEqual([arrivedAt]);
});

test("a login that fails after a restart doesn't store a message twice that a detached desk still has", async () => {
  const enable = '<enable xmlns="urn:xmpp:sm:3" resume="true"/>';
  const desk = await send(await world.connect('juliet', 'desk'), enable);
  const bind = '<bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"><resource>script</resource></bind>';
  const script = await send(await world.logIn('juliet'), `<iq type="set" id="bind">${bind}</iq>`);
  await send(script, '<iq type="get" id="ping"><ping xmlns="urn:xmpp:ping"/></iq>');
  await logIn('romeo', chat('early'));
  await send(script, enable);
  expect(written().filter((xml) => xml.includes('<body>early</body>'))).toHaveLength(2);
  for (const client of [desk, script]) client.drop();
  await order('server.stopping');
  await order('server.stopped');
  await start(2);
  for (const name of ['script', 'desk']) await send(await world.connect('juliet', name), '</stream:stream>');
  const page = await store.perform({ op: 'offline.read', account, after: 0, maxBytes: 100_000 });
  expect(page.messages).toHaveLength(1);
});

test.each([
  { state: 'undecided', hasDesk: false },
  { state: 'held', hasDesk: true },
])('a subscriber in the room reads a line that is $state across a restart and her opt-out', async ({ hasDesk }) => {
  const inRoom = (xml: string) => xml.replace(room, 'tomb@rooms.localhost');
  const romeo = await logIn('romeo', enter('Romeo') + inRoom(configure({ persistentroom: 1 })));
  await send(await logIn('juliet', inRoom(subscribe('Juliet'))), '</stream:stream>');
  if (hasDesk) await send(await world.connect('juliet', 'desk'), '');
  for (const timer of [...world.timers.keys()]) if (/Wait/.test(timer)) world.fire(timer);
  // These are more than a page, so later stanzas wait until the first are acknowledged.
  await send(romeo, ['a', 'b', 'c'].map((id) => chat(id, `<subject>${'x'.repeat(200_000)}</subject>`)).join(''));
  const phone = await logIn('juliet', `<enable xmlns="urn:xmpp:sm:3" resume="true"/><presence/>${enter('Juliet')}`);
  const id = /<enabled[^>]* id="([^"]*)"/.exec(written().join(''))?.[1];
  await send(romeo, inRoom(groupchat('<body>line</body>', 'line')));
  phone.drop();
  await order('server.stopping');
  await order('server.stopped');
  await start(2);
  const resumed = await send(await world.logIn('juliet'), `<resume xmlns="urn:xmpp:sm:3" previd="${id}" h="0"/>`);
  expect(written().filter((xml) => xml.includes('<body>line</body>'))).toEqual([]);
  await send(resumed, '<presence><priority>-1</priority></presence>');
  const count = () => written().filter((xml) => /^<(message|presence|iq)/.test(xml)).length;
  for (let page = 0; page < 2; page += 1) await send(resumed, `<a xmlns="urn:xmpp:sm:3" h="${count()}"/>`);
  expect(await heard(resumed)).toContain('line');
});

test("an event of a former room stays apart from its successor's after another number of workers", async () => {
  const inRoom = (xml: string) => xml.replace(room, 'tomb@rooms.localhost');
  const create = enter('Romeo') + inRoom(configure({ persistentroom: 1 }));
  const romeo = await logIn('romeo', create);
  const enable = '<enable xmlns="urn:xmpp:sm:3" resume="true"/>';
  (await logIn('juliet', `${enable}<presence/>${inRoom(subscribe('Juliet'))}`)).drop();
  await send(romeo, inRoom(groupchat('<body>line</body>', 'line')));
  const destroy = '<query xmlns="http://jabber.org/protocol/muc#owner"><destroy/></query>';
  await send(romeo, `<iq type="set" id="end" to="tomb@rooms.localhost">${destroy}</iq>`);
  await send(romeo, create);
  await stopWithTwoWorkers();
  const texts = requests.flatMap((request) => (request as { texts?: object[] }).texts ?? []);
  expect(texts.filter((text) => JSON.stringify(text).includes('<body>line</body>'))).toMatchObject([
    { hasEnded: true },
  ]);
  await start(2, undefined, true);
  await logIn('juliet');
  expect(written().filter((xml) => xml.includes('<body>line</body>'))).toHaveLength(1);
});

test('an attempt that fails at a roster has sent no goodbye that the next would repeat', async () => {
  await logIn('juliet', '<presence to="romeo@localhost"/><presence/>');
  failing = /./;
  await start(2);
  failing = undefined;
  await logIn('romeo');
  failing = /roster.read/;
  await retry();
  failing = undefined;
  await retry();
  expect(goodbyes()).toHaveLength(1);
});

describe('goodbyes', () => {
  const directed = '<presence to="romeo@localhost"/>';
  beforeEach(async () => {
    await logIn('juliet', directed + enter('j'));
    failing = /./;
    await start(2);
    failing = undefined;
    await logIn('romeo');
  });

  test('are sent late', async () => {
    await retry();
    expect(goodbyes()).toEqual([expect.stringContaining('from="juliet@localhost/phone"')]);
  });

  test('are not sent for a full JID that is back', async () => {
    await logIn('juliet', directed + enter('other'));
    await retry();
    expect(goodbyes()).toEqual([]);
  });
});

test('an error has carbons after a restart, if its message had any', async () => {
  const enable = '<enable xmlns="urn:xmpp:sm:3" resume="true"/>';
  const laptop = await world.connect('juliet', 'laptop');
  await send(laptop, `${enable}<iq type="set" id="c"><enable xmlns="urn:xmpp:carbons:2"/></iq>`);
  const previd = /<enabled [^>]*id="([^"]*)"/.exec(written().join(''))?.[1] ?? '';
  await logIn('juliet', `${enable}<message id="m" to="romeo@localhost" type="chat"><body>m</body></message>`);
  await order('server.stopping');
  await order('server.stopped');
  await start(2);
  const errorOf = (id: string) =>
    `<message id="${id}" to="juliet@localhost/phone" type="error"><error type="cancel"/></message>`;
  await logIn('romeo', errorOf('other') + errorOf('m'));
  await send(await world.logIn('juliet'), `<resume xmlns="urn:xmpp:sm:3" h="0" previd="${previd}"/>`);
  const carbons = written().flatMap((xml) => /<(sent|received) .*? id="(\w+)"/.exec(xml)?.slice(1).join(' ') ?? []);
  expect(carbons).toEqual(['sent m', 'received m']);
});
