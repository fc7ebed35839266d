/** The users and groups that a directory lists. Spec: RFC 4519 §3.5 (groupOfNames), §3.6 (groupOfUniqueNames), RFC
 *  2307 §4 (posixGroup). Not here: paging (search.ts), what is kept of it (snapshot.ts). @module */
import type { Filter } from 'ldapts';
import { isDisabledEntry, statusAttributes } from './account-status.ts';
import { markAttributes, type EntryMarks } from './entry-marks.ts';
import { localpartOf, normalizeDn, partsOf } from './names.ts';
import type { Entry, Search } from './search.ts';

/** One answer of a directory. Users are localparts. */
export interface Listing {
  /** The display name of each user; empty where there is none. */
  readonly users: ReadonlyMap<string, string>;
  readonly marks: ReadonlyMap<string, EntryMarks>;
  /** The users whose entries are disabled or have expired. */
  readonly disabled: ReadonlySet<string>;
  /** The members of each group. */
  readonly groups: ReadonlyMap<string, ReadonlySet<string>>;
  /** Why users may be missing. */
  readonly usersGap: string | undefined;
  /** Why groups or members may be missing. */
  readonly groupsGap: string | undefined;
}

/** Where users and groups are found. */
export interface Query {
  readonly users: { readonly base: string; readonly filter: Filter };
  readonly groups: { readonly base: string; readonly filter: Filter } | undefined;
  readonly attribute: string;
  readonly nameAttribute: string;
}

/** The most characters of a display name, or of a group's name. */
const longestName = 256;
/** The most members of all groups together. */
const mostMemberships = 1_000_000;

/** The reason for a search that has found no user. */
export const nobodyMatches = (attribute: string): string =>
  `no entry in ldap.base matches ldap.filter and shows the attribute ${attribute}`;

/** Reads the users, and then the groups.
 *  @param hasAccount decides among the names of an entry that has several
 *  @throws (rejects) as the search does, and when it finds no user: that is a mistake far more often than the truth */
export async function readListing(
  search: Search,
  query: Query,
  hasAccount: (localpart: string) => boolean,
): Promise<Listing> {
  const { attribute, nameAttribute } = query;
  const attributes = new Set([
    attribute,
    nameAttribute,
    'cn',
    'uid',
    'objectClass',
    ...statusAttributes,
    ...markAttributes,
  ]);
  const found = await search(query.users.base, query.users.filter, [...attributes]);
  const people = peopleIn(found.entries, attribute, hasAccount);
  const disabled = new Set(
    found.entries.filter(({ values }) => isDisabledEntry(values)).flatMap((entry) => localpartsOf(entry, attribute)),
  );
  if (people.length === 0 && disabled.size === 0) throw new Error(found.gap ?? nobodyMatches(attribute));
  const usersGap = found.gap ?? (people.length === 0 ? 'every user in ldap.base is disabled' : undefined);
  const users = new Map(
    people.flatMap(({ entry, localparts }) =>
      localparts.map((localpart) => [localpart, textOf(entry, nameAttribute) || textOf(entry, 'cn')] as const),
    ),
  );
  const marks = new Map(
    people.flatMap(({ entry, localparts }) => localparts.map((name) => [name, entry.marks] as const)),
  );
  if (query.groups === undefined) return { users, marks, disabled, groups: new Map(), usersGap, groupsGap: undefined };
  const { base, filter } = query.groups;
  const { entries, gap } = await search(base, filter, ['cn', 'member', 'uniqueMember', 'memberUid']);
  const groups = groupsIn(entries, people);
  const groupsGap = usersGap ?? gap ?? (groups.size === 0 ? `no group in ${base} has a user as a member` : undefined);
  return { users, marks, disabled, groups, usersGap, groupsGap };
}

interface Person {
  readonly entry: Entry;
  readonly localparts: readonly string[];
}

/** The entries that can log in, with their names. */
function peopleIn(entries: readonly Entry[], attribute: string, hasAccount: (name: string) => boolean): Person[] {
  const named = [...byDn(entries).values()].map((entry) => ({ entry, names: localpartsOf(entry, attribute) }));
  const uses = countOf(named.flatMap(({ names }) => names));
  return named.flatMap(({ entry, names }) => {
    // A name that two entries have can't log in.
    const unique = names.filter((name) => uses.get(name) === 1);
    if (unique.length === 0 || !isEnabledUser(entry)) return [];
    // An account for each alias would show one colleague several times.
    const inUse = unique.filter(hasAccount);
    return [{ entry, localparts: inUse.length > 0 ? inUse : unique.slice(0, 1) }];
  });
}

const localpartsOf = (entry: Entry, attribute: string): readonly string[] => [
  ...new Set(valuesOf(entry, attribute).flatMap((name) => localpartOf(name) ?? [])),
];

/** In Active Directory, groups and computers have a `sAMAccountName` too. */
const isEnabledUser = (entry: Entry): boolean =>
  !valuesOf(entry, 'objectClass').some((name) => /^(group|computer)$/i.test(name)) && !isDisabledEntry(entry.values);

/** The groups that have users, with the members of the groups that they contain. */
function groupsIn(entries: readonly Entry[], people: readonly Person[]): Map<string, ReadonlySet<string>> {
  const userByDn = new Map(people.map(({ entry, localparts }) => [normalizeDn(entry.dn), localparts]));
  const userByUid = new Map(
    people.flatMap(({ entry, localparts }) => valuesOf(entry, 'uid').map((uid) => [uid.toLowerCase(), localparts])),
  );
  const groups = byDn(entries);
  const direct = new Map(
    [...groups].map(([dn, entry]) => {
      // A unique member may end with an identifier (RFC 4517 §3.3.21).
      const unique = valuesOf(entry, 'uniqueMember').map((member) => member.replace(/#'[01]*'B$/, ''));
      const dns = [...valuesOf(entry, 'member'), ...unique].map(normalizeDn);
      const users = [
        ...dns.flatMap((member) => userByDn.get(member) ?? []),
        ...valuesOf(entry, 'memberUid').flatMap((uid) => userByUid.get(uid.toLowerCase()) ?? []),
      ];
      return [dn, { users, nested: dns.filter((member) => groups.has(member)) }];
    }),
  );
  let memberships = 0;
  const membersOf = (dn: string): ReadonlySet<string> => {
    const [reached, members] = [new Set([dn]), new Set<string>()];
    for (const each of reached) {
      const { users = [], nested = [] } = direct.get(each) ?? {};
      for (const user of users) members.add(user);
      for (const group of nested) reached.add(group);
      memberships += users.length + nested.length;
      if (memberships > mostMemberships) throw new Error(`its groups have more than ${mostMemberships} members in all`);
    }
    return members;
  };
  const all = [...namesOf(groups)].map(([dn, name]) => [name, membersOf(dn)] as const);
  return new Map(all.filter(([, members]) => members.size > 0));
}

/** The name of each group: its `cn`. Groups with the same name would become one, whose members see each other; so these
 *  also get the name of their parent entry, or else all of their own. */
function namesOf(groups: ReadonlyMap<string, Entry>): ReadonlyMap<string, string> {
  const parentOf = ({ dn }: Entry): string => partsOf(dn)[1]?.[0]?.replace(/^[^=]*=/, '') ?? '';
  const names = new Map([...groups].map(([dn, entry]) => [dn, textOf(entry, 'cn') || cleaned(entry.dn)]));
  const longer: readonly ((entry: Entry, name: string) => string)[] = [
    (entry, name) => `${name} (${cleaned(parentOf(entry))})`,
    (entry) => entry.dn,
  ];
  for (const lengthen of longer) {
    const uses = countOf(names.values());
    for (const [dn, entry] of groups) {
      const name = names.get(dn) ?? '';
      if (uses.get(name) !== 1) names.set(dn, lengthen(entry, name));
    }
  }
  return names;
}

/** An entry that changes during a search may come on two pages. */
const byDn = (entries: readonly Entry[]): ReadonlyMap<string, Entry> =>
  new Map(entries.map((entry) => [normalizeDn(entry.dn), entry]));

function countOf(names: Iterable<string>): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  return counts;
}

const valuesOf = ({ values }: Entry, attribute: string): readonly string[] => values.get(attribute.toLowerCase()) ?? [];

const textOf = (entry: Entry, attribute: string): string => cleaned(valuesOf(entry, attribute)[0] ?? '');

/** One line of characters that XML allows. */
const cleaned = (text: string): string =>
  text
    .slice(0, longestName)
    .replace(/[\p{Cc}\p{Cs}\s\ufffe\uffff]+/gu, ' ')
    .trim();
