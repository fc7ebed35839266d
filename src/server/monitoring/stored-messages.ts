/** The messages that wait in the store, without their text. The recorder knows only those that this process has stored
 *  lately, and not whether they are still there. Not here: the operation (../operations/messages.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { readAccountPage } from '../../core/store/account-pages.ts';
import type { Store } from '../../core/store/store.ts';
import { preparedBareOf } from '../../inspector/record/message-entry.ts';
import { compare, readStoredAccount } from '../../inspector/record/stored-account.ts';
import type { StoreConfig, StoredMessage } from '../../inspector/record/stored-account.ts';
import type { MessageRow } from '../../inspector/views/message.ts';
import { unrecordedStep, unrecordedSummary, withState } from '../../inspector/views/stored-state.ts';

/** What one search reads: so many accounts beside those of recorded messages, and so many characters of their oldest
 *  messages together. */
const most = { accounts: 100, characters: 500_000 };

/** A delivered message is in the store too, until its receipt is confirmed and saved: as a rule for less than this. */
const unconfirmedMs = 15_000;

/** Parts of addresses, in lower case. */
export interface Search {
  readonly from: string;
  readonly to: string;
}

/** @param known the recorder's rows, the newest first
 *  @param storedSince since when the recorder knows each message that was stored for want of a client
 *  @returns these rows as they stand now, and those of messages that only the store has; `hasMore` if the store has
 *    messages that were not read */
export async function withStoredMessages(
  store: Store,
  config: StoreConfig,
  { from, to }: Search,
  known: readonly MessageRow[],
  storedSince: number,
) {
  const { domain } = config;
  const deliveredSince = Math.max(storedSince, Date.now() - unconfirmedMs);
  const [search = ''] = `@${domain}`.includes(to) ? [] : to.split('@');
  const page = await readAccountPage(store, { domain, search, after: '', limit: most.accounts, hasOffline: true });
  const isUnsettled = ({ fate }: MessageRow): boolean => fate === 'stored' || fate === 'waiting';
  const recorded = Map.groupBy(known.filter(isUnsettled).reverse(), (row) => preparedBareOf(row.to) as BareJid);
  const recipients = known.flatMap((row) => (row.fate === 'stored' ? (preparedBareOf(row.to) as BareJid) : []));
  const accounts = new Set([...page.accounts, ...recipients]);
  const maxBytes = Math.floor(most.characters / accounts.size);
  const read = async (account: BareJid) => {
    const stored = await readStoredAccount(store, config, account, maxBytes);
    const own = recorded.get(account) ?? [];
    const { states, unrecorded } = compare(stored, own);
    const found = unrecorded
      .filter(({ at, isAside }) => isAside || at < deliveredSince)
      .map((message) => withState(rowOf(message), stored.ifPresent))
      .filter((row) => row.from.toLowerCase().includes(from) && row.to.toLowerCase().includes(to));
    return { states: own.map((row, index) => [row, states[index]] as const), found, hasMore: stored.hasMore };
  };
  const readings = await Promise.all([...accounts].map(read));
  const states = new Map(readings.flatMap((reading) => reading.states));
  return {
    rows: [
      ...known.map((row) => (row.fate === 'stored' ? withState(row, states.get(row)) : row)),
      ...readings.flatMap(({ found }) => found),
    ],
    hasMore: page.total > page.accounts.length || readings.some(({ hasMore }) => hasMore),
  };
}

function rowOf({ sequence, at, type, id = '', from = '', to }: StoredMessage): MessageRow {
  const status = { fate: 'stored', reason: 'offline', summary: unrecordedSummary };
  return { n: sequence, at, type, id, from, to, ...status, why: [unrecordedStep], stops: [] };
}
