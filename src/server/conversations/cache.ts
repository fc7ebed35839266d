/** The summaries of an account's last list of conversations, as a document of the account. It has addresses and
 *  numbers, and no text. Each version says up to which entries it holds, so it doesn't matter which of two processes
 *  writes last, or that a write is lost. @module */
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Store } from '../../core/store/store.ts';
import { serialize } from '../../core/xml/writer.ts';
import type { Summary } from './summary.ts';

const space = 'urn:waystate:conversations:0';

/** Summaries by the address of their peer or room. */
export type Summaries = readonly (readonly [BareJid, Summary])[];

export interface Cache {
  /** Whose it is. After a change of the domain this differs, and the other addresses are void too. */
  readonly account: BareJid;
  /** The number in the account's archive up to which its peers are known. */
  readonly upTo: number;
  readonly chats: Summaries;
  readonly rooms: Summaries;
}

export const emptyCache = (account: BareJid): Cache => ({ account, upTo: 0, chats: [], rooms: [] });

export async function readCache(store: Store, account: BareJid): Promise<Cache> {
  const xml = await store.perform({ op: 'document.read', account, space, key: '' });
  const cache = xml === null ? undefined : (JSON.parse(parse(xml).getText()) as Cache);
  return cache?.account === account ? cache : emptyCache(account);
}

/** Writes a cache, unless it equals the one that was read. */
export async function writeCache(store: Store, cache: Cache, read: Cache): Promise<void> {
  const json = JSON.stringify(cache);
  if (json === JSON.stringify(read)) return;
  const xml = serialize(new Element('conversations', { xmlns: space }).t(json));
  await store.perform({ op: 'document.write', account: cache.account, space, key: '', xml });
}
