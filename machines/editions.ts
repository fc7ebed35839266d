/** The editions: each is the table of defaults that one release recommends (DESIGN D24). A released table never
 *  changes, so a new switch joins the next one. Not here: what a core takes from its store
 *  (src/core/config/edition.ts). @module */

/** The name of a table of defaults. Give a new program the newest one. A key that you set wins over the edition, and a
 *  program without an edition keeps the defaults of 0.6.0.
 *  @example
 *  const edition: Edition = '0.10';
 *  initialAccount({ edition }).settings.window; // 100 */
export type Edition = '0.7' | '0.8' | '0.9' | '0.10';

/** The edition of the server, the simulators and the inspector. */
export const NEWEST_EDITION = '0.10' as const satisfies Edition;

const edition07 = {
  account: { storeRanges: true, window: 100, queueLimit: 10_000 },
  accounts: { storeTimeout: 10_000, storeAttempts: 5, storeConcurrency: 64 },
  hub: { roomLogs: true },
  core: {
    keepsStored: true,
    postponesWait: true,
    promptAcks: true,
    pipelinesAcks: true,
    padsShortCounts: true,
    awaitsLogin: true,
    keepsMissed: true,
    keepsFollowed: true,
    storesLastSeen: true,
    storesRemovals: true,
    roomSubscriptions: true,
  },
  /** Settings of a core that are on if its store has the named flag. */
  store: {
    offlineRanges: 'offlineRanges',
    indexesRooms: 'indexesRooms',
    indexesConversations: 'indexesConversations',
    indexesOffline: 'indexesOffline',
    pagesAccounts: 'pagesAccounts',
    storesGroups: 'keepsNodes',
    recordsRemovals: 'keepsNodes',
  },
  driver: { confirmsWrites: true },
} as const;

const edition08 = { ...edition07, store: { ...edition07.store, sharesEvents: 'sharesEvents' } } as const;

/** The defaults of each edition, by the part that reads them. */
export const editions = {
  '0.7': edition07,
  '0.8': edition08,
  '0.9': edition08,
  '0.10': {
    ...edition08,
    accounts: { ...edition08.accounts, sharesCommits: true },
    core: { ...edition08.core, convertsVcards: true },
    stanzaHost: { silenceMs: 30_000, bindMs: 30_000, screensStanzaIds: true },
  },
} as const satisfies Record<Edition, object>;

/** The defaults of an edition; undefined for a program that names none.
 *  @throws RangeError for an unknown edition */
export function defaultsOf(edition: Edition | undefined): (typeof editions)[Edition] | undefined {
  if (edition === undefined) return undefined;
  if (typeof edition === 'string' && Object.hasOwn(editions, edition)) return editions[edition];
  const known = Object.keys(editions).map((name) => `'${name}'`);
  const given = typeof edition === 'string' ? `'${edition}'` : `${String(edition)}, which is not a string`;
  throw new RangeError(`Unknown edition ${given}. The known editions are: ${known.join(', ')}.`);
}
