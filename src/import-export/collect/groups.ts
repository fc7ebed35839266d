/** Collects shared groups and administrators. They are keys of the configuration, so the report prints them as
 *  settings (../settings.ts). @module */
import { parseBare } from '../../core/stanzas/jid.ts';
import { detached } from '../../core/xml/detached.ts';
import type { Collector } from './collector.ts';

/** The member that stands for all accounts. */
export const everybody = '@all';

/** Adds a group whose members all see each other. Another with the same name gets a number, since merging the two would
 *  show people to each other who were apart.
 *  @param members bare addresses, or {@link everybody} */
export function addGroup(collector: Collector, name: string, members: Iterable<string>): void {
  const { groups, tally } = collector;
  const accounts = [...members].flatMap((member) => {
    const account = member === everybody ? member : accountAt(collector, member);
    return account ?? tally.skip('other record', 'a member of a shared group who has no account here', member) ?? [];
  });
  if (accounts.length === 0) return;
  const label = detached(name.trim()) || 'Group';
  let free = label;
  for (let number = 2; groups.has(free); number += 1) free = `${label} ${number}`;
  groups.set(free, accounts.includes(everybody) ? [everybody] : [...new Set(accounts)].sort());
}

/** @param address a bare address */
export function addAdmin(collector: Collector, address: string): void {
  const account = accountAt(collector, address);
  if (account !== undefined) collector.admins.add(account);
  else collector.tally.skip('other record', 'an administrator who has no account here', address);
}

function accountAt({ options }: Collector, address: string): ReturnType<typeof parseBare> {
  const account = parseBare(address);
  return account?.endsWith(`@${options.domain}`) ? account : undefined;
}
