/** The migration that counts accounts by their domain and the shapes of their keys, as ../sqlite/schema-accounts.ts
 *  does. This text is never edited. @module */

/** The `KeyShape` of the keys in `value`. */
const keyShape = `jsonb_build_object('iterations', value->'iterations', 'salt', CASE
  WHEN CASE WHEN value->>'salt' ~ '^[A-Za-z0-9+/]{48}$'
    THEN encode(decode(value->>'salt', 'base64'), 'escape') ~ '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$' END
  THEN '"uuid"' ELSE to_jsonb(length(replace(value->>'salt', '=', '')) * 3 / 4) END)`;

const shapesOf = (keys: string): string => `(
  SELECT coalesce(jsonb_object_agg(key, ${keyShape}), '{}')
  FROM jsonb_each(${keys}::jsonb) WHERE value->>'storedKey' <> '!')`;

const domainOf = (jid: string): string => `substr(${jid}, strpos(${jid}, '@') + 1)`;

/** Counts rows of credentials. It skips those whose account is gone: the trigger on `account` has counted them. */
const counting = (rows: string, sign: '+' | '-'): string => `
  PERFORM waystate.count_accounts(domain, shapes, ${sign}count(*)) FROM (
    SELECT (SELECT ${domainOf('jid')} FROM waystate.account WHERE id = kept.account) AS domain,
      ${shapesOf('kept.keys')} AS shapes
    FROM ${rows} AS kept) AS changed
  WHERE domain IS NOT NULL GROUP BY domain, shapes;`;

const trigger = (name: string, when: string, statements: string): string => `
  CREATE FUNCTION ${name}() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN ${statements} RETURN OLD; END $$;
  CREATE TRIGGER ${name} ${when} EXECUTE FUNCTION ${name}();`;

/** @internal */
export const accountCounts = `
  -- A count is the sum of its rows. A node adds a row where another one holds those that there are, so none waits.
  CREATE TABLE account_count (domain text COLLATE "C" NOT NULL, shapes jsonb NOT NULL, count bigint NOT NULL);
  ALTER TABLE account_count REPLICA IDENTITY FULL;
  CREATE FUNCTION count_accounts(_domain text, _shapes jsonb, _change bigint) RETURNS void
  LANGUAGE plpgsql SET enable_seqscan = on AS $$
  DECLARE _row CURSOR FOR SELECT FROM waystate.account_count WHERE domain = _domain AND shapes = _shapes
    FOR UPDATE SKIP LOCKED;
  BEGIN
    OPEN _row; MOVE _row;
    IF FOUND THEN UPDATE waystate.account_count SET count = count + _change WHERE CURRENT OF _row;
    ELSE INSERT INTO waystate.account_count VALUES (_domain, _shapes, _change);
    END IF;
    CLOSE _row;
  END $$;

  -- One change for each statement: a copy of a store would otherwise leave a version of the row for each account.
  ${trigger('count_added_keys', 'AFTER INSERT ON credentials REFERENCING NEW TABLE AS added', counting('added', '+'))}
  ${trigger(
    'count_changed_keys',
    'AFTER UPDATE ON credentials REFERENCING OLD TABLE AS removed NEW TABLE AS added',
    counting('removed', '-') + counting('added', '+'),
  )}
  ${trigger(
    'count_removed_keys',
    'AFTER DELETE ON credentials REFERENCING OLD TABLE AS removed',
    counting('removed', '-'),
  )}
  ${trigger(
    'count_removed_account',
    'BEFORE DELETE ON account FOR EACH ROW',
    `PERFORM waystate.count_accounts(${domainOf('OLD.jid')}, ${shapesOf('keys')}, -1)
    FROM waystate.credentials WHERE account = OLD.id;`,
  )}

  -- The triggers have locked out all writers by now.
  DO $$ BEGIN ${counting('credentials', '+')} END $$;
`;
