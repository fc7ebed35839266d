/** Nodes and their items, as SQL statements. Not here: the tables (schema.ts). @module */
import type { DatabaseSync, StatementSync } from 'node:sqlite';
import type { StaleRows } from './sqlite-stale.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ItemRecord, NodeOperations, NodeRecord, ReaderStanding } from '../../core/store/node-operations.ts';
import { unbounded } from '../../core/store/server-list.ts';
import type { RosterRecord } from '../../core/store/store.ts';
import { fitting, isAccount, noAccount, noNode, withoutPerson } from '../operations.ts';
import type { OperationsOf } from '../operations.ts';

/** Prepares the statements.
 *  @internal */
export function nodeOperations(database: DatabaseSync, stale: StaleRows): OperationsOf<'node' | 'item'> {
  return {
    ...ofNodes(database),
    ...ofItems(database, stale),
    'item.read': reading(database),
    'item.last': latest(database),
  };
}

function ofNodes(database: DatabaseSync): OperationsOf<'node'> {
  const list = database.prepare('SELECT name, record FROM node WHERE owner = ? ORDER BY name');
  const listNaming = database.prepare(
    'SELECT name, record FROM node_person CROSS JOIN node ON id = node WHERE jid = ? AND owner = ? ORDER BY name',
  );
  const write = database.prepare(`
    INSERT INTO node (owner, name, record, people) SELECT :owner, :name, :record, :people WHERE :isService OR EXISTS (SELECT 1 FROM account WHERE jid = :owner)
    ON CONFLICT (owner, name) DO UPDATE SET record = excluded.record, people = excluded.people RETURNING id`);
  const remove = database.prepare('DELETE FROM node WHERE owner = ? AND name = ?');
  const trim = trimming(database);
  return {
    'node.list': ({ owner, person }) =>
      (person === undefined ? list.all(owner) : listNaming.all(person, owner)).map(({ name, record }) => ({
        node: name as string,
        record: JSON.parse(record as string) as NodeRecord,
      })),
    'node.write': ({ owner, node, record, most }) => {
      const written = write.get({
        owner,
        name: node,
        record: JSON.stringify(record),
        people: Number(record.affiliations !== undefined || record.subscriptions !== undefined),
        isService: Number(!isAccount(owner)),
      });
      if (written === undefined) throw noAccount(owner);
      trim(written['id'] as number, most);
      return null;
    },
    'node.remove': ({ owner, node }) => remove.run(owner, node).changes === 1,
  };
}

function ofItems(database: DatabaseSync, stale: StaleRows): Pick<OperationsOf<'item'>, 'item.write' | 'item.remove'> {
  const of = '(SELECT id FROM node WHERE owner = ? AND name = ?)';
  const write = database.prepare(`
    INSERT OR REPLACE INTO item (node, id, publisher, at, xml) SELECT id, ?, ?, ?, ? FROM node WHERE owner = ? AND name = ? RETURNING node`);
  const remove = database.prepare(`DELETE FROM item WHERE node = ${of} AND id IN (SELECT value FROM json_each(?))`);
  const removeAll = database.prepare(`DELETE FROM item WHERE node = ${of}`);
  const trim = trimming(database);
  return {
    'item.write': (request) => {
      const { owner, node, item, most } = request;
      const written = write.get(item.id, item.publisher, item.at, item.xml, owner, node);
      if (written === undefined) throw noNode(owner, node);
      trim(written['node'] as number, most);
      stale.itemWritten(request);
      return null;
    },
    'item.remove': ({ owner, node, ids }) =>
      Number((ids === undefined ? removeAll.run(owner, node) : remove.run(owner, node, JSON.stringify(ids))).changes),
  };
}

/** Removes the oldest items of a node that are too many. */
function trimming(database: DatabaseSync): (node: number, most: number) => void {
  const trim = database.prepare(
    'DELETE FROM item WHERE node = :node AND number <= (SELECT number FROM '
      + 'item WHERE node = :node ORDER BY number DESC LIMIT 1 OFFSET :most)',
  );
  return (node, most) => void (most < unbounded && trim.run({ node, most }));
}

/** Takes the nodes from an address that has lost its account: nobody finds them any more, and what they have is cleared
 *  little by little.
 *  @param batchSize how many items go at once
 *  @internal */
export function nodeRemoval(database: DatabaseSync, batchSize: number): (owner: BareJid) => void {
  const leave = database.prepare("UPDATE node SET owner = '', name = id WHERE owner = ?");
  const clear = nodeClearing(database);
  const forget = personRemoval(database);
  return (owner) => {
    forget(owner);
    if (leave.run(owner).changes > 0) clear(batchSize);
  };
}

/** Takes somebody out of the nodes of others.
 *  @internal */
export function personRemoval(database: DatabaseSync): (person: BareJid) => void {
  const listKnown = database.prepare('SELECT id, record FROM node_person JOIN node ON id = node WHERE jid = ?');
  const write = database.prepare('UPDATE node SET record = ? WHERE id = ?');
  return (person) => {
    for (const { id, record } of listKnown.all(person))
      write.run(JSON.stringify(withoutPerson(JSON.parse(record as string) as NodeRecord, person)), id ?? null);
  };
}

/** Removes the items of deleted accounts, and answers how many; a node goes with its last item.
 *  @internal */
export function nodeClearing(database: DatabaseSync): (limit: number) => number {
  const find = database.prepare("SELECT id FROM node WHERE owner = '' LIMIT 1");
  const remove = database.prepare(
    'DELETE FROM item WHERE number IN (SELECT number FROM item WHERE node = ? LIMIT ? + 0)',
  );
  const forget = database.prepare('DELETE FROM node WHERE id = ?');
  return (limit) => {
    let count = 0;
    for (let row = find.get(); row !== undefined && count < limit; row = find.get()) {
      const node = row['id'] as number;
      count += Number(remove.run(node, limit - count).changes);
      if (count < limit) forget.run(node);
    }
    return count;
  };
}

/** The statements that read from the oldest and from the newest end. */
interface PageStatements {
  readonly oldest: StatementSync;
  readonly newest: StatementSync;
}

type Selection = Pick<NodeOperations['item.read']['request'], 'ids' | 'onlyEmpty' | 'words'>;

interface Range {
  readonly node: number;
  /** The numbers of two items; null when one that was asked for is not there. */
  readonly after: number | null;
  readonly before: number | null;
}

function reading(database: DatabaseSync): OperationsOf<'item'>['item.read'] {
  const find = database.prepare(`
    SELECT id AS node,
      iif(:after IS NULL, 0, (SELECT number FROM item WHERE node = node.id AND id = :after)) AS after,
      iif(:before IS NULL, ${Number.MAX_SAFE_INTEGER}, (SELECT number FROM item WHERE node = node.id AND id = :before)) AS before
    FROM node WHERE owner = :owner AND name = :name`);
  const pages = (number: string, among = ''): PageStatements => {
    const page =
      'SELECT number, id, publisher, at, xml FROM item WHERE node = :node AND '
      + `${number} > :after AND ${number} < :before ${among} ORDER BY ${number}`;
    return {
      oldest: database.prepare(`${page} LIMIT :limit + 0`),
      newest: database.prepare(`${page} DESC LIMIT :limit + 0`),
    };
  };
  // With a plus SQLite looks up the names, and doesn't read the whole node in the order of its numbers.
  const [all, some] = [pages('number'), pages('+number', 'AND id IN (SELECT value FROM json_each(:ids))')];
  const empty = pages('number', "AND xml = ''");
  const matching = pages(
    'number',
    `AND (length(xml) <> length(CAST(xml AS BLOB))
      OR NOT EXISTS (SELECT 1 FROM json_each(:words) WHERE xml NOT LIKE '%' || value || '%'))`,
  );
  const chosen = ({ ids, onlyEmpty, words }: Selection): readonly [PageStatements, object?] => {
    if (ids !== undefined) return [some, { ids: JSON.stringify(ids) }];
    if (words !== undefined) return [matching, { words: JSON.stringify(words) }];
    return [onlyEmpty === true ? empty : all];
  };
  // The second counts from the end that the page was begun at: most of the time that is next to nothing.
  const count = (side: string): StatementSync =>
    database.prepare(
      'SELECT (SELECT count(*) FROM item WHERE node = :node) AS count, '
        + `(SELECT count(*) FROM item WHERE node = :node AND number ${side} :first) AS side`,
    );
  const counts: PageStatements = { oldest: count('<'), newest: count('>=') };
  return ({ owner, node: name, after, before, skipsCount, ...bounds }) => {
    const range = find.get({ owner, name, after: after ?? null, before: before ?? null }) as Range | undefined;
    if (range === undefined || range.after === null || range.before === null) return null;
    const end = bounds.isLast ? 'newest' : 'oldest';
    const values = { ...range, limit: Math.min(bounds.limit + 1, Number.MAX_SAFE_INTEGER) };
    const [statements, further] = chosen(bounds);
    const rows = statements[end].iterate({ ...values, ...further });
    const [found, more] = fitting(rows as unknown as Iterable<ItemRecord & { readonly number: number }>, bounds);
    const items = found.map(({ id, publisher, at, xml }) => ({ id, publisher, at, xml }));
    if (skipsCount === true) return { items, more, count: 0, index: 0 };
    const { count: total, side } = counts[end].get({ node: range.node, first: found[0]?.number ?? 0 }) as {
      count: number;
      side: number;
    };
    return { items, more, count: total, index: bounds.isLast ? total - side : side };
  };
}

function latest(database: DatabaseSync): OperationsOf<'item'>['item.last'] {
  const read = database.prepare(`
    SELECT owner, name, record, item.id, publisher, at, xml FROM node JOIN item ON number = (SELECT max(number) FROM item WHERE node = node.id)
    WHERE owner IN (SELECT value FROM json_each(?)) AND name IN (SELECT value FROM json_each(?))`);
  const standings = standing(database);
  return ({ owners, nodes, reader }) => {
    const standingOf = reader === undefined ? undefined : standings(owners, reader);
    // Most nodes have the same options as the one before: these are read once, and travel once to whoever has asked.
    let [text, record]: [string?, NodeRecord?] = [];
    return read.all(JSON.stringify(owners), JSON.stringify(nodes)).map((row) => {
      const {
        owner,
        name,
        record: kept,
        id,
        publisher,
        at,
        xml,
      } = row as unknown as ItemRecord & { owner: BareJid; name: string; record: string };
      if (record === undefined || kept !== text) [text, record] = [kept, JSON.parse(kept) as NodeRecord];
      return {
        owner,
        node: name,
        record,
        item: { id, publisher, at, xml },
        ...(standingOf && { standing: standingOf.get(owner) ?? unknown }),
      };
    });
  };
}

const unknown: ReaderStanding = { isGuarded: false };

/** Reads the relation of a reader to each of several accounts. */
function standing(
  database: DatabaseSync,
): (owners: readonly BareJid[], reader: BareJid) => ReadonlyMap<BareJid, ReaderStanding> {
  const read = database.prepare(`
    SELECT account.jid AS owner, guarded, record FROM account LEFT JOIN roster ON roster.account = account.id AND roster.jid = ? WHERE account.jid IN (SELECT value FROM json_each(?))`);
  return (owners, reader) =>
    new Map(
      read.all(reader, JSON.stringify(owners)).map((row) => {
        const { owner, guarded, record } = row as { owner: BareJid; guarded: number; record: string | null };
        const { subscription, groups } = record === null ? {} : (JSON.parse(record) as Partial<RosterRecord>);
        return [
          owner,
          {
            isGuarded: guarded === 1,
            ...(subscription !== undefined && groups !== undefined && { contact: { subscription, groups } }),
          },
        ];
      }),
    );
}
