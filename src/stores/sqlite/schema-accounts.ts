/** The migration that counts accounts by their domain and the shapes of their keys, so that a start, a status and a
 *  list read a few rows in place of all accounts. Triggers keep the counts, whoever writes. As a part of a migration,
 *  this text is never edited. ../key-survey.ts has the same rule for shapes in JavaScript. @module */

const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';
const uuid = [8, 4, 4, 4, 12].map((digits) => '[0-9a-f]'.repeat(digits)).join('-');
const salt = "(family.value ->> 'salt')";

/** The 36 bytes of a salt of 48 characters, since SQLite has no function that decodes base64. */
const decodedSalt = `(
  SELECT group_concat(char(bits >> 16, bits >> 8 & 255, bits & 255), '') FROM (
    SELECT ${[1, 2, 3, 4]
      .map((place) => `((instr('${alphabet}', substr(${salt}, quad.key * 4 + ${place}, 1)) - 1) << ${24 - 6 * place})`)
      .join(' | ')} AS bits
    FROM json_each('[0,0,0,0,0,0,0,0,0,0,0,0]') AS quad))`;

/** The JSON of `KeyGroup['shapes']`. */
const shapesOf = (keys: string): string => `(
  SELECT json_group_object(family.key, json_object('iterations', family.value ->> 'iterations', 'salt',
    CASE WHEN length(${salt}) = 48 AND ${decodedSalt} GLOB '${uuid}' THEN 'uuid'
    ELSE length(replace(${salt}, '=', '')) * 3 / 4 END))
  FROM json_each(iif(json_valid(${keys}), ${keys}, '{}')) AS family WHERE family.value ->> 'storedKey' <> '!')`;

const counting = (jid: string, keys: string, change: number, rows: string): string => `
  INSERT INTO account_count (domain, shapes, count)
  SELECT substr(${jid}, instr(${jid}, '@') + 1), ${shapesOf(keys)}, ${change} FROM ${rows}
  ON CONFLICT (domain, shapes) DO UPDATE SET count = count + excluded.count;`;

const ofKeys = (row: 'old' | 'new'): string =>
  counting('jid', `${row}.keys`, row === 'new' ? 1 : -1, `account WHERE account.id = ${row}.account`);
const ofAccount = (row: 'old' | 'new'): string =>
  counting(`${row}.jid`, 'keys', row === 'new' ? 1 : -1, `credentials WHERE account = ${row}.id`);

/** @internal */
export const accountCounts = `
  CREATE TABLE account_count (
    domain TEXT NOT NULL,
    shapes TEXT NOT NULL,
    count INTEGER NOT NULL,
    PRIMARY KEY (domain, shapes)
  ) STRICT, WITHOUT ROWID;
  ${counting('jid', 'keys', 1, 'credentials JOIN account ON account.id = account WHERE true')}

  CREATE TRIGGER count_added_keys AFTER INSERT ON credentials BEGIN ${ofKeys('new')} END;
  CREATE TRIGGER count_changed_keys AFTER UPDATE ON credentials BEGIN ${ofKeys('old')} ${ofKeys('new')} END;
  CREATE TRIGGER count_removed_keys AFTER DELETE ON credentials BEGIN ${ofKeys('old')} END;
  -- The keys that go with their account no longer find its domain.
  CREATE TRIGGER count_removed_account BEFORE DELETE ON account BEGIN ${ofAccount('old')} END;
  CREATE TRIGGER count_moved_account AFTER UPDATE OF jid ON account BEGIN ${ofAccount('old')} ${ofAccount('new')} END;
`;
