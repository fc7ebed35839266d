/** The two guarantees for clients that read slowly, stop reading or fall silent, on `waystate serve` as it comes: over
 *  TLS and WebSocket, in one process and with two workers, judged by what clients read. Spec: RFC 6120 §4.4, §4.6,
 *  RFC 6121 §8.5, XEP-0198 §4, DESIGN D5, D7. @module */
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { password, startServer } from '../clients/server.ts';
import type { TestServer } from '../clients/server.ts';
import { isWhole } from '../../support/effort.ts';
import { answersTo, bind, closingTag, opened, plain } from '../hostile/dialogue.ts';
import { connectSecurely, connectWebSocket, FrameClient } from '../hostile/raw-client.ts';
import type { RawClient, StreamClient } from '../hostile/raw-client.ts';

type Way = 'tls' | 'wss';
const ways = [{ way: 'tls' }, { way: 'wss' }] as const;
const patience = { timeout: 180_000 };
/** With 4 kB each, more than the kernel's buffers hold. */
const backlog = 1_300;
const enable = `<enable xmlns='${NS.streamManagement}'/>`;

const flowOf = (client: RawClient) =>
  client instanceof FrameClient ? client.webSocket : (client as StreamClient).socket;
const closeOf = (client: RawClient) => (client instanceof FrameClient ? `<close xmlns='${NS.framing}'/>` : closingTag);
const socketOf = (client: RawClient): Socket =>
  client instanceof FrameClient ? Reflect.get(client.webSocket, '_socket') : (client as StreamClient).socket;
const upTo = (count: number) => Array.from({ length: count }, (_, n) => n);

/** The numbers of the whole messages that a client has read, errors or others. */
function idsIn({ heard }: RawClient, areErrors = false): number[] {
  const tags = [...heard.slice(0, heard.lastIndexOf('</message>')).matchAll(/<message [^>]*\bid="m(\d+)"[^>]*>/g)];
  return tags.filter(([tag]) => tag.includes('type="error"') === areErrors).map(([, id]) => Number(id));
}

/** Reads at 250 kB/s until the connection ends. */
async function readSlowly(client: RawClient, meanwhile = () => {}): Promise<void> {
  const [began, before] = [performance.now(), client.heard.length];
  while (!client.hasEnded) {
    flowOf(client).resume();
    await client.news();
    const aheadMs = (client.heard.length - before) / 250 - (performance.now() - began);
    if (aheadMs < 100) continue;
    flowOf(client).pause();
    meanwhile();
    await sleep(aheadMs);
  }
}

type Couple = Awaited<ReturnType<Site['couple']>>;

/** A server, and an account of its own for each case. */
class Site {
  #server: TestServer | undefined;
  #names = 0;
  /** Settles when the last test that has begun has written its backlog. */
  #filled: Promise<void> = Promise.resolve();
  /** To save time, `.ci/run` tries WebSockets here with one process only. */
  readonly #hasWebSockets: boolean;

  constructor(settings: object) {
    this.#hasWebSockets = isWhole || !('workers' in settings);
    const accounts = upTo(30).flatMap((n) => [`user${n}`, `user${n}-sender`]);
    const place = { domain: 'localhost', host: '127.0.0.1', port: 0, settings };
    beforeAll(async () => void (this.#server = await startServer(accounts, place)), patience.timeout);
    afterAll(async () => expect(await this.server.stop()).toEqual({ code: 0, complaints: [] }), patience.timeout);
  }

  get server(): TestServer {
    return this.#server ?? expect.fail('the server has not started');
  }

  async logIn(way: Way, name: string, resource?: string): Promise<RawClient> {
    const url = this.server.services[way].replace('localhost', '127.0.0.1');
    const client = await (way === 'tls' ? connectSecurely(Number(new URL(url).port)) : connectWebSocket(url));
    await (await opened(client)).send(plain(name, password)).hears('<success');
    await (await opened(client)).send(bind(resource)).hears('</iq>');
    return client;
  }

  /** An account that nobody has used, and somebody who writes to it. */
  async couple(way: Way) {
    const name = `user${this.#names++}`;
    const sender = await this.logIn('tls', `${name}-sender`);
    let sent = 0;
    const write = async (count: number, resource = '', length = 4_000) => {
      const to = `${name}@localhost${resource}`;
      const body = `<body>${'x'.repeat(length)}</body>`;
      const messages = upTo(count).map(() => `<message to='${to}' type='chat' id='m${sent++}'>${body}</message>`);
      await answersTo(sender, messages.join(''));
    };
    const logIn = (resource: string) => this.logIn(way, name, resource);
    /** A phone that is available, is in a room, and stops reading. */
    const frozenPhone = async (isAcknowledging = false) => {
      const phone = await logIn('phone');
      if (isAcknowledging) await phone.send(enable).hears('<enabled');
      await phone.send('<presence/>').hears('<presence');
      phone.send(`<presence to='${name}@rooms.localhost/me'><x xmlns='${NS.muc}'/></presence>`);
      await phone.hears('<subject');
      flowOf(phone).pause();
      return phone;
    };
    /** Waits until each message from `first` on was read by one of these clients, or bounced. */
    const expectFates = async (clients: readonly RawClient[], first = 0) => {
      const missing = () => {
        const settled = new Set([...clients.flatMap((client) => idsIn(client)), ...idsIn(sender, true)]);
        return upTo(sent).filter((id) => id >= first && !settled.has(id));
      };
      await vi.waitFor(() => expect(missing()).toEqual([]), { timeout: 90_000, interval: 1_000 });
      for (const client of [sender, ...clients]) client.destroy();
    };
    const available = async (resource: string) => (await logIn(resource)).send('<presence/>');
    return { name, sender, write, logIn, available, frozenPhone, expectFates };
  }

  /** A test for each row. The tests of a site run side by side, since they mostly wait. They write their backlogs one
   *  after the other, or on a busy machine a frozen phone would be given up as silent before its test goes on. */
  each<Row extends { way: Way }>(rows: readonly Row[], title: string, play: (row: Row & Couple) => Promise<void>) {
    for (const row of rows.filter(({ way }) => way === 'tls' || this.#hasWebSockets)) {
      let played: Promise<void>;
      beforeAll(() => {
        const filled = Promise.withResolvers<void>();
        played = this.#filled.then(async () => {
          const couple = await this.couple(row.way);
          await play({ ...row, ...couple, write: (...what) => couple.write(...what).then(filled.resolve) });
        });
        played.catch(filled.resolve);
        this.#filled = filled.promise;
      });
      test(`${title} ${JSON.stringify(row)}`, patience, () => played);
    }
  }
}

/** The client has its own unavailable presence and the room's, and then the error if any, then the closing tag. */
function expectGoodbyes(phone: RawClient, name: string, errors: readonly string[]): void {
  const presences = phone.heard.match(/<presence [^>]*type="unavailable"[^>]*>/g) ?? [];
  const senders = presences.map((tag) => /from="([^"]*)"/.exec(tag)?.[1]);
  expect(senders.sort()).toEqual([`${name}@localhost/phone`, `${name}@rooms.localhost/me`]);
  expect(phone.farewell()).toEqual({ errors, closed: true });
}

/** Each way in, with and without XEP-0198. */
const phones = ways.flatMap((row) => [false, true].map((acks) => ({ ...row, acks })));
const desktops = ways.flatMap((row) => [false, true].map((isAvailable) => ({ ...row, isAvailable })));
const endings = [[], ['conflict'], ['unsupported-stanza-type']].flatMap((errors) =>
  phones.map((row) => ({ ...row, errors })),
);

describe.each([1, 2])('with %i workers', (workers) => {
  const processes = workers > 1 ? { workers } : {};

  describe('and the default configuration', () => {
    const site = new Site(processes);

    site.each(ways, 'a log-in under the name of a frozen phone gets later messages', async (scene) => {
      const phone = await scene.frozenPhone();
      await scene.write(backlog, '/phone');
      const again = await scene.available('phone');
      await again.hears('<presence');
      phone.destroy();
      await sleep(500);
      await scene.write(1, '/phone');
      await scene.expectFates([again], backlog);
    });

    site.each(desktops, 'a desktop gets what a phone did not', async (scene) => {
      const phone = await scene.frozenPhone();
      await scene.write(backlog);
      const desktop = await scene.logIn('desktop');
      if (scene.isAvailable) await desktop.send('<presence/>').hears('<presence');
      // Without a closing tag: the line is dead, but what the kernel has can still be read.
      socketOf(phone).end();
      await sleep(1_000);
      flowOf(phone).resume();
      await phone.ended;
      await scene.expectFates([phone, desktop]);
    });

    site.each(endings, 'a slow phone reads its goodbyes', async ({ errors, ...scene }) => {
      const phone = await scene.frozenPhone(scene.acks);
      await scene.write(backlog);
      const others = errors[0] === 'conflict' ? [await scene.logIn('phone')] : [];
      if (others.length === 0) phone.send(errors.length === 0 ? closeOf(phone) : "<nonsense xmlns='urn:example'/>");
      // Input for a closed socket resets the connection, and what the kernel has for the peer is lost.
      await readSlowly(phone, () => void (errors.length > 0 && phone.send('<presence/>')));
      expectGoodbyes(phone, scene.name, errors);
      await scene.expectFates([phone, ...others, await scene.available('desktop')]);
    });

    site.each(ways, 'a phone that closes and reads no more is let go; no message is lost or doubled', async (scene) => {
      const phone = await scene.frozenPhone();
      await scene.write(backlog);
      phone.send(closeOf(phone));
      // A third of `limits.lingerMs`, and some more: a frozen client can't see that its socket is closed.
      await sleep(30_000);
      flowOf(phone).resume();
      await phone.ended;
      expect(phone.heard).not.toContain('type="unavailable"');
      const desktop = await scene.available('desktop');
      await scene.expectFates([phone, desktop]);
      const last = Math.max(...idsIn(phone));
      expect(idsIn(desktop).filter((id) => id <= last)).toEqual([]);
    });

    site.each(ways, 'each message over the offline limit is delivered or bounced', async (scene) => {
      await scene.write(1_200, '', 10);
      await scene.expectFates([await scene.available('phone')]);
    });

    site.each(ways, 'a phone that never acknowledges is dismissed, and no message is lost', async (scene) => {
      const phone = await scene.frozenPhone(true);
      flowOf(phone).resume();
      await scene.write(1_200, '', 16_000);
      await phone.ended;
      expectGoodbyes(phone, scene.name, ['resource-constraint']);
      await scene.expectFates([await scene.available('desktop')]);
    });

    test('at SIGTERM slow phones read their goodbyes, and no message is lost', patience, async () => {
      const scenes = await Promise.all(
        phones.map(async ({ way, acks }) => {
          const couple = await site.couple(way);
          const phone = await couple.frozenPhone(acks);
          await couple.write(backlog);
          return { ...couple, phone };
        }),
      );
      const readers = scenes.map(({ phone }) => readSlowly(phone, () => phone.send('<presence/>')));
      await Promise.all([site.server.restart(), ...readers]);
      for (const { name, phone, available, expectFates } of scenes) {
        expectGoodbyes(phone, name, ['system-shutdown']);
        await expectFates([phone, await available('desktop')]);
      }
    });
  });

  describe('and five seconds for a sign of life', () => {
    const site = new Site({ ...processes, limits: { silenceMs: 3_000, answerMs: 2_000 } });
    // Several of each, so that the socket of some is in another worker than their account.
    const silent = upTo(3).flatMap((round) => phones.map((row) => ({ ...row, round })));

    site.each(silent, 'a silent phone is given up', async (scene) => {
      const phone = await scene.frozenPhone(scene.acks);
      await scene.write(1);
      scene.sender.destroy();
      // A WebSocket that is read answers pings by itself, so it stays frozen for longer than the limits.
      if (phone instanceof FrameClient) await sleep(10_000);
      flowOf(phone).resume();
      await phone.ended;
      // Without acknowledgements, its answer to the closing tag would spare it a repetition.
      const farewell = scene.acks ? { errors: [], closed: false } : { errors: ['connection-timeout'], closed: true };
      expect(phone.farewell()).toEqual(farewell);
    });
  });
});
