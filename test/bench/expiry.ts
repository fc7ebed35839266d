/** How much the deletion of old stored messages slows other users' messages in SQLite: `node test/bench/expiry.ts`.
 *  @module */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createServer, deriveCredentials, sqliteStore, type BareJid } from '../../src/index.ts';

const [accounts, messagesOfEach] = [1_000, 100];
const data = mkdtempSync(join(tmpdir(), 'waystate-expiry-'));

async function fill(): Promise<void> {
  const store = await sqliteStore({ directory: data });
  const credentials = await deriveCredentials('secret');
  const xml = `<message><body>${'x'.repeat(200)}</body></message>`;
  for (let number = 0; number < accounts; number += 1) {
    const account = `user${number}@localhost` as BareJid;
    await store.perform({ op: 'account.create', account, credentials });
    const append = () => store.perform({ op: 'offline.append', account, at: 1, xml, limit: messagesOfEach });
    await Promise.all(Array.from({ length: messagesOfEach }, append));
  }
  await store.close();
}

/** Sends messages, each of which waits for its commit: until all old ones are gone, or 2,000 without the key. */
async function measure(days: number | false) {
  const ports = { c2s: 0, c2sTls: false, http: false, https: false } as const;
  let deleted = 0;
  const info = ({ reason, count }: Record<string, unknown>) =>
    void (reason === 'offline-expired' && (deleted += Number(count)));
  const log = { debug() {}, info, warn: console.warn, error: console.error };
  const server = await createServer({ data, ports, log, offline: { days, limit: 1_000_000 } });
  await server.accounts.create('juliet');
  const [begun, waits] = [performance.now(), [] as number[]];
  while (days === false ? waits.length < 2_000 : deleted < accounts * messagesOfEach) {
    const sent = performance.now();
    await server.sendMessage({ to: 'juliet', body: 'Lady!' });
    waits.push(performance.now() - sent);
    await sleep(5);
  }
  const seconds = (performance.now() - begun) / 1_000;
  await server.stop();
  waits.sort((a, b) => a - b);
  const [medianMs = 0, p99Ms = 0] = [0.5, 0.99].map((share) => waits[Math.floor(share * waits.length)]);
  return { deleted, seconds, medianMs, p99Ms };
}

try {
  await fill();
  const [without, during] = [await measure(false), await measure(7)];
  const ratio = { medianMs: during.medianMs / without.medianMs, p99Ms: during.p99Ms / without.p99Ms };
  console.table({ without, during, ratio });
} finally {
  rmSync(data, { recursive: true });
}
