/** What nodes cost: `npm run bench -- --only nodes`. The newest items of all contacts, as a client that comes online is
 *  sent them; pages of nodes that are a hundred times as big; and what it costs to publish. Times of the statements
 *  alone: a request waits for its thread as well, and for the disk when it writes. @module */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { BareJid } from '../../machines/vocabulary.ts';
import type { NodeOperations } from '../../src/core/store/node-operations.ts';
import { usualOptions } from '../../src/core/modules/pubsub/options.ts';
import { openDatabase } from '../../src/stores/sqlite/sqlite-database.ts';
import { sqliteOperations } from '../../src/stores/sqlite/sqlite-operations.ts';
import { credentials } from '../../properties/conformance/store/records.ts';
import { show, table } from './report.ts';

const [users, contacts, turns] = [4000, 50, 500];
const sizes = [50, 1000, 5000];
const names = [
  'urn:xmpp:avatar:metadata',
  'http://jabber.org/protocol/nick',
  'eu.siacs.conversations.axolotl.devicelist',
  'http://jabber.org/protocol/mood',
  'http://jabber.org/protocol/tune',
];
const nameOf = (user: number): BareJid => `user${user % users}@example.org` as BareJid;
const service = 'pubsub.example.org' as BareJid;
const record = { options: usualOptions };
const itemOf = (id: string) => ({
  id,
  publisher: service,
  at: 1_700_000_000_000,
  xml: `<item xmlns="urn:example">${'word '.repeat(40)}</item>`,
});

const directory = mkdtempSync(join(tmpdir(), 'waystate-nodes-'));
const database = openDatabase({ directory });
const store = sqliteOperations(database);

/** Everybody has all nodes, each published at another time. */
function fill(): void {
  database.exec('BEGIN');
  for (let user = 0; user < users; user++)
    store['account.create']({ account: nameOf(user), credentials: credentials() });
  for (const node of names) {
    for (let user = 0; user < users; user++) {
      store['node.write']({ owner: nameOf(user * 7), node, record, most: 1 });
      store['item.write']({ owner: nameOf(user * 7), node, item: itemOf('current'), most: 1 });
    }
  }
  for (const size of sizes) {
    store['node.write']({ owner: service, node: `${size}`, record, most: size });
    for (let number = 0; number < size; number++)
      store['item.write']({ owner: service, node: `${size}`, item: itemOf(`${number}`), most: size });
  }
  database.exec('COMMIT; PRAGMA wal_checkpoint(TRUNCATE)');
}

/** The least of many times, since others may be at work on the machine, and the one in the middle; in µs. */
function measured(what: string, work: (turn: number) => unknown): readonly string[] {
  const times = Array.from({ length: turns }, (_, turn) => {
    const from = performance.now();
    work(turn);
    return (performance.now() - from) * 1000;
  }).sort((a, b) => a - b);
  return [what, show(times[turns / 100]), show(times[turns / 2])];
}

function rows(): readonly (readonly string[])[] {
  const last = (wanted: readonly string[]) => (turn: number) =>
    store['item.last']({
      owners: Array.from({ length: contacts }, (_, index) => nameOf(turn * 531 + index * 377)),
      nodes: wanted,
    });
  const others = names.map((name) => `${name}+`);
  const page = (node: number, rest: Partial<NodeOperations['item.read']['request']>) => () =>
    store['item.read']({ owner: service, node: `${node}`, isLast: false, limit: 20, maxLength: 262_144, ...rest });
  return [
    ...[0, 1, 2, 5].map((count) =>
      measured(
        `newest items, ${contacts} owners and 5 nodes, of which each has ${count}`,
        last([...names.slice(0, count), ...others.slice(count)]),
      ),
    ),
    ...sizes.flatMap((size) => [
      measured(`20 of ${size} items, the newest`, page(size, { isLast: true })),
      measured(`20 of ${size} items, from the middle on`, page(size, { after: `${size / 2}` })),
      measured(`one of ${size} items, by its name`, page(size, { ids: ['40'] })),
    ]),
    measured('to publish the only item', (turn) =>
      store['item.write']({ owner: nameOf(turn), node: names[0] ?? '', item: itemOf('current'), most: 1 }),
    ),
    ...sizes.map((size) =>
      measured(`to publish where there are ${size}`, (turn) =>
        store['item.write']({ owner: service, node: `${size}`, item: itemOf(`new ${turn}`), most: size }),
      ),
    ),
  ];
}

try {
  fill();
  database.exec('BEGIN');
  process.stdout.write(`${table(['statements', 'least µs', 'median µs'], rows())}\n`);
  database.exec('COMMIT');
} finally {
  database.close();
  rmSync(directory, { recursive: true });
}
