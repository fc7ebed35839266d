/** Archives the messages of a whole group with a few statements, in place of a few for each entry. Not here: entries
 *  that also wait for their account, which go one by one (archive.ts). @module */
import type { ArchiveEntry } from '../../core/store/archive-operations.ts';
import { firstAt, partsOf, timeOfSql, toleranceMs } from '../archive.ts';
import { drawNumbers, held, lastNumber } from './archive.ts';
import { eventLineSql } from './events.ts';
import { define } from './procedure.ts';
import type { Use } from './procedure.ts';

/** A request as the database is sent it.
 *  @internal */
export interface Sendable {
  /** A JSON object; with `rows`, that many JSON arrays and commas between them. */
  readonly text: string;
  /** How many entries there are, if the request can share its statements with others. */
  readonly rows?: number | undefined;
  /** Later entries may pass the request in a transaction, since that changes the outcome of neither. */
  readonly isApart?: boolean | undefined;
}

/** The entries of a request as rows; undefined where they have to go one by one.
 *  @internal */
export function rowsOf(entries: readonly ArchiveEntry[]): Sendable | undefined {
  const isSingular = ({ offline, log, at }: ArchiveEntry): boolean =>
    offline !== undefined || log?.room !== undefined || !Number.isSafeInteger(at);
  if (entries.length === 0 || entries.some(isSingular)) return undefined;
  const rows = entries.map(({ owner, peer, sender, xml, formerId, at, eventJson, log }, index) => {
    // UTF-8 has no lone surrogates.
    const [bare, resource] = partsOf(peer.toWellFormed());
    // The two sides of a message have one text, and to parse it is much of what a row costs.
    const text = xml === entries[index - 1]?.xml ? null : xml.toWellFormed();
    const [own, author, former] = [owner.toWellFormed(), sender?.toWellFormed(), formerId?.toWellFormed()];
    const row = [own, bare, resource, author, text, former, at, firstAt(at), log?.position];
    return eventJson === undefined ? row : [...row, eventJson];
  });
  return { text: JSON.stringify(rows).slice(1, -1), rows: rows.length };
}

/** Rows that are sent as one request. */
interface Joint {
  readonly index: number;
  readonly texts: string[];
  rows: number;
}

/** Joins the rows of neighbouring requests.
 *  @returns the requests to send, and a function that makes one answer for each given request of theirs
 *  @internal */
export function joined(group: readonly Sendable[]): {
  readonly texts: readonly string[];
  readonly split: (answers: readonly unknown[]) => readonly unknown[];
} {
  const sent: (string | Joint)[] = [];
  let entries: Joint | undefined;
  const places = group.map(({ text, rows, isApart }): readonly [index: number, from?: number, to?: number] => {
    if (rows === undefined) {
      if (isApart !== true) entries = undefined;
      return [sent.push(text) - 1];
    }
    entries ??= sent[sent.length] = { index: sent.length, texts: [], rows: 0 };
    entries.texts.push(text);
    return [entries.index, entries.rows, (entries.rows += rows)];
  });
  return {
    texts: sent.map((each) =>
      typeof each === 'string' ? each : `{"op":"archive.rows","rows":[${each.texts.join()}]}`,
    ),
    split: (answers) =>
      places.map(([index, from, to]) => {
        if (from === undefined) return answers[index];
        const answer = answers[index] as readonly (number | null)[];
        return answer.slice(from, to).map((id) => (id === null ? 'no-owner' : { id }));
      }),
  };
}

/** Finds the numbers of owners or peers by their addresses. */
const numbersOf = (table: 'owner' | 'peer', use: Use): string =>
  `ARRAY(SELECT (SELECT id FROM ${table} WHERE jid = wanted ${held(use)}) FROM unnest(_${table}_jids) AS wanted)`;

/** The function that archives rows, and answers the number of each: null where there is no such owner. Numbers
 *  follow `numberAt` (../archive.ts). A row without a text has that of the row before it.
 *  @internal */
export const appendFunction = (use: Use): string =>
  define(
    'append_rows(_rows jsonb) RETURNS jsonb',
    `
    DECLARE
      _owner_jids text[]; _peer_jids text[]; _texts text[]; _leasts bigint[]; _owners bigint[]; _peers bigint[];
      _ids bigint[]; _count bigint; _id bigint; _last bigint; _has_events boolean; _rooms text[];
    BEGIN
      SELECT array_agg(value->>0), array_agg(value->>1), array_agg(value->>4), array_agg((value->7)::bigint),
        bool_or(jsonb_array_length(value) > 9),
        array_agg(value->>0) FILTER (WHERE value->0 = value->1)
      INTO _owner_jids, _peer_jids, _texts, _leasts, _has_events, _rooms FROM jsonb_array_elements(_rows);
      _owners := ${numbersOf('owner', use)};
      IF array_position(_owners, NULL) IS NOT NULL THEN
        INSERT INTO owner (jid) SELECT DISTINCT wanted FROM unnest(_owner_jids, _owners) AS entry (wanted, known)
        WHERE known IS NULL AND coalesce(
          (SELECT true FROM account WHERE jid = wanted ${held(use)}),
          (SELECT true FROM room WHERE jid = wanted ${held(use)}))
        ORDER BY wanted ON CONFLICT (jid) DO UPDATE SET jid = excluded.jid;
        _owners := ${numbersOf('owner', use)};
      END IF;
      _peers := ${numbersOf('peer', use)};
      IF array_position(_peers, NULL) IS NOT NULL THEN
        INSERT INTO peer (jid) SELECT DISTINCT wanted
        FROM unnest(_peer_jids, _peers, _owners) AS entry (wanted, known, owner)
        WHERE known IS NULL AND owner IS NOT NULL ORDER BY wanted ON CONFLICT (jid) DO UPDATE SET jid = excluded.jid;
        _peers := ${numbersOf('peer', use)};
      END IF;
      -- First the numbers as if there were none before, then above the last one.
      _id := 0; _count := 0; _ids := array_fill(NULL::bigint, ARRAY[cardinality(_owners)]);
      FOR _n IN 1 .. cardinality(_owners) LOOP
        IF _texts[_n] IS NULL THEN _texts[_n] := _texts[_n - 1]; END IF;
        CONTINUE WHEN _owners[_n] IS NULL;
        _id := greatest(_id + 1, _leasts[_n]); _ids[_n] := _id; _count := _count + 1;
      END LOOP;
      IF _count = 0 THEN RETURN to_jsonb(_ids); END IF;
      ${use === 'shared' ? drawNumbers('_count') : `SELECT ${lastNumber} INTO _last FROM retired;`}
      FOR _n IN 1 .. cardinality(_owners) LOOP
        CONTINUE WHEN _owners[_n] IS NULL;
        _last := greatest(_last + 1, _ids[_n]); _ids[_n] := _last;
      END LOOP;
      INSERT INTO archive (id, owner, peer, resource, sender, xml, former_id, position, accepted)
      SELECT id, owner, peer, value->>2, value->>3, xml, value->>5, (value->>8)::bigint,
        CASE WHEN ${timeOfSql('id')} - (value->6)::bigint > ${toleranceMs} THEN (value->6)::bigint END
      FROM ROWS FROM (jsonb_array_elements(_rows), unnest(_ids), unnest(_owners), unnest(_peers), unnest(_texts))
        AS entry (value, id, owner, peer, xml)
      WHERE id IS NOT NULL;
      IF _rooms IS NOT NULL THEN PERFORM mark_stale(room) FROM unnest(_rooms) AS room GROUP BY room; END IF;
      IF _has_events THEN
        INSERT INTO event (at, lines)
        SELECT min((value->6)::bigint), string_agg(${eventLineSql('value->>0', 'id', 'value->>9')}, '')
        FROM ROWS FROM (jsonb_array_elements(_rows), unnest(_ids)) AS entry (value, id)
        WHERE id IS NOT NULL AND jsonb_array_length(value) > 9 HAVING count(*) > 0;
      END IF;
      RETURN to_jsonb(_ids);
    END`,
  );
