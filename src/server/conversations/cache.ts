/** The summaries of an account's conversations in one document of the account, which a store may have in place of rows.
 *  Her first list converts them to rows, and empties the document. @module */
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Store } from '../../core/store/store.ts';
import { serialize } from '../../core/xml/writer.ts';
import type { Summary } from './summary.ts';

const space = 'urn:waystate:conversations:0';

/** Summaries by the address of their peer or room. */
type Summaries = readonly (readonly [BareJid, Summary])[];

export interface Cache {
  /** Whose it is. After a change of the domain this differs, and the other addresses are void too. */
  readonly account: BareJid;
  /** The number in the account's archive up to which its peers are known. */
  readonly upTo: number;
  readonly chats: Summaries;
  readonly rooms: Summaries;
}

const emptyCache = (account: BareJid): Cache => ({ account, upTo: 0, chats: [], rooms: [] });

export async function readCache(store: Store, account: BareJid): Promise<Cache> {
  const xml = await store.perform({ op: 'document.read', account, space, key: '' });
  const cache = xml === null ? undefined : (JSON.parse(parse(xml).getText()) as Cache);
  return cache?.account === account ? cache : emptyCache(account);
}

/** Empties a cache that was read, unless it is empty. */
export async function clearCache(store: Store, read: Cache): Promise<void> {
  const json = JSON.stringify(emptyCache(read.account));
  if (json === JSON.stringify(read)) return;
  const xml = serialize(new Element('conversations', { xmlns: space }).t(json));
  await store.perform({ op: 'document.write', account: read.account, space, key: '', xml });
}
