/** The operation `credentials.survey` for the store in memory. Each database has the same rule in SQL, in its
 *  schema-accounts.ts. @module */
import { keysIn } from '../core/store/keys.ts';
import type { KeyGroup, KeySet, KeyShape } from '../core/store/keys.ts';
import type { ScramKeys } from '../core/store/store.ts';

const uuidPattern = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

function shapeOf({ salt, iterations }: ScramKeys): KeyShape {
  const bytes = Math.floor((salt.replaceAll('=', '').length * 3) / 4);
  return {
    iterations,
    salt: bytes === 36 && /^[A-Za-z0-9+/]+$/.test(salt) && uuidPattern.test(atob(salt)) ? 'uuid' : bytes,
  };
}

/** Counts credentials by the shapes of their keys.
 *  @internal */
export function groupsOf(all: Iterable<KeySet>): readonly KeyGroup[] {
  const groups = new Map<string, { shapes: KeyGroup['shapes']; accounts: number }>();
  for (const credentials of all) {
    const entries = Object.entries(keysIn(credentials)).map(([family, keys]) => [family, shapeOf(keys)] as const);
    const name = entries.map(([family, { salt, iterations }]) => `${family} ${salt} ${iterations}`).join();
    const group = groups.get(name) ?? { shapes: Object.fromEntries(entries), accounts: 0 };
    group.accounts += 1;
    groups.set(name, group);
  }
  return [...groups.values()];
}
