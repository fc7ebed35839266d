/** What an import leaves in a store for the server that opens it, so that the defaults neither delete nor hide what
 *  was imported. Not here: what the server makes of it (src/server/data/imported.ts). @module */
import { retentionOf } from '../config/retention.ts';
import { importNode, ServerList, unbounded } from './server-list.ts';
import type { Store } from './store.ts';

/** The notes of all imports of a domain. */
export interface ImportNotes {
  /** Messages were imported that the default of `archive.days` would delete. */
  readonly hasOldHistory: boolean;
  /** The domains of imported rooms, until a server has served one of them. */
  readonly roomDomains: readonly string[];
}

/** Whether the default of `archive.days` would delete a message. Both times are milliseconds since the epoch. */
export const isOldHistory = (at: number, now: number): boolean => at < now - retentionOf({});

/** The id of the note for `hasOldHistory`. Every other id is a domain of rooms, which `account move` renames too. */
const HISTORY = 'old history';

const listOf = (store: Store, domain: string): ServerList => new ServerList(store, domain, importNode, unbounded);

/** @param ids those of the list's items, the oldest first */
export const importNotesOf = (ids: readonly string[]): ImportNotes => ({
  hasOldHistory: ids.includes(HISTORY),
  roomDomains: ids.filter((id) => id !== HISTORY),
});

export const readImportNotes = async (store: Store, domain: string): Promise<ImportNotes> =>
  importNotesOf((await listOf(store, domain).read()).map(({ id }) => id));

/** @param at the time of the import, in milliseconds since the epoch */
export async function noteOldHistory(store: Store, domain: string, at: number): Promise<void> {
  await listOf(store, domain).write({ id: HISTORY, at, xml: '' });
}

/** @param at the time of the import, in milliseconds since the epoch */
export async function noteRoomDomain(store: Store, domain: string, at: number, id: string): Promise<void> {
  await listOf(store, domain).write({ id, at, xml: '' });
}

export async function forgetRoomDomains(store: Store, domain: string, ids: readonly string[]): Promise<void> {
  await listOf(store, domain).remove(ids);
}
