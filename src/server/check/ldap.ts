/** Checks the directory of the key `ldap` with the searches that a login and a synchronization make. @module */
import type { Config } from '../../config/config.ts';
import { counted } from '../../support/counted.ts';
import type { Listing } from '../../runtime/ldap/listing.ts';
import { error, ok, warning, type Finding } from './finding.ts';

const guide = 'See docs/guides/ldap.md.';
/** Each member of a group holds all others in memory, and gets their presence. */
const largeGroup = 3_000;

export async function checkLdap({ ldap }: Config): Promise<readonly Finding[]> {
  if (ldap === undefined) return [];
  // Loaded only here: the other checks need no LDAP library.
  const { directoryOf } = await import('../logins/start-ldap.ts');
  const { url, base, timeoutMs } = ldap;
  try {
    const directory = await directoryOf(ldap);
    const doubt = await directory.probe(AbortSignal.timeout(timeoutMs));
    const ofLogins =
      doubt === undefined
        ? ok(`${url} has users in ${base}`)
        : warning(`${url} doesn't tell whether any entry matches: ${doubt}`, guide);
    if (ldap.sync !== true) return [ofLogins];
    const ofSync = await directory
      .list(timeoutMs)
      .then(findingsIn, (failure: Error) => [error(`Nothing can be synchronized: ${failure.message}`, guide)]);
    return [ofLogins, ...ofSync];
  } catch (failure) {
    return [error(`Nobody can log in: ${(failure as Error).message}`, guide)];
  }
}

function findingsIn({ users, groups, usersGap, groupsGap }: Listing): readonly Finding[] {
  const gap = usersGap ?? groupsGap;
  const found = `${counted(users.size, 'user')} and ${counted(groups.size, 'group')}`;
  const large = [...groups].filter(([, members]) => members.size > largeGroup);
  return [
    gap === undefined
      ? ok(`a synchronization finds ${found}`)
      : warning(`A synchronization finds only ${found}, and must ask for other accounts by name: ${gap}`, guide),
    ...large.map(([name, { size }]) =>
      warning(`The group ${name} has ${size} members, who all see each other.`, 'Leave it out with ldap.groupFilter.'),
    ),
  ];
}
