/** Nodes and their items, in PL/pgSQL. Not here: how that is written (procedure.ts). @module */
import { positionAddressOf } from '../conversations.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ItemRecord, LastItem, NodeRecord } from '../../core/store/node-operations.ts';
import { unbounded } from '../../core/store/server-list.ts';
import type { RosterRecord } from '../../core/store/store.ts';
import { fitting, isAccount, noAccount, noNode } from '../operations.ts';
import { removalBatchSize } from '../sqlite/sqlite-archive.ts';
import { all, define, found, pagingBy, parsed, refuse, texts } from './procedure.ts';
import type { ProceduresOf } from './procedure.ts';

const nodeId = "(SELECT id FROM node WHERE owner = r->>'owner' AND hashed(name) = hashed(r->>'node'))";
/** Most nodes have one item, so with `node = _node` the planner would read the whole node instead of `item_name`. */
const hasId = (id: string): string => `hashed(id) = hashed(${id}) AND node BETWEEN _node AND _node`;
const numberOf = (id: string): string => `(SELECT number FROM item WHERE ${hasId(id)})`;
const named = `
  SELECT own.* FROM (SELECT DISTINCT jsonb_array_elements_text(r->'ids')) AS wanted (name), LATERAL (
    SELECT number, id, publisher, at, xml FROM item WHERE ${hasId('name')} LIMIT 1) AS own
  WHERE number > _after AND number < _before`;
const hasWords = `(length(xml) <> octet_length(xml)
  OR lower(xml COLLATE "C") LIKE ALL (ARRAY(SELECT '%' || value || '%' FROM jsonb_array_elements_text(r->'words'))))`;
const between =
  'SELECT number, id, publisher, at, xml FROM item WHERE node = _node AND number > _after AND number < _before';

/** Removes the oldest items of a node that are too many. */
const trim =
  `DELETE FROM item WHERE (r->'most')::bigint < ${unbounded} AND node = _node AND number <= (SELECT number FROM item `
  + "WHERE node = _node ORDER BY number DESC LIMIT 1 OFFSET (r->'most')::bigint)";

/** @internal */
export const nodeFunctions = [
  // Removes the items of deleted accounts, and answers how many; a node goes with its last item.
  define(
    'clear_nodes(_limit bigint) RETURNS bigint',
    `
    DECLARE _node bigint; _removed bigint; _count bigint := 0;
    BEGIN
      FOR _node IN SELECT id FROM node WHERE owner = '' LOOP
        DELETE FROM item WHERE node = _node AND number = ANY (ARRAY(SELECT number FROM item WHERE node = _node ORDER BY number LIMIT _limit - _count));
        GET DIAGNOSTICS _removed = ROW_COUNT;
        _count := _count + _removed;
        EXIT WHEN _count >= _limit;
        DELETE FROM node WHERE id = _node;
      END LOOP;
      RETURN _count;
    END`,
  ),
  // As `withoutPerson` (../operations.ts).
  define(
    'without_person(_record json, _jid text) RETURNS text',
    `
    BEGIN
      RETURN (SELECT json_object_agg(key, CASE key
        WHEN 'affiliations' THEN to_json(ARRAY(SELECT person FROM json_array_elements(part.value) AS person
          WHERE person->>'jid' <> _jid OR person->>'affiliation' = 'outcast'))
        WHEN 'subscriptions' THEN to_json(ARRAY(SELECT address FROM json_array_elements_text(part.value) AS address WHERE split_part(address, '/', 1) <> _jid))
        ELSE part.value END) FROM json_each(_record) AS part)::text;
    END`,
  ),
  define(
    'leave_others_nodes(_jid text) RETURNS void',
    `
    BEGIN
      UPDATE node SET record = without_person(record::json, _jid)
      WHERE id = ANY (ARRAY(SELECT node FROM node_person WHERE jid = _jid));
    END`,
  ),
  // Takes the nodes from an address that has lost its account, and what nodes of others say of it.
  define(
    'leave_nodes(_jid text) RETURNS void',
    `
    BEGIN
      PERFORM leave_others_nodes(_jid);
      UPDATE node SET owner = '', name = id WHERE owner = _jid;
      IF FOUND THEN PERFORM clear_nodes(${removalBatchSize}); END IF;
    END`,
  ),
];

/** The node of a row of `node_person`. The limit keeps the planner from reading all nodes of an owner instead.
 *  @internal */
export const nodeOfPerson = 'LATERAL (SELECT owner, name, record FROM node WHERE id = node_person.node LIMIT 1) AS own';

/** @internal */
export const nodeProcedures: ProceduresOf<'node' | 'item'> = {
  'node.list': {
    sql: `
      BEGIN
        IF r ? 'person' THEN RETURN to_jsonb(ARRAY(
          SELECT jsonb_build_array(name, record) FROM node_person, ${nodeOfPerson}
          WHERE jid = r->>'person' AND owner = r->>'owner' ORDER BY name));
        END IF;
        RETURN to_jsonb(ARRAY(
          SELECT jsonb_build_array(name, record) FROM node WHERE owner = r->>'owner' ORDER BY name));
      END`,
    reply: (rows: [string, string][]) => rows.map(([node, record]) => ({ node, record: parsed<NodeRecord>(record) })),
  },
  'node.write': {
    send: ({ owner, record }) => ({
      record: JSON.stringify(record),
      people: Number(record.affiliations !== undefined || record.subscriptions !== undefined),
      isService: !isAccount(owner),
    }),
    sql: `
      DECLARE _node bigint;
      BEGIN
        INSERT INTO node (owner, name, record, people) SELECT r->>'owner', r->>'node', r->>'record', (r->'people')::integer
        WHERE (r->'isService')::boolean OR EXISTS (SELECT FROM account WHERE jid = r->>'owner')
        ON CONFLICT (owner, hashed(name)) DO UPDATE SET record = excluded.record, people = excluded.people RETURNING id INTO _node;
        IF NOT FOUND THEN RETURN 'false'; END IF;
        ${trim};
        RETURN 'true';
      END`,
    reply: (isWritten: boolean, { owner }) => (isWritten ? null : refuse(noAccount(owner))),
  },
  'node.remove': { sql: found(`DELETE FROM node WHERE id = ${nodeId}`) },
  'item.write': {
    send: (request) => ({ position: positionAddressOf(request) }),
    sql: `
      DECLARE _node bigint := ${nodeId}; _item jsonb := r->'item';
      BEGIN
        IF _node IS NULL THEN RETURN 'false'; END IF;
        INSERT INTO item (node, id, publisher, at, xml) VALUES (_node, _item->>'id', _item->>'publisher', (_item->'at')::bigint, _item->>'xml')
        ON CONFLICT (hashed(id), node) DO UPDATE SET number = excluded.number, publisher = excluded.publisher, at = excluded.at, xml = excluded.xml;
        IF r ? 'position' THEN PERFORM set_position(r->>'owner', r->>'position', _item->>'xml'); END IF;
        ${trim};
        RETURN 'true';
      END`,
    reply: (isWritten: boolean, { owner, node }) => (isWritten ? null : refuse(noNode(owner, node))),
  },
  'item.read': {
    sql: `
      DECLARE _node bigint := ${nodeId}; _after bigint := 0; _before bigint := ${Number.MAX_SAFE_INTEGER}; _page jsonb[] := '{}'; _numbers bigint[];
      BEGIN
        IF r ? 'after' THEN _after := ${numberOf("r->>'after'")}; END IF;
        IF r ? 'before' THEN _before := ${numberOf("r->>'before'")}; END IF;
        IF num_nulls(_node, _after, _before) > 0 THEN RETURN NULL; END IF;
        IF r ? 'ids' THEN ${pagingBy(named, 'number')}
        ELSIF r ? 'words' THEN ${pagingBy(`${between} AND ${hasWords}`, 'number')}
        ELSIF (r->'onlyEmpty')::boolean THEN ${pagingBy(`${between} AND xml = ''`, 'number')}
        ELSE ${pagingBy(between, 'number')} END IF;
        IF (r->'skipsCount')::boolean THEN RETURN jsonb_build_object('count', 0, 'rows', _page); END IF;
        -- Which row is the first of the page is not known before the cut, so each is given its place, by a binary search.
        _numbers := ARRAY(SELECT number FROM item WHERE node = _node ORDER BY number);
        RETURN jsonb_build_object('count', cardinality(_numbers), 'rows', ARRAY(
          SELECT entry || jsonb_build_object('index', width_bucket((entry->'number')::bigint, _numbers) - 1) FROM unnest(_page) AS entry));
      END`,
    reply: (page: { rows: (ItemRecord & { index?: number })[]; count: number } | null, bounds) => {
      if (page === null) return null;
      const [rows, more] = fitting(page.rows, bounds);
      return {
        items: rows.map(({ id, publisher, at, xml }) => ({ id, publisher, at, xml })),
        more,
        count: page.count,
        index: rows[0]?.index ?? 0,
      };
    },
  },
  'item.last': {
    sql: all(`
      SELECT jsonb_build_array(owner, name, record, newest, (
        SELECT jsonb_build_array(guarded, (SELECT roster.record FROM roster WHERE roster.account = account.id AND roster.jid = r->>'reader'))
        FROM account WHERE jid = owner AND r ? 'reader'))
      FROM node, LATERAL (SELECT item.id, publisher, at, xml FROM item WHERE item.node = node.id ORDER BY number DESC LIMIT 1) AS newest
      WHERE owner = ANY (${texts('owners')}) AND name = ANY (${texts('nodes')}) ORDER BY owner, name`),
    reply: (rows: LastRow[], { reader }) => rows.map((row) => lastItemOf(row, reader !== undefined)),
  },
  'item.remove': {
    sql: `
      DECLARE _node bigint := ${nodeId}; _count bigint := 0; _id text;
      BEGIN
        IF NOT r ? 'ids' THEN
          DELETE FROM item WHERE node = _node;
          GET DIAGNOSTICS _count = ROW_COUNT;
        END IF;
        FOR _id IN SELECT jsonb_array_elements_text(r->'ids') ORDER BY 1 LOOP
          DELETE FROM item WHERE ${hasId('_id')};
          _count := _count + FOUND::int;
        END LOOP;
        RETURN to_jsonb(_count);
      END`,
  },
};

type LastRow = readonly [
  owner: BareJid,
  node: string,
  record: string,
  item: ItemRecord,
  account: readonly [guarded: number, contact: string | null] | null,
];

function lastItemOf([owner, node, record, item, account]: LastRow, hasReader: boolean): LastItem {
  const [guarded, text = null] = account ?? [];
  const contact = parsed<RosterRecord | null>(text);
  const standing = {
    isGuarded: guarded === 1,
    ...(contact && { contact: { subscription: contact.subscription, groups: contact.groups } }),
  };
  return { owner, node, record: parsed(record), item, ...(hasReader && { standing }) };
}
