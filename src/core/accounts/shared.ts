/** A roster is the user's own items with the server's shared groups laid over them. Only the user's own items are
 *  stored, so they reappear unchanged when a group is removed. Not here: who is in which group
 *  (../groups.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { SharedGroups } from '../state/groups.ts';
import type { Roster } from '../state/presence-records.ts';
import type { RosterRecord } from '../store/store.ts';

/** Lays the groups of an account over a roster that has just been read. */
export function shareContacts(roster: Roster, groups: SharedGroups, account: BareJid): void {
  roster.groupsVersion = groups.version;
  for (const record of groups.of(account)) {
    const own = roster.records.get(record.jid);
    roster.shared.set(record.jid, record);
    setOwn(roster, record.jid, own);
  }
}

/** The user's own record of a contact. */
export const ownRecord = ({ records, shared, own }: Roster, jid: BareJid): RosterRecord | undefined =>
  (shared.has(jid) ? own : records).get(jid);

/** Changes the user's own record of a contact, and the merged record that the roster shows. */
export function setOwn(roster: Roster, jid: BareJid, record: RosterRecord | undefined): void {
  const { records, shared, own } = roster;
  if (record === undefined || !shared.has(jid)) own.delete(jid);
  else own.set(jid, record);
  const shown = shownRecord(roster, jid, record);
  if (shown === undefined) records.delete(jid);
  else records.set(jid, shown);
}

/** The merged record of a contact: the shared group's record, with the user's name and groups for that contact. */
export function shownRecord({ shared }: Roster, jid: BareJid, own: RosterRecord | undefined): RosterRecord | undefined {
  const given = shared.get(jid);
  if (given === undefined || own === undefined) return given ?? own;
  const { name, approved } = own;
  return {
    ...given,
    approved,
    ...(name !== undefined && { name }),
    groups: [...new Set([...own.groups, ...given.groups])],
  };
}

/** The part of an edited roster item that belongs to the user: its name and groups. The rest is the server's. */
export function ownPart(roster: Roster, shown: RosterRecord): RosterRecord {
  const { jid, name, groups } = shown;
  const given = roster.shared.get(jid);
  if (given === undefined) return shown;
  const { subscription = 'none', approved = false, groups: before = [], request } = roster.own.get(jid) ?? {};
  const own = groups.filter((group) => !given.groups.includes(group) || before.includes(group));
  // Clients send the whole item back, and a name that was stored so would no longer follow the server's.
  const isOwnName = name !== given.name || name === roster.own.get(jid)?.name;
  return {
    jid,
    subscription,
    approved,
    groups: own,
    listed: true,
    ...(name !== undefined && isOwnName && { name }),
    ...(request !== undefined && { request }),
  };
}

/** The roster's current version string (RFC 6121 §2.6). */
export const versionOf = ({ version, shared, groupsVersion }: Roster): string =>
  shared.size === 0 ? String(version) : `${version}-${groupsVersion}`;
