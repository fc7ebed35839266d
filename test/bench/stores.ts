/** PostgreSQL beside SQLite: `npm run bench -- --only stores [messages]`. Requests as the core makes them, through the
 *  whole store, and both wait for the disk. It starts a PostgreSQL of its own, with the default settings, and reaches
 *  it by a Unix socket. @module */
import { rmSync } from 'node:fs';
import type { Store, StoreRequest } from '../../src/core/store/store.ts';
import { copyStore } from '../../src/cli/commands/copy.ts';
import { postgresStore } from '../../src/stores/postgres.ts';
import { sqliteStore } from '../../src/stores/sqlite/sqlite.ts';
import { credentials, jid, record, temporaryDirectory } from '../src/stores/fixtures.ts';
import { Cluster } from '../src/stores/postgres/cluster.ts';
import { show, table } from './report.ts';

const [users, messages] = [1000, Number(process.argv[2] ?? 50_000)];
const user = (number: number) => jid(`user${number % users}@example.org`);
const xml = `<message type="chat"><body>${'word '.repeat(40)}</body></message>`;
const page = { isLast: true, limit: 50, maxLength: 262_144, countTo: 1000 };

function chat(turn: number): StoreRequest {
  const [from, to, at] = [user(turn), user(turn + 1 + (turn % 7)), Date.now()];
  return {
    op: 'archive.append',
    entries: [
      { owner: from, peer: to, at, xml },
      { owner: to, peer: `${from}/phone`, at, xml },
    ],
  };
}

const loads: readonly (readonly [
  what: string,
  count: number,
  atOnce: number,
  request: (turn: number) => StoreRequest,
])[] = [
  [
    'create an account',
    users,
    256,
    (turn) => ({ op: 'account.create', account: user(turn), credentials: credentials() }),
  ],
  // So that the statements are planned while there is nothing, as they are in a new server.
  [
    'read an empty archive',
    1000,
    1,
    (turn) => ({ op: 'archive.read', owner: user(turn), ...page, ...(turn % 2 === 0 && { with: user(0) }) }),
  ],
  ['archive a message for both sides', 500, 1, chat],
  ['archive a message for both sides', messages, 256, chat],
  [
    'keep an offline message',
    20_000,
    256,
    (turn) => ({ op: 'offline.append', account: user(turn), at: turn, xml, limit: 100 }),
  ],
  [
    'write a roster entry',
    20_000,
    256,
    (turn) => ({ op: 'roster.write', account: user(turn), record: record(user(Math.floor(turn / users))) }),
  ],
  ['read a roster of 20', 5000, 256, (turn) => ({ op: 'roster.read', account: user(turn) })],
  ['read the newest 50 of an archive', 1000, 1, (turn) => ({ op: 'archive.read', owner: user(turn), ...page })],
  [
    'read the newest with one contact',
    1000,
    1,
    (turn) => ({ op: 'archive.read', owner: user(turn), with: user(turn + 1), ...page }),
  ],
  ['expire 250 messages', 4, 1, () => ({ op: 'archive.expire', before: Infinity, limit: 250 })],
];

/** For each load the requests in a second, and the median time of one in milliseconds. */
async function measure(store: Store): Promise<readonly (readonly string[])[]> {
  const rows = [];
  for (const [, count, atOnce, request] of loads) {
    const times: number[] = [];
    const start = performance.now();
    let turn = 0;
    await Promise.all(
      Array.from({ length: atOnce }, async () => {
        while (turn < count) {
          const asked = performance.now();
          await store.perform(request(turn++));
          times.push(performance.now() - asked);
        }
      }),
    );
    rows.push([show((count / (performance.now() - start)) * 1000), show(times.sort((a, b) => a - b)[count >> 1])]);
  }
  await store.close();
  return rows;
}

const [cluster, directory] = [new Cluster([]), temporaryDirectory()];
try {
  await cluster.create();
  const [sqlite, postgres] = [
    await measure(await sqliteStore({ directory })),
    await measure(await postgresStore({ url: cluster.url() })),
  ];
  const rows = loads.map(([what, , atOnce], index) => [
    what,
    `${atOnce}`,
    ...(sqlite[index] ?? []),
    ...(postgres[index] ?? []),
  ]);
  console.log(table(['request', 'at once', 'SQLite /s', 'median ms', 'PostgreSQL /s', 'median ms'], rows));
  const [target, start] = [await cluster.database('copy'), performance.now()];
  const { output, complaint } = await copyStore(directory, target);
  console.log(
    complaint ?? `${output?.split(' from ')[0]} to PostgreSQL in ${show((performance.now() - start) / 1000)} s.`,
  );
} finally {
  await cluster.dispose();
  rmSync(directory, { recursive: true });
}
