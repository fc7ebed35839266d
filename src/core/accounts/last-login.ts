/** The time of an account's last login. It is a document of the account, so every store can keep it. Not here: when it
 *  is written (src/server/monitoring/last-logins.ts). @module */
import { parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { StoreRequest } from '../store/store.ts';

const document = { space: 'urn:waystate:login', key: '' } as const;

/** The store request that reads the time; {@link lastLoginIn} interprets the reply. */
export const readLastLogin = (account: BareJid): Extract<StoreRequest, { op: 'document.read' }> => ({
  op: 'document.read',
  account,
  ...document,
});

/** @returns milliseconds since the epoch; undefined when no login is stored */
export const lastLoginIn = (xml: string | null): number | undefined =>
  xml === null ? undefined : Number(parse(xml).attrs['at']);

/** The store request that writes the time, in milliseconds since the epoch. */
export function writeLastLogin(account: BareJid, at: number): Extract<StoreRequest, { op: 'document.write' }> {
  return { op: 'document.write', account, ...document, xml: `<login xmlns="${document.space}" at="${at}"/>` };
}
