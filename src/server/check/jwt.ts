/** Checks that the key `jwt` gives keys for its algorithms, by loading them as a server does. @module */
import type { Config } from '../../config/config.ts';
import { counted } from '../../support/counted.ts';
import { systemClock } from '../../runtime/clock.ts';
import { KeyCache } from '../../runtime/jwt/key-cache.ts';
import { keySourceOf } from '../../runtime/jwt/key-sources.ts';
import { error, ok, type Finding } from './finding.ts';

export async function checkJwt({ jwt }: Config): Promise<readonly Finding[]> {
  if (jwt === undefined) return [];
  const source = keySourceOf(jwt);
  const keys = new KeyCache(source, jwt.algorithms, systemClock);
  const { length } = await keys.refresh();
  return keys.problem === undefined
    ? [ok(`${source.name} has ${counted(length, 'key')} for ${jwt.algorithms.join(' or ')}`)]
    : [error(`${keys.problem}.`, 'See docs/reference/jwt.md.')];
}
