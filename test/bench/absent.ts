/** What a group of absent members costs others: the round trip of another user's chat messages while the group talks,
 *  without push and with it. Each member has a device to wake. Linux only.
 *  `npm run bench -- --only absent [--members N] [--seconds S]` @module */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { BareJid } from '../../machines/vocabulary.ts';
import { writeRoom } from '../../properties/random/world/contents.ts';
import { NS } from '../../src/core/xml/namespaces.ts';
import { deriveCredentials } from '../../src/runtime/sasl/credentials.ts';
import { sqliteStore } from '../../src/stores/sqlite/sqlite.ts';
import { spawnServer } from '../src/cli/server-process.ts';
import { bound } from '../system/hostile/dialogue.ts';
import { connectSecurely } from '../system/hostile/raw-client.ts';
import type { StreamClient } from '../system/hostile/raw-client.ts';
import { show, table } from './report.ts';

const { values } = parseArgs({
  options: { members: { type: 'string', default: '2000' }, seconds: { type: 'string', default: '10' } },
});
const ROOM = 'all@rooms.localhost';
const jidOf = (name: string): BareJid => `${name}@localhost` as BareJid;
const members = Array.from({ length: Number(values.members) }, (_, number) => jidOf(`member${number}`));

async function fill(directory: string): Promise<void> {
  const [store, credentials] = await Promise.all([sqliteStore({ directory }), deriveCredentials('secret')]);
  const accounts = [...members, ...['speaker', 'witness', 'service'].map(jidOf)];
  await Promise.all(accounts.map((account) => store.perform({ op: 'account.create', account, credentials })));
  const register = (account: BareJid): Promise<unknown> => {
    const service = `<service jid="service@localhost/r" node="${account}" client="phone"/>`;
    const xml = `<services xmlns="${NS.push}">${service}</services>`;
    return store.perform({ op: 'document.write', account, space: NS.push, key: '', xml });
  };
  await Promise.all([...members.map(register), store.perform(writeRoom(ROOM, jidOf('speaker'), members))]);
  await store.close();
}

/** Answers as a push service. @returns the times of the notifications, as they come */
function servePush(client: StreamClient): number[] {
  const times: number[] = [];
  let rest = '';
  client.socket.removeAllListeners('data').on('data', (bytes: Buffer) => {
    const requests = (rest + bytes.toString()).split('</iq>');
    rest = requests.pop() ?? '';
    client.send(requests.map((xml) => `<iq type="result" to="localhost"${/ id="[^"]*"/.exec(xml)?.[0]}/>`).join(''));
    times.push(...requests.map(() => performance.now()));
  });
  return times;
}

/** Sends messages that come back to their sender, one at a time. @returns their round trips in ms, sorted */
async function talk(client: StreamClient, attributes: string, pauseMs: number, until: number): Promise<number[]> {
  const trips: number[] = [];
  for (let began = performance.now(); began < until; began = performance.now()) {
    await client.send(`<message ${attributes}><body>Hello</body></message>`).hears('Hello');
    trips.push(performance.now() - began);
    await sleep(pauseMs);
  }
  return trips.sort((a, b) => a - b);
}

async function measure(push: boolean): Promise<Record<string, number>> {
  const data = mkdtempSync(join(tmpdir(), 'waystate-bench-'));
  await fill(data);
  const ports = { c2s: false, c2sTls: 0, http: false, https: false };
  // The service is a client here, and answers faster than a client may.
  const settings = { data, push, ports, limits: { stanzasPerSecond: 10_000 }, inspector: { enabled: false } };
  writeFileSync(join(data, 'waystate.json'), JSON.stringify(settings));
  const server = spawnServer(['--config', join(data, 'waystate.json')]);
  try {
    const port = Number((await server.addresses)['c2sTls']?.split(':').at(-1));
    const logIn = async (name: string): Promise<StreamClient> => bound(await connectSecurely(port), name, 'r');
    const [speaker, witness, service] = await Promise.all([logIn('speaker'), logIn('witness'), logIn('service')]);
    const notified = servePush(service);
    await speaker.send(`<presence to="${ROOM}/speaker"><x xmlns="${NS.muc}"/></presence>`).hears('<subject');
    const busyMs = (): number => parseFloat(readFileSync(`/proc/${server.pid}/schedstat`, 'utf8')) / 1e6;
    const [began, busy] = [performance.now(), busyMs()];
    const until = began + 1_000 * Number(values.seconds);
    const [said, trips] = await Promise.all([
      talk(speaker, `to="${ROOM}" type="groupchat"`, 100, until),
      talk(witness, 'to="witness@localhost/r" type="chat"', 10, until),
    ]);
    for (const client of [speaker, witness, service]) client.destroy();
    if (push) {
      const last = show(((notified.at(-1) ?? NaN) - began) / 1_000);
      console.log(`${said.length} messages caused ${notified.length} notifications, the last after ${last} s\n`);
    }
    const at = (sorted: number[], share: number): number => sorted[Math.floor(share * (sorted.length - 1))] ?? NaN;
    return {
      "another user's message, median": at(trips, 0.5),
      'the same, 99th percentile': at(trips, 0.99),
      'the same, slowest': at(trips, 1),
      "the group's message, median": at(said, 0.5),
      'processor time of the event loop': busyMs() - busy,
    };
  } finally {
    await server.stop();
    rmSync(data, { recursive: true });
  }
}

const [off, on] = [await measure(false), await measure(true)];
const rows = Object.entries(off).map(([name, before]) => {
  const after = on[name] ?? NaN;
  return [name, show(before), show(after), show(after / before)];
});
console.log(table(['ms', 'without push', 'with push', 'ratio'], rows));
