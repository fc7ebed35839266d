/** Names and ids as the keys of a database, whose texts hold neither NUL nor half of a surrogate pair. @module */

const MARK = '\u0001';

/** Keys that `keyOf` never gives, since a quotation mark follows its mark. `logs` is a prefix of a room's key. */
export const reserved = {
  version: `${MARK}version`,
  owner: `${MARK}owner`,
  handover: `${MARK}handover`,
  logs: `${MARK}log `,
} as const;

/** The text itself, unless a database would change or refuse it. */
export const keyOf = (text: string): string =>
  text.includes('\0') || text.startsWith(MARK) || !text.isWellFormed() ? MARK + JSON.stringify(text) : text;

export function textOf(key: unknown): string {
  const text = String(key);
  return text.startsWith(MARK) ? (JSON.parse(text.slice(MARK.length)) as string) : text;
}
