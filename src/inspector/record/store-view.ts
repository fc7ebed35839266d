/** What the store has now, for the inspector's pages. It is read only while a page is open, a few accounts at a time.
 *  Not here: the comparison (stored-account.ts). @module */
import { RangeSet } from '../../../machines/inbox/range-set.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { readAccountPage } from '../../core/store/account-pages.ts';
import type { AccountPage, Store } from '../../core/store/store.ts';
import type { LedgerPlace } from '../../core/watching/standing.ts';
import type { Fates } from './fates.ts';
import { clippedName, preparedBareOf, type FateEntry, type MessageEntry, type StoredState } from './message-entry.ts';
import { compare, readStoredAccount } from './stored-account.ts';
import type { StoreConfig, StoredAccount, StoredMessage } from './stored-account.ts';

/** A round reads so many accounts, and so many characters of each. It lists so many messages that were not recorded. */
const most = { accountsAtOnce: 20, characters: 50_000, unrecorded: 20, id: 200 };
/** So many accounts with stored messages are looked for when a page opens. */
const mostListed = 100;
const roundMs = 1_000;

/** The messages of an account that no client has received. */
export interface StoredCount {
  readonly count: number;
  /** The account has more than were read. */
  readonly hasMore: boolean;
}

interface Reading extends StoredCount {
  readonly states: ReadonlyMap<MessageEntry, StoredState | undefined>;
  readonly unrecorded: ReadonlyMap<number, FateEntry>;
  readonly isCut: boolean;
}

/** The homes of a process open at the same time, and share one request. */
const pendingLists = new WeakMap<Store, Promise<AccountPage>>();

export class StoreView {
  readonly #store: Store;
  readonly #config: StoreConfig;
  readonly #owns: (account: string) => boolean;
  readonly #fates: Fates;
  readonly #ledgers: () => Iterable<LedgerPlace>;
  #listed: AccountPage | undefined;
  #readings = new Map<string, Reading>();
  /** In which round each account was last asked for. */
  #rounds = new Map<string, number>();
  #roundAt = 0;
  #isReading = false;

  /** @param owns whether an account's home is the recorder's
   *  @param ledgers reads those in memory. Until their next save, the store takes live messages for waiting ones. */
  constructor(
    store: Store,
    config: StoreConfig,
    owns: (account: string) => boolean,
    fates: Fates,
    ledgers: () => Iterable<LedgerPlace>,
  ) {
    this.#ledgers = ledgers;
    this.#store = store;
    this.#config = config;
    this.#owns = owns;
    this.#fates = fates;
  }

  /** By bare JID; an account that is not read yet has none. */
  get counts(): ReadonlyMap<string, StoredCount> {
    return this.#readings;
  }

  /** Whether the store may have messages that are not listed. */
  get hasMore(): boolean {
    const isCut = [...this.#readings.values()].some((reading) => reading.isCut);
    return isCut || this.#listed === undefined || this.#listed.total > mostListed;
  }

  /** Recorded entries with their present states, and those that only the store has; the oldest first. */
  appliedTo(entries: readonly MessageEntry[]): readonly MessageEntry[] {
    const readings = [...this.#readings.values()];
    const states = new Map(readings.flatMap((reading) => [...reading.states]));
    const current = entries.map((entry) => (states.has(entry) ? { ...entry, stored: states.get(entry) } : entry));
    return [...readings.flatMap(({ unrecorded }) => [...unrecorded.values()]), ...current].sort((a, b) => a.at - b.at);
  }

  /** Begins a round, if one is due. While the store fails, the last readings stay.
   *  @param opened the accounts that pages show
   *  @param changed called when a reading differs from the last */
  refresh(opened: readonly string[], changed: () => void): void {
    if (this.#isReading || Math.abs(Date.now() - this.#roundAt) < roundMs) return;
    this.#roundAt = Date.now();
    this.#isReading = true;
    this.#round(opened, changed)
      .catch(() => {})
      .finally(() => (this.#isReading = false));
  }

  /** Forgets what would be out of date when somebody looks again. */
  rest(): void {
    this.#listed = undefined;
    this.#readings = new Map();
    this.#rounds = new Map();
  }

  async #round(opened: readonly string[], changed: () => void): Promise<void> {
    const [readings, rounds] = [this.#readings, this.#rounds];
    if (this.#listed === undefined) {
      const listed = await this.#list();
      if (readings !== this.#readings) return;
      this.#listed = listed;
      changed();
    }
    const recorded = this.#recorded();
    const wanted = new Set([...opened, ...[...recorded.keys()].reverse(), ...this.#listed.accounts].filter(this.#owns));
    for (const account of rounds.keys()) {
      if (wanted.has(account)) continue;
      rounds.delete(account);
      if (readings.delete(account)) changed();
    }
    const lastRoundOf = (account: string): number => (opened.includes(account) ? 0 : (rounds.get(account) ?? 0));
    const due = [...wanted].sort((a, b) => lastRoundOf(a) - lastRoundOf(b)).slice(0, most.accountsAtOnce);
    const read = async (account: string) => {
      rounds.set(account, this.#roundAt);
      return [
        account,
        await readStoredAccount(this.#store, this.#config, account as BareJid, most.characters),
      ] as const;
    };
    const results = await Promise.allSettled(due.map(read));
    const ledgers = new Map(Array.from(results.length > 0 ? this.#ledgers() : [], ({ of, stored }) => [of, stored]));
    const later = this.#recorded();
    for (const [account, stored] of results.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []))) {
      const [before, ranges] = [readings.get(account), ledgers.get(account)];
      const known = { earlier: recorded.get(account) ?? [], later: later.get(account) ?? [] };
      const reading = this.#readingOf(stored, known, ranges && new RangeSet(ranges), before);
      readings.set(account, reading);
      if (before === undefined || summaryOf(before) !== summaryOf(reading)) changed();
    }
  }

  #list(): Promise<AccountPage> {
    const range = { domain: this.#config.domain, search: '', after: '', limit: mostListed, hasOffline: true };
    const store = this.#store;
    const list = pendingLists.get(store) ?? readAccountPage(store, range).finally(() => pendingLists.delete(store));
    pendingLists.set(store, list);
    return list;
  }

  #recorded(): ReadonlyMap<string, readonly FateEntry[]> {
    const entries = this.#fates.stored.items.filter(({ fate }) => fate.reason?.code === 'offline');
    return Map.groupBy(entries, ({ fate }) => preparedBareOf(fate.to));
  }

  /** What was recorded during the read may be in it or not, so it gets no state, and is not listed a second time.
   *  @param recorded the entries from before the read, and those from after it
   *  @param positions those that wait in the store, if a ledger in memory tells */
  #readingOf(
    stored: StoredAccount,
    { earlier, later }: Record<'earlier' | 'later', readonly FateEntry[]>,
    positions: RangeSet | undefined,
    before: Reading | undefined,
  ): Reading {
    const headOf = ({ at, fate: { id, from } }: FateEntry) => ({ at, id, from });
    const waits = ({ sequence, isAside }: StoredMessage): boolean => positions?.has(sequence) ?? !isAside;
    const count = stored.messages.filter(waits).length;
    const hasMore = stored.hasMore && count < (positions?.size ?? Infinity);
    const { states } = compare(stored, earlier.map(headOf));
    const waiting = compare(stored, later.map(headOf)).unrecorded.filter(waits);
    const unrecorded = waiting.slice(0, most.unrecorded).map(({ sequence, at, ...name }): [number, FateEntry] => {
      const n = before?.unrecorded.get(sequence)?.n ?? this.#fates.nextNumber();
      const fate = { ...clippedName(name, most.id), fate: 'stored' } as const;
      return [sequence, { n, at, fate, decision: undefined, followUps: [], stored: stored.ifPresent }];
    });
    return {
      count,
      hasMore,
      states: new Map(earlier.map((entry, index) => [entry, states[index]])),
      unrecorded: new Map(unrecorded),
      isCut: hasMore || waiting.length > unrecorded.length,
    };
  }
}

const summaryOf = ({ count, isCut, states, unrecorded }: Reading): string =>
  JSON.stringify([count, isCut, [...states.values()], [...unrecorded.values()].map(({ n, stored }) => [n, stored])]);
