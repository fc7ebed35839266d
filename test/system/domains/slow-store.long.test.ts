/** A domain whose store is slow holds up no sibling, and costs no message. @module */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import type { JsonObject } from '../../../src/config/config-source.ts';
import { markBuiltIn } from '../../../src/core/store/contract.ts';
import type { OpenedStore } from '../../../src/server/data/store.ts';
import { startDomains } from '../../../src/server/processes/domains.ts';
import { startServer } from '../../../src/server/start.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { until } from '../../src/cluster/workers/serving.ts';
import { KeptLog } from '../../src/runtime/running.ts';
import { Connection } from '../../support/world/connection.ts';
import { configIn } from '../operators/pair.ts';
import { chat, club, main, next, ping } from './hosted.ts';

const [juliet, ann] = [`juliet@${main}`, `ann@${club}`];
const timeout = 40_000;

/** A store that outlives its server, and whose requests a test can hold up. */
class Disk {
  readonly #kept = memoryStore();
  #store = this.#kept;
  #gate: PromiseWithResolvers<void> | undefined;

  open(): OpenedStore {
    this.#store = this.#kept;
    const perform = (async (request) => {
      await this.#gate?.promise;
      return this.#store.perform(request);
    }) as OpenedStore['perform'];
    return markBuiltIn({ perform, domains: async () => [], close: async () => {} });
  }

  stall(): void {
    this.#gate = Promise.withResolvers();
  }

  resume(): void {
    this.#gate?.resolve();
  }

  /** Nothing more of this server is kept, as if it had died. */
  cut(): void {
    this.#store = memoryStore();
    this.resume();
  }
}

function siteWith(s2s: JsonObject) {
  const own = { openRegistration: true, auth: { iterations: 4096 }, inspector: { port: false } };
  const limits = { closeTimeoutMs: 20, stanzasPerSecond: 100_000 };
  const top = { domain: main, health: { port: false }, s2s: { enabled: false, ...s2s }, limits };
  const config = configIn({ ...own, ...top, offline: { limit: 10_000 }, domains: { [club]: own } });
  const disks = { [main]: new Disk(), [club]: new Disk() };
  async function start(onStore = (_domain: string, store: OpenedStore) => store) {
    const server = await startDomains(config, (each, siblings) => {
      const store = onStore(each.domain, disks[each.domain as typeof main].open());
      return startServer(each, { log: new KeptLog(), siblings, store: Promise.resolve(store) });
    });
    onTestFinished(() => server.stop());
    async function logIn(account: string): Promise<Connection> {
      const [name = '', domain] = account.split('@');
      const connect = () => Connection.open(server.addresses.c2s, 'plain', domain);
      const [stranger, client] = [await connect(), await connect()];
      await stranger.register(name, 'secret');
      stranger.drop();
      await client.logIn(name, 'secret', 'here');
      await ping(client);
      return client;
    }
    return { server, logIn };
  }
  return { disks, start };
}

const idsOf = (count: number): readonly string[] => Array.from({ length: count }, (_, number) => `m${number}-`);

it('keeps more for a stalled sibling than s2s.queueLimit, and delivers it in order', { timeout }, async () => {
  const { disks, start } = siteWith({ queueLimit: 5, linkLimit: 1 });
  const { logIn } = await start();
  const [writer, reader, ids] = [await logIn(juliet), await logIn(ann), idsOf(300)];
  disks[club].stall();
  writer.send(ids.map((id) => chat(ann, id)).join(''));
  writer.send(chat(`${juliet}/here`, 'local'));
  expect(await until(writer, 'local')).toHaveLength(1);
  disks[club].resume();
  expect((await until(reader, 'm299-')).map(({ attrs }) => attrs['id'])).toEqual(ids);
  expect((await ping(writer, `rooms.${club}`)).map(({ attrs }) => attrs['type'])).toEqual(['result']);
});

it('bounds what waits for a stalled sibling: each message arrives once, or is returned', { timeout }, async () => {
  const { disks, start } = siteWith({ unacknowledgedLimit: 100_000 });
  const { logIn } = await start();
  const [writer, reader, ids] = [await logIn(juliet), await logIn(ann), idsOf(100)];
  await ping(writer, club);
  disks[club].stall();
  const read = [];
  for (const id of ids) read.push(...(await ping(writer.send(chat(ann, id, 'x'.repeat(10_000))))));
  if (!read.some(({ attrs }) => attrs['type'] === 'error')) read.push(await next(writer, 'type="error"'));
  disks[club].resume();
  writer.send(chat(ann, 'last'));
  const heard = (await until(reader, '"last"')).map(({ attrs }) => attrs['id']);
  const returned = [...read, ...(await ping(writer, club))].map(({ attrs }) => attrs['id']);
  expect(ids.filter((id) => !heard.includes(id) && !returned.includes(id))).toEqual([]);
  expect(heard).toEqual([...new Set(heard)]);
});

it('waits for a sibling whose recovery takes longer than s2s.waitMs', { timeout }, async () => {
  const { disks, start } = siteWith({ waitMs: 1_000 });
  const before = await start();
  const writer = await before.logIn(juliet);
  (await before.logIn(ann)).drop();
  disks[club].stall();
  await ping(writer.send(chat(ann, 'patient')));
  for (const disk of Object.values(disks)) disk.cut();
  await before.server.stop();

  const slowly = (store: OpenedStore): OpenedStore['perform'] =>
    (async (request: { op: string }) => {
      if (request.op === 'note.list') await sleep(1_500);
      return store.perform(request as never);
    }) as OpenedStore['perform'];
  const { logIn } = await start((domain, store) =>
    domain === club ? markBuiltIn({ ...store, perform: slowly(store) }) : store,
  );
  expect(await (await logIn(ann)).send('<presence/>').hears('patient</body>', 0)).toContain(`${juliet}/here`);
});
