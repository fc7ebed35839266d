/** Checks the directory of the key `ldap` with the search that a login begins with. @module */
import type { Config } from '../../config/config.ts';
import { error, ok, type Finding } from './finding.ts';

export async function checkLdap({ ldap }: Config): Promise<readonly Finding[]> {
  if (ldap === undefined) return [];
  // Loaded only here: the other checks need no LDAP library.
  const { directoryOf } = await import('../../server/start-ldap.ts');
  try {
    await (await directoryOf(ldap)).probe(AbortSignal.timeout(ldap.timeoutMs));
    return [ok(`${ldap.url} answers a search in ${ldap.base}`)];
  } catch (failure) {
    return [error(`Nobody can log in: ${(failure as Error).message}`, 'See docs/guides/ldap.md.')];
  }
}
