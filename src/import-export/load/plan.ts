/** Decides which staged accounts and rooms are imported. What the store has is never overwritten, unless an interrupted
 *  import has left it unfinished. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { isDisabledMark, readDisabled } from '../../core/accounts/disabled.ts';
import type { ScramFamily } from '../../core/store/keys.ts';
import type { RoomRecord, Store } from '../../core/store/store.ts';
import type { Collector } from '../collect/collector.ts';
import { subscribersOf } from '../collect/subscribers.ts';
import { familiesIn, familiesOf, isUnfinished } from './credentials.ts';
import type { Hashing } from './credentials.ts';

/** The option that marks a room until its archive is written. */
export const unfinishedRoom = 'waystate#importing';

const warnings = {
  banned:
    'The old server keeps out these users, but their accounts exist here already and are enabled. Disable them with '
    + '`waystate account disable`:',
  spellings: 'These accounts would have one address here, so none of them is imported. Rename one in the export:',
  undeclared:
    'The export has data of users without an account. If they are in LDAP, set the key ldap and import again.',
};

export interface Plan {
  /** The accounts and rooms in the export, each with the reason for which it is skipped, or undefined. */
  readonly accounts: ReadonlyMap<BareJid, string | undefined>;
  readonly rooms: ReadonlyMap<BareJid, string | undefined>;
  /** Those that are imported in the place of what an interrupted import has left. */
  readonly leftovers: ReadonlySet<BareJid>;
  /** The hashes of each account of the domain after the import. */
  readonly families: ReadonlyMap<BareJid, readonly ScramFamily[]>;
  /** Whether the export says which accounts the old server has. With a directory it doesn't. */
  readonly listsAccounts: boolean;
  /** The domain that the rooms had; undefined if neither a room nor a bookmark tells. */
  readonly roomDomain: string | undefined;
}

const domainOf = (jid: BareJid): string => jid.slice(jid.indexOf('@') + 1);

/** @param hasDirectory whether the server checks logins against LDAP */
export async function planOf(
  collector: Collector,
  store: Store,
  hashing: Hashing,
  hasDirectory: boolean,
): Promise<Plan> {
  const { staging, tally, options } = collector;
  const leftovers = new Set<BareJid>();
  const families = new Map<BareJid, readonly ScramFamily[]>();
  const accounts = new Map<BareJid, string | undefined>();
  const existing = await store.perform({ op: 'account.list', domain: options.domain });
  for (const account of existing) {
    const credentials = await store.perform({ op: 'credentials.read', account });
    if (credentials !== null && isUnfinished(credentials)) leftovers.add(account);
    else families.set(account, credentials === null ? [] : familiesIn(credentials));
  }
  // A server that asks a directory such as LDAP has no accounts of its own, only their data. It may have a
  // few beside them, such as Openfire's `admin`.
  const declared = new Set(hasDirectory ? [] : staging.owners('account'));
  const owners = staging.owners('account', 'contact', 'request', 'vcard', 'private', 'privacy', 'offline', 'node');
  const staged = staging.owners('room');
  const given = options.roomDomain;
  // Another domain for rooms would hide those that the server has.
  const hasRooms = given !== false && (await store.perform({ op: 'room.list', domain: given })).length > 0;
  const roomDomain = hasRooms ? given : roomDomainOf(collector, staged);
  // A directory's user may have no other data than her subscriptions, which need an account.
  const served = declared.size > 0 ? [] : staged.filter((room) => domainOf(room) === roomDomain);
  const subscribers = subscribersOf(collector, served);
  for (const account of new Set([...owners, ...subscribers, ...collector.latest.keys()].sort())) {
    if (domainOf(account) !== options.domain) continue;
    const spellings = [...staging.all('spelling', account)].map(([name]) => name);
    if (families.has(account)) {
      accounts.set(account, 'the account exists already');
      if (staging.get('disabled', account) && !isDisabledMark(await store.perform(readDisabled(account))))
        tally.warn(warnings.banned, account);
    } else if (spellings.length > 1) {
      // One account for both would give each person the other's messages.
      accounts.set(account, 'several accounts of the export have this address');
      tally.warn(warnings.spellings, spellings.join(', '));
    } else if (declared.size > 0 && !declared.has(account)) {
      accounts.set(account, 'the old server has no such account');
      tally.warn(warnings.undeclared);
    } else {
      accounts.set(account, undefined);
      families.set(account, familiesOf(staging, account, hashing));
    }
  }
  if (hasRooms && staged.some((room) => domainOf(room) !== given))
    tally.warn(`This server has rooms at ${given}. It has one domain for rooms, so changing rooms.domain hides them.`);
  const rooms = new Map<BareJid, string | undefined>();
  for (const room of staged) {
    const record = await store.perform({ op: 'room.read', room });
    if (domainOf(room) !== roomDomain) rooms.set(room, 'the server has one domain for rooms; choose it with --muc');
    else rooms.set(room, record === null || isLeftover(record) ? undefined : 'the room exists already');
    if (record !== null && isLeftover(record)) leftovers.add(room);
  }
  return { accounts, rooms, leftovers, families, listsAccounts: declared.size > 0, roomDomain };
}

const isLeftover = ({ options }: RoomRecord): boolean => unfinishedRoom in options;

/** The configured domain if it has rooms; otherwise the one with the most rooms, or else the most bookmarks. */
function roomDomainOf({ options, bookmarkedDomains }: Collector, rooms: readonly BareJid[]): string | undefined {
  const counts = new Map(rooms.length > 0 ? [] : bookmarkedDomains);
  for (const domain of rooms.map(domainOf)) counts.set(domain, (counts.get(domain) ?? 0) + 1);
  if (rooms.length > 0 && options.roomDomain !== false && counts.has(options.roomDomain)) return options.roomDomain;
  return [...counts].sort(([, a], [, b]) => b - a)[0]?.[0];
}
