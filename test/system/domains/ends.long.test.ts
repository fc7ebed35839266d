/** Both guarantees between domains when the server stops or is killed, and a start that fails. @module */
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import type { Element } from 'ltx';
import { describe, expect, it, onTestFinished } from 'vitest';
import { nameAt, patience, until } from '../../src/cluster/workers/serving.ts';
import { isWhole, sampleOf } from '../../support/effort.ts';
import type { Connection } from '../../support/world/connection.ts';
import { chat, club, enter, Hosted, main, next, ping, request, type Settings } from './hosted.ts';

/** With two workers these are not at the home of the links, so each stanza crosses between processes too. */
const juliet = `${nameAt(1, 'juliet', main)}@${main}`;
const ann = `${nameAt(1, 'ann', club)}@${club}`;
const roomAt = (domain: string): string => `${nameAt(1, 'hall', `rooms.${domain}`)}@rooms.${domain}`;

async function hosted(settings: Settings): Promise<Hosted> {
  const server = new Hosted();
  onTestFinished(() => server.remove());
  await server.start(settings);
  await server.register(juliet, ann);
  return server;
}

/** All that a client reads up to the end of its stream, which it then closes. */
async function rest(client: Connection): Promise<readonly Element[]> {
  const read: Element[] = [];
  for (let item = await client.next(); item !== 'closed'; item = await client.next()) read.push(item);
  client.send('</stream:stream>');
  return read;
}

/** The `id` of each message in an archive, in its order. */
async function archived(client: Connection, owner = ''): Promise<readonly string[]> {
  const ids: string[] = [];
  for (let after = ''; ;) {
    const page = `<set xmlns="http://jabber.org/protocol/rsm"><max>250</max>${after}</set>`;
    const read = await request(client, 'set', `<query xmlns="urn:xmpp:mam:2">${page}</query>`, owner);
    const messages = read.flatMap((each) => each.getChild('result')?.getChild('forwarded')?.getChild('message') ?? []);
    ids.push(...messages.map(({ attrs }) => attrs['id'] ?? ''));
    const fin = read.at(-1)?.getChild('fin');
    if (fin === undefined) throw new Error(`no page: ${String(read.at(-1))}`);
    if (fin.attrs['complete'] === 'true') return ids;
    after = `<after>${fin.getChild('set')?.getChildText('last')}</after>`;
  }
}

const hosts = isWhole ? [1, 2] : [1];

describe.for([1, 2])('a stop, with workers: %i', { timeout: 120_000 }, (workers) => {
  const visits = sampleOf([
    [juliet, club, false],
    [ann, main, false],
    [ann, main, true],
  ] as const);
  it.for(visits)(
    'gives %s the goodbye of a room of %s; sessions saved: %s',
    async ([account, domain, acrossRestarts]) => {
      const server = await hosted({ workers, s2s: { enabled: false, idleMs: 1_000 }, resumption: { acrossRestarts } });
      const [client, occupant] = [await server.logIn(account), `${roomAt(domain)}/nick`];
      await enter(client, occupant);
      // The link is closed by now, and the room's domain has no client that would keep it from stopping.
      await new Promise((resolve) => setTimeout(resolve, 2_200));
      const [read, code] = await Promise.all([rest(client), server.process.stop()]);
      const goodbyes = read.filter(({ attrs }) => attrs['from'] === occupant && attrs['type'] === 'unavailable');
      expect(goodbyes).toHaveLength(1);
      // The substitute of the client's own server has the status 333.
      expect(String(goodbyes[0])).toMatch(/code="110"/);
      // A worker that saves its sessions waits for any room only for a moment.
      if (workers === 1 || !acrossRestarts) expect(String(goodbyes[0])).not.toMatch(/code="333"/);
      expect([code, server.complaints]).toEqual([0, []]);
    },
  );

  it.for(isWhole ? [false, true] : [false])(
    "lets the lines on their way to a sibling's room arrive; sessions saved: %s",
    async (acrossRestarts) => {
      const settings = { workers, resumption: { acrossRestarts } };
      const server = await hosted(settings);
      const [writer, reader, room] = [await server.logIn(juliet), await server.logIn(ann), roomAt(club)];
      await enter(reader, `${room}/ann`);
      await enter(writer, `${room}/juliet`);
      await writer.ask('<enable xmlns="urn:xmpp:sm:3"/>');
      const lines = Array.from({ length: 800 }, (_, number) =>
        chat(room, `m${number}`).replace('"chat"', '"groupchat"'),
      );
      writer.send(`${lines.slice(0, 100).join('')}<r xmlns="urn:xmpp:sm:3"/>`);
      writer.send(lines.slice(100).join(''));
      await next(writer, '<a ');
      const [returned, read] = await Promise.all([rest(writer), rest(reader), server.process.stop()]);
      expect(returned.filter((each) => each.attrs['type'] === 'error')).toHaveLength(0);
      // A worker's clients leave at once, while the lines may still be at another.
      if (workers === 1) expect(read.filter(({ name }) => name === 'message').length).toBeGreaterThanOrEqual(100);
      expect(server.complaints).toEqual([]);
    },
  );
});

describe.for(hosts)('with workers: %i', { timeout: 120_000 }, (workers) => {
  it.for([
    ['kill', 'an account'],
    ['kill', 'a room'],
    ['stop', 'an account'],
  ] as const)('after a %s each acknowledged message for %s has one place in the archive', async ([end, kind]) => {
    const settings = { workers, offline: { limit: 10_000 } };
    const server = await hosted(settings);
    const [writer, room] = [await server.logIn(juliet), roomAt(club)];
    const textOf = (id: string): string =>
      kind === 'a room' ? chat(room, id).replace('"chat"', '"groupchat"') : chat(ann, id);
    if (kind === 'a room') {
      const owner = await server.logIn(ann);
      await enter(owner, `${room}/ann`);
      const field =
        '<field var="FORM_TYPE"><value>http://jabber.org/protocol/muc#roomconfig</value></field>'
        + '<field var="muc#roomconfig_persistentroom"><value>1</value></field>';
      const form = `<x xmlns="jabber:x:data" type="submit">${field}</x>`;
      const query = `<query xmlns="http://jabber.org/protocol/muc#owner">${form}</query>`;
      expect(String((await request(owner, 'set', query, room)).at(-1))).toContain('type="result"');
      await enter(writer, `${room}/juliet`);
    }
    await writer.ask('<enable xmlns="urn:xmpp:sm:3"/>');
    const ids = Array.from({ length: 600 }, (_, number) => `m${number}`);
    const [first, second] = [ids.slice(0, 500), ids.slice(500)];
    writer.send(`${first.map(textOf).join('')}<r xmlns="urn:xmpp:sm:3"/>`);
    let acknowledged = 0;
    while (acknowledged < first.length) acknowledged = Number((await next(writer, '<a ')).attrs['h']);
    writer.send(second.map(textOf).join(''));
    await (end === 'kill' ? server.kill() : Promise.all([rest(writer), server.process.stop()]));

    await server.start(settings);
    // Errors can follow her bind at once, so nothing that she reads may be skipped.
    const again = await server.connect(main);
    await again.logIn(juliet.split('@')[0] ?? '', 'secret', 'here');
    // This follows all that recovery has queued for the link.
    const answers = await ping(again, kind === 'a room' ? room : ann);
    const reader = await server.connect(club);
    await reader.logIn(ann.split('@')[0] ?? '', 'secret');
    // She sends no presence.
    if (kind === 'an account') await until(reader, '>m499<');
    const kept = (await archived(reader, kind === 'a room' ? room : '')).filter((id) => ids.includes(id));
    expect(kept).toEqual(ids.slice(0, kept.length));
    const missing = first.filter((id) => !kept.includes(id));
    // A room has forgotten its occupants, and returns what it has not taken before.
    if (kind === 'a room') await readErrors(again, answers, missing);
    else expect(missing).toEqual([]);
    expect(server.complaints).toEqual([]);
  });

  it('a start names the domain that fails, and leaves nothing behind', async () => {
    const taken = createServer().listen(0, '127.0.0.1');
    onTestFinished(() => void taken.close());
    await once(taken, 'listening');
    const server = new Hosted();
    onTestFinished(() => server.remove());
    const early = { tls: { keyFile: server.write('club.key', 'none'), certFile: server.write('club.pem', 'none') } };
    const late = { console: { enabled: true, port: (taken.address() as AddressInfo).port }, admins: [ann] };
    for (const own of [early, late]) {
      await expect(server.start({ workers, domains: { [club]: own } })).rejects.toThrow(`waystate: ${club}: `);
      expect(await server.process.ended).toBe(1);
    }
  });
});

it.runIf(isWhole)('a worker that dies is replaced for all domains', { timeout: 120_000 }, async () => {
  const server = await hosted({ workers: 2 });
  const { log } = server.process;
  const [writer, reader] = [await server.logIn(juliet), await server.logIn(ann)];
  writer.send(chat(ann, 'before'));
  await next(reader, 'before');
  process.kill(Number(log.find(({ worker, pid }) => Number(worker) === 0 && pid !== undefined)?.['pid']), 'SIGKILL');
  await expect.poll(() => log.some(({ msg }) => msg === 'a worker has been replaced'), patience).toBe(true);
  const again = await server.logIn(ann, 'again');
  (await server.logIn(juliet, 'again')).send(chat(`${ann}/again`, 'after'));
  await next(again, '>after<');
  expect(await archived(again)).toEqual(['before', 'after']);
});

/** Reads until each of these messages has come back. Errors that came before the bind follow from the store. */
async function readErrors(client: Connection, read: readonly Element[], ids: readonly string[]): Promise<void> {
  const returned = new Set(read.flatMap(({ attrs }) => (attrs['type'] === 'error' ? attrs['id'] : [])));
  while (ids.some((id) => !returned.has(id))) returned.add((await next(client, 'type="error"')).attrs['id']);
}

describe('failed logins', { timeout: 60_000 }, () => {
  it.for(hosts)('count once for an address, whichever domain it tries, with workers: %i', async (workers) => {
    const auth = { iterations: 4096, freeFailures: 2, maxDelayMs: 5_000 };
    const server = await hosted({ workers, auth, domains: { [club]: { auth } } });
    const guess = async (domain: string, name: string): Promise<void> =>
      expect((await server.connect(domain)).authenticate(name, 'wrong')).rejects.toThrow('no log-in');
    await guess(main, 'tybalt');
    const began = performance.now();
    await guess(club, 'paris');
    await guess(club, 'peter');
    // The second failure delays the third answer by a second. No load can shorten that.
    expect(performance.now() - began).toBeGreaterThan(990);
  });
});

it.for([
  [1, 2],
  [2, 1],
])('saved sessions lose no message when %i workers become %i', { timeout: 120_000 }, async ([before, after]) => {
  const settings = { archive: { accounts: false }, resumption: { acrossRestarts: true } };
  const server = await hosted({ ...settings, workers: before });
  const [phone, writer] = [await server.logIn(juliet), await server.logIn(ann)];
  await phone.ask('<enable xmlns="urn:xmpp:sm:3" resume="true"/>');
  writer.send(chat(`${juliet}/here`, 'first') + chat(`${juliet}/here`, 'second'));
  await next(phone, 'second');
  phone.drop();
  await Promise.all([rest(writer), server.process.stop()]);
  await server.start({ ...settings, workers: after });
  const desk = await server.logIn(juliet, 'desk');
  desk.send('<presence/>');
  const messages = (await until(desk, 'second')).filter(({ name }) => name === 'message');
  expect(messages.map(({ attrs }) => attrs['id'])).toEqual(['first', 'second']);
});
