/** The messages that wait in the store, without their text. The recorder knows only those that this process has stored
 *  lately. Not here: the operation (../operations/messages.ts). @module */
import { parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { readAccountPage } from '../../core/store/account-pages.ts';
import type { OfflineMessage, Store } from '../../core/store/store.ts';
import type { MessageRow } from '../../inspector/views/message.ts';

/** What one search reads: so many accounts, and so many characters of their oldest messages together. */
const most = { accounts: 100, characters: 500_000 };

const why = [
  { step: 'fate', text: 'It waits in the store until a client of the account fetches it.', spec: 'XEP-0160 §2' },
];

/** Parts of addresses, in lower case. */
export interface Search {
  readonly from: string;
  readonly to: string;
}

/** @param known the recorder's rows, which say more and are not repeated
 *  @returns `hasMore` if the store has messages that were not read */
export async function storedMessages(store: Store, domain: string, { from, to }: Search, known: readonly MessageRow[]) {
  const [search = ''] = `@${domain}`.includes(to) ? [] : to.split('@');
  const { accounts, total } = await readAccountPage(store, {
    domain,
    search,
    after: '',
    limit: most.accounts,
    hasOffline: true,
  });
  const maxBytes = Math.floor(most.characters / accounts.length);
  const pages = await Promise.all(
    accounts.map(async (account) => ({ account, ...(await store.perform({ op: 'offline.read', account, maxBytes })) })),
  );
  const recorded = Map.groupBy(
    known.filter(({ fate }) => fate === 'stored' || fate === 'waiting'),
    keyOf,
  );
  const rows = pages
    .flatMap(({ account, messages }) => messages.map((message) => rowOf(account, message)))
    .filter((row) => row.from.toLowerCase().includes(from) && row.to.toLowerCase().includes(to))
    // Of messages that look alike, the recorder has the newest.
    .reverse()
    .filter((row) => recorded.get(keyOf(row))?.pop() === undefined);
  return { rows, hasMore: total > accounts.length || pages.some(({ more }) => more) };
}

const keyOf = ({ from, to, id }: MessageRow): string => JSON.stringify([from, to.split('/', 1)[0], id]);

function rowOf(account: BareJid, { sequence, at, xml }: OfflineMessage): MessageRow {
  const { from = '', to = '', id = '', type = 'normal' } = parse(xml).attrs;
  const name = { type, id, from, to: to.startsWith(`${account}/`) ? to : account };
  return { n: sequence, at, ...name, fate: 'stored', reason: 'offline', summary: 'waits in the store', why, stops: [] };
}
