/** PostgreSQL keeps the contract of a store, and no statement scans a growing table without a reason (scans.ts). The
 *  statements are inside functions, so auto_explain logs their plans while the contracts run. They are planned once,
 *  while the tables are nearly empty, as on a new server. @module */
import { beforeAll, expect, test } from 'vitest';
import { checkHubStore } from '../../../../properties/index.ts';
import { postgresHubStore } from '../../../../src/stores/hub/postgres.ts';
import { Connection } from '../../../../src/stores/postgres/connection.ts';
import type { GroupedStore } from '../../../../src/stores/postgres/store.ts';
import { storeContract } from '../contract.ts';
import { create, jid, juliet, romeo } from '../fixtures.ts';
import { withPostgres } from '../postgres/suite.ts';
import { outdated, unlisted, type Scan } from './scans.ts';

interface PlanNode {
  readonly 'Node Type': string;
  readonly 'Relation Name'?: string;
  readonly 'Index Name'?: string;
  readonly 'Index Cond'?: string;
  readonly Filter?: string;
  readonly Plans?: readonly PlanNode[];
}

interface Explained {
  readonly 'Query Text': string;
  readonly Plan: PlanNode;
}

const settings = {
  session_preload_libraries: 'auto_explain',
  'auto_explain.log_min_duration': 0,
  'auto_explain.log_nested_statements': 'on',
  'auto_explain.log_format': 'json',
};

/** How a plan spells a call of `hashed`. */
const hashedSql = String.raw`sha256(decode(replace($1, '\'::text, '\\'::text), 'escape'::text))`;

const nodesOf = (node: PlanNode): PlanNode[] => [node, ...(node.Plans ?? []).flatMap(nodesOf)];

withPostgres('plans', (cluster, open) => {
  let log = '';
  beforeAll(async () => {
    cluster.onLog = (text) => (log += text);
    for (const [name, value] of Object.entries(settings))
      await cluster.sql(`ALTER ROLE waystate SET ${name} = '${value}'`);
  });

  /** The plans that were logged since the last call. */
  async function explained(): Promise<Explained[]> {
    await cluster.sql("DO $$ BEGIN RAISE LOG 'end of the plans'; END $$");
    await expect.poll(() => log.includes('end of the plans')).toBe(true);
    const plans = new Set(log.match(/^\t\{$.*?^\t\}$/gms));
    log = '';
    return [...plans].map((text) => JSON.parse(text) as Explained);
  }

  async function scansOf(plans: readonly Explained[]): Promise<Scan[]> {
    const indexes = await cluster.sql(`
      SELECT own.relname AS name, parent.relname AS table, pg_get_indexdef(indexrelid, 1, false) AS first
      FROM pg_index JOIN pg_class own ON own.oid = indexrelid JOIN pg_class parent ON parent.oid = indrelid`);
    return plans.flatMap(({ 'Query Text': statement, Plan }) =>
      nodesOf(Plan).flatMap((node) => {
        if (!/^(Seq|.*Index.*) Scan$/.test(node['Node Type'])) return [];
        const index = indexes.find(({ name }) => name === node['Index Name']);
        const table = node['Relation Name'] ?? String(index?.['table']);
        const first = String(index?.['first']).replace(/^hashed\((\w+)\)$/, hashedSql);
        const has = (...operators: string[]): boolean =>
          operators.some((operator) => node['Index Cond']?.includes(`(${first} ${operator}`));
        return has('=', 'IS NULL') || table.startsWith('pg_') ? [] : [{ table, statement, isRange: has('<', '>') }];
      }),
    );
  }

  /** The parts of functions that read a table, but are in none of these plans. */
  async function unexplained(plans: readonly Explained[]): Promise<string[]> {
    const own = "'waystate'::regnamespace";
    // Only a migration and a copy of a store call index_rooms.
    const functions = await cluster.sql(
      `SELECT proname, prosrc FROM pg_proc WHERE pronamespace = ${own} AND proname <> 'index_rooms'`,
    );
    const tables = await cluster.sql(`SELECT relname FROM pg_class WHERE relkind = 'r' AND relnamespace = ${own}`);
    const names = tables.map(({ relname }) => String(relname)).join('|');
    const reading = new RegExp(`(FROM|UPDATE) (waystate\\.)?(${names})\\b.*?(?=;|\\)|\\s+(INTO|LOOP|THEN)\\b)`, 'gs');
    // The text of a migration has the functions that it makes.
    const texts = plans.map((plan) => plan['Query Text']).filter((text) => !text.includes('CREATE '));
    return functions.flatMap(({ proname, prosrc }) =>
      (String(prosrc).match(reading) ?? [])
        .filter((part) => !texts.some((text) => text.includes(part)))
        .map((part) => `${String(proname)}: ${part}`),
    );
  }

  storeContract('the contract', async () => {
    // The highest number of a peer decides which of two statements finds an archive's peers.
    await cluster.sql('ALTER TABLE peer ALTER id RESTART');
    const store = await open();
    return { store, dispose: () => store.close() };
  });

  test('every statement has run, every scan of a growing table has its reason, and every reason its scan', async () => {
    const store = (await open()) as GroupedStore;
    await store.domains();
    const hub = await postgresHubStore(cluster.url());
    const emptied = () => cluster.sql('TRUNCATE hub_states, hub_messages, hub_members');
    expect(await checkHubStore(() => emptied().then(() => hub))).toEqual([]);
    await hub.close();
    // One branch is for a text whose lock another node holds. A missing text takes it too.
    const connection = await Connection.openPlain({ url: cluster.url() }, 'plans');
    await connection.run('SET search_path = waystate; SET enable_seqscan = off; SELECT release_texts(ARRAY[0])');
    await connection.close();
    const plans = await explained();
    const scans = await scansOf(plans);
    expect({
      unexplained: await unexplained(plans),
      unlisted: unlisted('postgres', scans),
      outdated: outdated('postgres', scans),
    }).toEqual({ unexplained: [], unlisted: [], outdated: [] });
    // The primary key would pass as no scan, and read all conversations of an account.
    const indexes = new Set(plans.flatMap(({ Plan }) => nodesOf(Plan)).map((node) => node['Index Name']));
    expect(['rank', 'since', 'stale', 'address'].filter((name) => !indexes.has(`conversation_${name}`))).toEqual([]);
    // So would archive_owner, and read a whole archive for a position.
    const passing = plans.filter(({ Plan }) =>
      nodesOf(Plan).some(
        (node) =>
          node.Filter?.includes('position')
          && node['Index Name'] !== 'archive_pkey'
          && node['Relation Name'] === 'archive',
      ),
    );
    expect(passing.map((plan) => plan['Query Text'])).toEqual([]);
  });

  test('an item is found by its id in a large node, also where the statistics expect one item in each', async () => {
    await cluster.sql(`
      INSERT INTO node (id, owner, name, record, people)
      SELECT -n, 'large.example', n, '{"options":{}}', 0 FROM generate_series(1, 2000) AS n;
      INSERT INTO item (node, id, publisher, at, xml)
      SELECT -greatest(n, 1), n, '', 1, '' FROM generate_series(-500, 2000) AS n;
      ANALYZE item`);
    const store = await open();
    await explained();
    const named = { owner: jid('large.example'), node: '1', ids: ['-7', '-7', 'none'] };
    const page = await store.perform({
      op: 'item.read',
      ...named,
      isLast: false,
      limit: 9,
      maxLength: 9,
      skipsCount: true,
    });
    expect([page?.items.length, await store.perform({ op: 'item.remove', ...named })]).toEqual([1, 1]);
    const indexes = (await explained()).flatMap(({ Plan }) => nodesOf(Plan)).map((node) => node['Index Name']);
    expect(new Set(indexes.filter((name) => name?.startsWith('item_')))).toEqual(new Set(['item_name']));
    await store.close();
  });

  test('without the index roster_contact, a scan of roster is rejected', async () => {
    await cluster.sql('DROP INDEX roster_contact');
    const store = await open();
    await create((request) => store.perform(request), juliet);
    await store.perform({ op: 'account.list', domain: 'capulet.example', contact: romeo });
    expect(unlisted('postgres', await scansOf(await explained()))).toEqual([expect.stringMatching(/^roster: /)]);
  });
});
