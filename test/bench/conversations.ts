/** Whether a list of conversations depends on the size of the archives: `node test/bench/conversations.ts`, and with
 *  `--postgres` on a temporary database. SQL fills the archives, as an earlier release would have left them. @module */
import assert from 'node:assert';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { createServer } from '../../src/index.ts';
import { firstAt } from '../../src/stores/archive.ts';
import { openDatabase } from '../../src/stores/sqlite/sqlite-database.ts';
import { Cluster } from '../stores/postgres/cluster.ts';
import { show } from './report.ts';

const { values } = parseArgs({
  options: { messages: { type: 'string', default: '100000,1000000' }, postgres: { type: 'boolean' } },
});
const [users, peers, turns] = [1_000, 20, 41];
const data = mkdtempSync(join(tmpdir(), 'waystate-bench-'));
const cluster = values.postgres ? new Cluster(['fsync=off']) : undefined;

async function sql(script: string): Promise<void> {
  if (cluster !== undefined) return void (await cluster.sql(`SET search_path = waystate; ${script}`));
  using database = openDatabase({ directory: data });
  database.exec(`PRAGMA cache_size = -200000; BEGIN; ${script}; COMMIT`);
}

const series = (count: number): string =>
  `WITH RECURSIVE series (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM series WHERE n < ${count - 1})`;
const nameOf = (number: string): string => `'user' || (${number}) || '@localhost'`;
const addUsers = `
  ${series(users)} INSERT INTO account (id, jid, roster_version, offline_sequence)
  SELECT n + 1, ${nameOf('n + 1')}, 0, 0 FROM series;
  INSERT INTO owner (id, jid) SELECT id, jid FROM account; INSERT INTO peer (id, jid) SELECT id, jid FROM account`;

/** Users 1 and 2 get a third each. The first hundred, but for user 2, then mark each chat as read. */
function addMessages(count: number): string {
  const [base, others] = [firstAt(Date.now()), users - 2];
  const owner = `CASE WHEN n % 3 < 2 THEN n % 3 + 1 ELSE n / 3 / ${peers} % ${others} + 3 END`;
  const peer = `${users} - n / 3 % ${peers}`;
  return `
    ${series(count)} INSERT INTO archive (id, owner, peer, xml)
    SELECT ${base} + n, ${owner}, ${peer}, '<message type="chat" from="' || ${nameOf(peer)}
      || '" id="' || (${base} + n) || '"><body>${'word '.repeat(20)}</body></message>' FROM series;
    INSERT INTO archive (id, owner, peer, xml)
    SELECT ${base + count} + row_number() OVER (), owner, peer, '<message from="' || ${nameOf('owner')}
      || '"><displayed xmlns="urn:xmpp:chat-markers:0" id="' || max(id) || '"/></message>'
    FROM archive WHERE owner <> 2 AND owner <= 100 GROUP BY peer, owner;
    DELETE FROM conversation; DELETE FROM conversation_list`;
}

const ports = { c2s: false, c2sTls: false, http: false, https: false } as const;
const start = () => createServer({ data, ports, logLevel: 'error', ...(cluster && { store: cluster.url() }) });
const kinds = { 'an ordinary user': 3, 'a third of all messages': 1, 'a third of all, none read': 2 };

/** @returns milliseconds, by what was measured */
async function measure(): Promise<ReadonlyMap<string, number>> {
  const server = await start();
  const times = new Map<string, number>();
  async function list(user: number): Promise<number> {
    const began = performance.now();
    const { items } = await server.admin.conversations.list({ account: `user${user}` });
    assert(items.length === peers && (items.at(-1)?.unread !== 0) === (user === 2));
    return performance.now() - began;
  }
  for (let user = 4; user <= 100; user += 1) await list(user);
  for (const [kind, user] of Object.entries(kinds)) {
    times.set(`${kind}: first list`, await list(user));
    const later = [];
    for (let turn = 0; turn < turns; turn += 1) {
      await server.admin.messages.send({ from: `user${users}`, to: `user${user}`, body: 'news' });
      later.push(await list(user));
    }
    times.set(`${kind}: after a new message`, later.sort((a, b) => a - b)[turns >> 1] ?? NaN);
  }
  await server.stop();
  return times;
}

try {
  await cluster?.create();
  await (await start()).stop();
  await sql(addUsers);
  const [sizes, results] = [values.messages.split(',').map(Number), [] as ReadonlyMap<string, number>[]];
  for (const [index, size] of sizes.entries()) {
    await sql(addMessages(size - (sizes[index - 1] ?? 0)));
    results.push(await measure());
  }
  console.log(`Milliseconds for ${peers} conversations at ${sizes.join(' and ')} messages, and the ratio`);
  for (const [name, first] of results[0] ?? []) {
    const times = results.map((each) => each.get(name) ?? NaN);
    console.log(name.padEnd(50), ...[...times, (times.at(-1) ?? NaN) / first].map((each) => show(each).padStart(8)));
  }
} finally {
  await cluster?.dispose();
  rmSync(data, { recursive: true });
}
