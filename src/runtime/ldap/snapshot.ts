/** What the server knows of the directory. It is one item of a node that the server's domain owns: so it is replaced
 *  atomically, all processes read the same, and it outlasts a restart while the directory is down. Not here: when it is
 *  renewed (src/server/logins/ldap-sync.ts). @module */
import { createHash } from 'node:crypto';
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Store } from '../../core/store/store.ts';
import { serialize } from '../../core/xml/writer.ts';
import type { Listing } from './listing.ts';

/** Users are localparts, so that a snapshot survives a change of the domain. All lists are sorted. */
export interface Snapshot {
  readonly users: readonly (readonly [localpart: string, displayName: string])[];
  readonly groups: readonly (readonly [name: string, members: readonly string[]])[];
  /** The accounts that the directory doesn't have, and whose sessions have been ended. */
  readonly absent: readonly string[];
}

/** A snapshot, and the hash under which it is stored. */
export interface StoredSnapshot extends Snapshot {
  readonly id: string;
}

const node = 'urn:waystate:ldap';

/** The snapshot after an answer of the directory. A complete answer replaces what was known; a partial one removes
 *  only those whom it lists as disabled.
 *  @param accounts the accounts from before the search began. One that a login has created since may be missing from
 *  the answer, although the directory has it.
 *  @param found the accounts that a partial answer lacks, and that the directory has all the same */
export function nextSnapshot(
  former: Snapshot | undefined,
  listing: Listing,
  accounts: readonly string[],
  found: readonly string[],
): Snapshot {
  const absent = new Set(former?.absent);
  for (const name of found) absent.delete(name);
  const kept =
    listing.usersGap === undefined
      ? []
      : [...accounts.filter((name) => !absent.has(name)).map((name) => [name, ''] as const), ...(former?.users ?? [])];
  const users = new Map([...kept.filter(([name]) => !listing.disabled.has(name)), ...listing.users]);
  const groups = new Map(listing.groups);
  for (const [name, members] of listing.groupsGap === undefined ? [] : (former?.groups ?? []))
    groups.set(name, new Set([...members.filter((member) => users.has(member)), ...(groups.get(name) ?? [])]));
  return {
    users: sorted(users),
    groups: sorted(groups).map(([name, members]) => [name, [...members].sort()]),
    absent: accounts.filter((name) => !users.has(name)).sort(),
  };
}

const sorted = <T>(map: ReadonlyMap<string, T>): [string, T][] =>
  [...map].sort(([one], [other]) => (one < other ? -1 : 1));

/** Stores a snapshot, unless it is the one with the id `known`.
 *  @returns whether it has been written */
export async function writeSnapshot(
  store: Store,
  domain: string,
  snapshot: Snapshot,
  known: string | undefined,
): Promise<boolean> {
  const text = JSON.stringify(snapshot);
  const id = createHash('sha256').update(text).digest('hex');
  if (id === known) return false;
  const owner = domain as BareJid;
  const xml = serialize(new Element('directory', { xmlns: node }).t(text));
  await store.perform({ op: 'node.write', owner, node, record: { options: { access_model: ['whitelist'] } }, most: 1 });
  await store.perform({ op: 'item.write', owner, node, most: 1, item: { id, at: Date.now(), publisher: owner, xml } });
  return true;
}

/** Reads the stored snapshot; undefined if there is none, or it is the one with the id `known`. */
export async function readSnapshot(
  store: Store,
  domain: string,
  known: string | undefined,
): Promise<StoredSnapshot | undefined> {
  const request = { op: 'item.read', owner: domain as BareJid, node, isLast: true, limit: 1, maxLength: 0 } as const;
  // The page behind an item is null once the item has been replaced, and costs no transfer of it until then.
  if (known !== undefined && (await store.perform({ ...request, after: known })) !== null) return undefined;
  const [item] = (await store.perform(request))?.items ?? [];
  return item && { ...(JSON.parse(parse(item.xml).getText()) as Snapshot), id: item.id };
}
