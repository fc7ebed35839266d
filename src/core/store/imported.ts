/** What an import leaves in a store for the server that opens it, so that the defaults neither delete nor hide what
 *  was imported. Not here: what the server makes of it (src/server/data/imported.ts). @module */
import { Element, parse } from 'ltx';
import { retentionOf } from '../config/retention.ts';
import { serialize } from '../xml/writer.ts';
import { importNode, ServerList, unbounded } from './server-list.ts';
import type { Store } from './store.ts';

/** The notes of all imports of a domain. */
export interface ImportNotes {
  /** Messages were imported that the default of `archive.days` would delete. */
  readonly hasOldHistory: boolean;
  /** The domain of imported rooms, until a server has served it. */
  readonly roomDomain: string | undefined;
}

/** Whether the default of `archive.days` would delete a message. Both times are milliseconds since the epoch. */
export const isOldHistory = (at: number, now: number): boolean => at < now - retentionOf({});

const listOf = (store: Store, domain: string): ServerList | undefined =>
  ServerList.of(store, domain, importNode, unbounded);

export async function readImportNotes(store: Store, domain: string): Promise<ImportNotes> {
  const items = (await listOf(store, domain)?.read()) ?? [];
  const rooms = items.find(({ id }) => id === 'rooms');
  return { hasOldHistory: items.some(({ id }) => id === 'history'), roomDomain: rooms && parse(rooms.xml).attrs.jid };
}

/** @param at the time of the import, in milliseconds since the epoch */
export async function noteOldHistory(store: Store, domain: string, at: number): Promise<void> {
  await listOf(store, domain)?.write({ id: 'history', at, xml: '' });
}

/** @param at the time of the import, in milliseconds since the epoch */
export async function noteRoomDomain(store: Store, domain: string, at: number, jid: string): Promise<void> {
  await listOf(store, domain)?.write({ id: 'rooms', at, xml: serialize(new Element('rooms', { jid })) });
}

export async function forgetRoomDomain(store: Store, domain: string): Promise<void> {
  await listOf(store, domain)?.remove('rooms');
}
