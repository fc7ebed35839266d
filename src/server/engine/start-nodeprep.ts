/** What the key `nodeprep` makes of a configuration and a store. Not here: the mapping (src/runtime/nodeprep).
 *  @module */
import type { Config } from '../../config/config.ts';
import type { Store } from '../../core/store/store.ts';
import type { AddressMapping } from '../../runtime/driver/address-mapping.ts';
import { nodeprepMapping } from '../../runtime/nodeprep/mapping.ts';

function mappingOf({ domain, rooms, ldap }: Config, existing: readonly string[]): AddressMapping {
  // A directory decides how its users' names are spelled.
  const domains = [...(ldap === undefined ? [domain] : []), ...(rooms.domain === false ? [] : [rooms.domain])];
  return nodeprepMapping({ domain, domains, existing });
}

/** @throws (rejects) when the store fails */
export async function startNodeprep(config: Config, store: Store): Promise<AddressMapping> {
  const { domain, rooms } = config;
  // Nodeprep changes no address in ASCII, so a start need not read those.
  const accounts = await store.perform({ op: 'account.list', domain, beyondAscii: true });
  const listings =
    rooms.domain === false ? [] : await store.perform({ op: 'room.list', domain: rooms.domain, beyondAscii: true });
  return mappingOf(config, [...accounts, ...listings.map(({ room }) => room)]);
}

/** The address under which a new account is reached. */
export const storedSpellingOf = (config: Config, address: string): string =>
  config.nodeprep === true ? mappingOf(config, []).address(address) : address;
