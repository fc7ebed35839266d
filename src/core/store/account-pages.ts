/** A page of a domain's accounts, for administrators. A store that can't cut one is asked for all accounts. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Store } from './store.ts';

/** Which accounts are wanted: the first `limit` behind the address `after` whose localparts contain `search`. */
export interface AccountRange {
  readonly domain: string;
  readonly search: string;
  readonly after: string;
  readonly limit: number;
  /** Only those for which offline messages wait. A store may give others too. */
  readonly hasOffline?: boolean;
}

/** The accounts in the order in which the store sorts texts, and how many match the search on all pages. */
export interface AccountPage {
  readonly accounts: readonly BareJid[];
  readonly total: number;
}

/** What a store answers if it has `pagesAccounts: true`. */
export interface PagingOperations {
  'account.page': { request: AccountRange; reply: AccountPage };
}

interface PagingStore {
  readonly pagesAccounts: true;
  perform(request: { readonly op: 'account.page' } & AccountRange): Promise<AccountPage>;
}

const isPaging = (store: object): store is PagingStore => 'pagesAccounts' in store && store.pagesAccounts === true;

/** Reads a page from any store. */
export async function readAccountPage(store: Store, range: AccountRange): Promise<AccountPage> {
  const paging: object = store;
  if (isPaging(paging)) return paging.perform({ op: 'account.page', ...range });
  return accountPageOf(await store.perform({ op: 'account.list', domain: range.domain }), range);
}

/** Cuts a page out of all accounts of the domain.
 *  @param further accounts that match whatever their localparts are */
export function accountPageOf(
  all: readonly BareJid[],
  { search, after, limit }: AccountRange,
  further?: Pick<Set<string>, 'has'>,
): AccountPage {
  const found = all.filter(
    (account) => account.slice(0, account.indexOf('@')).includes(search) || further?.has(account),
  );
  const behind = found.filter((account) => account > after).sort();
  return { accounts: behind.slice(0, limit), total: found.length };
}
