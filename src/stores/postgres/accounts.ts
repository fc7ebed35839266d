/** Accounts with their credentials, rosters, documents and lists, in PL/pgSQL. Not here: how that is written
 *  (procedure.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { RosterRecord } from '../../core/store/store.ts';
import { uncountedSql } from '../ledger-sql.ts';
import { noAccount } from '../operations.ts';
import { lastUncounted } from './logs.ts';
import { nodeOfPerson } from './nodes.ts';
import { accountId, all, found, ifBeyondAscii, one, parsed, refuse } from './procedure.ts';
import type { ProceduresOf } from './procedure.ts';

interface OfAccount {
  readonly account: BareJid;
}

const written = (exists: boolean, { account }: OfAccount): null => (exists ? null : refuse(noAccount(account)));

/** Changes a roster, and answers its new version. */
const changingRoster = (statement: string) => ({
  sql: `
    DECLARE _account bigint; _version bigint;
    BEGIN
      UPDATE account SET roster_version = greatest(roster_version + 1, (r->'at')::bigint) WHERE jid = r->>'account' RETURNING id, roster_version INTO _account, _version;
      IF FOUND THEN ${statement}; END IF;
      RETURN to_jsonb(_version);
    END`,
  reply: (version: number | null, { account }: OfAccount): number => version ?? refuse(noAccount(account)),
});

const isWanted = `(offline_waiting >= _waiting OR ${lastUncounted} IS NOT NULL)`;

/** A text as a part of a pattern of LIKE. */
const literal = (text: string): string => text.replace(/[\\%_]/g, '\\$&');

/** @internal */
export const accountProcedures: ProceduresOf<'account' | 'credentials' | 'roster' | 'document' | 'privacy'> = {
  'account.read': {
    sql: one(`
      SELECT ARRAY[waiting, guarded, CASE WHEN waiting > 0 THEN offline_shared + exempt_of(id) ELSE 0 END]
      FROM account, LATERAL (SELECT offline_waiting + count(*) ${uncountedSql}) AS counted (waiting)
      WHERE jid = r->>'account'`),
    reply: (row: readonly number[] | null) => {
      const [offline = 0, guarded, exempt = 0] = row ?? [];
      return { exists: row !== null, offline, ...(guarded === 1 && { guarded: true }), ...(exempt > 0 && { exempt }) };
    },
  },
  'account.list': {
    // PostgreSQL refuses these texts, and no account has such an address.
    send: ({ among }) => ({ among: among?.filter((each) => each.isWellFormed() && !each.includes('\0')) }),
    sql: `
      BEGIN
        IF r ? 'contact' THEN RETURN to_jsonb(ARRAY(
          SELECT holder FROM roster, LATERAL (SELECT jid FROM account WHERE id = roster.account LIMIT 1) AS own (holder)
          WHERE roster.jid = r->>'contact' AND substr(holder, strpos(holder, '@') + 1) = r->>'domain' ORDER BY holder));
        END IF;
        IF r ? 'naming' THEN RETURN to_jsonb(ARRAY(
          SELECT holder FROM (
            SELECT holder FROM (
              SELECT account FROM roster WHERE jid = r->>'naming'
              UNION SELECT account FROM privacy
              WHERE sign(strpos(lists, 'action="allow"')) = 1 AND strpos(lists, r->>'naming') > 0
            ) AS listing, LATERAL (SELECT jid FROM account WHERE id = listing.account LIMIT 1) AS own (holder)
            UNION SELECT owner FROM node_person, ${nodeOfPerson} WHERE jid = r->>'naming' AND strpos(owner, '@') > 0
          ) AS holders WHERE substr(holder, strpos(holder, '@') + 1) = r->>'domain' ORDER BY holder));
        END IF;
        IF r ? 'among' THEN RETURN to_jsonb(ARRAY(
          SELECT member FROM (SELECT DISTINCT jsonb_array_elements_text(r->'among')) AS named (wanted),
            LATERAL (SELECT jid FROM account WHERE jid = wanted LIMIT 1) AS own (member)
          WHERE substr(member, strpos(member, '@') + 1) = r->>'domain' ORDER BY member));
        END IF;
        ${ifBeyondAscii('jid', 'account')}
        RETURN to_jsonb(ARRAY(
          SELECT jid FROM account WHERE substr(jid, strpos(jid, '@') + 1) = r->>'domain' ORDER BY jid));
      END`,
  },
  'account.page': {
    send: ({ domain, search }) => ({ pattern: `%${literal(search)}%@${literal(domain)}` }),
    sql: `
      DECLARE _pattern text := r->>'pattern'; _after text := r->>'after'; _limit bigint := (r->'limit')::bigint;
        _waiting int := coalesce((r->>'hasOffline')::boolean, false)::int; _page text[]; _total bigint;
      BEGIN
        _page := ARRAY(
          SELECT jid FROM account WHERE jid LIKE _pattern AND ${isWanted} AND jid > _after
          ORDER BY jid LIMIT _limit);
        IF _after = '' AND cardinality(_page) < _limit THEN _total := cardinality(_page);
        ELSIF r->>'search' = '' AND _waiting = 0 THEN
          _total := (SELECT coalesce(sum(count), 0) FROM account_count WHERE domain = r->>'domain');
        ELSE _total := (SELECT count(*) FROM account WHERE jid LIKE _pattern AND ${isWanted});
        END IF;
        RETURN jsonb_build_object('accounts', _page, 'total', _total);
      END`,
  },
  'account.create': {
    send: ({ credentials }) => ({ credentials: JSON.stringify(credentials) }),
    sql: `
      DECLARE _account bigint;
      BEGIN
        INSERT INTO account (jid, roster_version, offline_sequence) VALUES (r->>'account', 0, 0) ON CONFLICT (jid) DO NOTHING RETURNING id INTO _account;
        IF NOT FOUND THEN RETURN 'false'; END IF;
        -- Only now: the insert may have waited for another node that has removed an account of this name.
        UPDATE account SET roster_version = retired.roster_version, offline_sequence = retired.offline_sequence FROM retired WHERE id = _account;
        INSERT INTO credentials (account, keys) VALUES (_account, r->>'credentials');
        RETURN 'true';
      END`,
  },
  'account.remove': {
    sql: `
      DECLARE _gone account; _texts bigint[] := ARRAY(SELECT shared FROM offline WHERE account = ${accountId});
      BEGIN
        IF r->>'onlyFromNodes' = 'true' THEN PERFORM leave_others_nodes(r->>'account'); RETURN 'false'; END IF;
        PERFORM catch_up(r->>'account');
        DELETE FROM account WHERE jid = r->>'account' RETURNING * INTO _gone;
        IF NOT FOUND THEN RETURN 'false'; END IF;
        -- An empty roster is another than the last one of the same name.
        UPDATE retired SET roster_version = greatest(roster_version, _gone.roster_version + 1), offline_sequence = greatest(offline_sequence, _gone.offline_sequence);
        PERFORM leave_archive(r->>'account'), leave_nodes(r->>'account'), release_texts(_texts);
        RETURN 'true';
      END`,
  },
  'credentials.read': { sql: one(`SELECT keys FROM credentials WHERE account = ${accountId}`), reply: parsed },
  'credentials.write': {
    send: ({ credentials, previous }) => ({
      credentials: JSON.stringify(credentials),
      previous: previous && JSON.stringify(previous),
    }),
    sql: found(`
      UPDATE credentials SET keys = r->>'credentials'
      WHERE account = ${accountId} AND keys = coalesce(r->>'previous', keys)`),
  },
  'credentials.survey': {
    sql: all(`
      SELECT jsonb_build_object('shapes', shapes, 'accounts', sum(count)) FROM account_count
      WHERE domain = r->>'domain' GROUP BY shapes HAVING sum(count) > 0`),
  },
  'roster.read': {
    sql: one(`
      SELECT jsonb_build_object('version', roster_version, 'records', ARRAY(SELECT record FROM roster WHERE roster.account = account.id ORDER BY roster.jid))
      FROM account WHERE jid = r->>'account'`),
    reply: (row: { version: number; records: string[] } | null) => ({
      version: row?.version ?? 0,
      records: row?.records.map(parsed<RosterRecord>) ?? [],
    }),
  },
  'roster.write': {
    send: ({ record }) => ({ jid: record.jid, record: JSON.stringify(record) }),
    ...changingRoster(
      "INSERT INTO roster (account, jid, record) VALUES (_account, r->>'jid', "
        + "r->>'record') ON CONFLICT (account, jid) DO UPDATE SET record = excluded.record",
    ),
  },
  'roster.remove': changingRoster("DELETE FROM roster WHERE account = _account AND jid = r->>'jid'"),
  'document.read': {
    sql: one(
      `SELECT xml FROM document WHERE account = ${accountId} AND `
        + `hashed(space) = hashed(r->>'space') AND hashed(key) = hashed(r->>'key')`,
    ),
  },
  'document.write': {
    sql: found(`
      INSERT INTO document (account, space, key, xml) SELECT id, r->>'space', r->>'key', r->>'xml' FROM account WHERE jid = r->>'account'
      ON CONFLICT (account, hashed(space), hashed(key)) DO UPDATE SET xml = excluded.xml`),
    reply: written,
  },
  'privacy.read': { sql: one(`SELECT lists FROM privacy WHERE account = ${accountId}`) },
  'privacy.write': {
    sql: `
      DECLARE _account bigint;
      BEGIN
        UPDATE account SET guarded = (r->>'xml' IS NOT NULL)::integer WHERE jid = r->>'account' RETURNING id INTO _account;
        IF NOT FOUND THEN RETURN 'false'; END IF;
        DELETE FROM privacy WHERE account = _account;
        INSERT INTO privacy (account, lists) SELECT _account, r->>'xml' WHERE r->>'xml' IS NOT NULL;
        RETURN 'true';
      END`,
    reply: written,
  },
};
