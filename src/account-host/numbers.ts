/** The numbers in the keys of saved messages. Two processes use one store during a deployment, and with equal keys one
 *  would delete the other's records. So each process counts in a block of its own. @module */
import type { HubClock } from '../hub/platform.ts';
import type { AccountsRecord } from './api.ts';

const BLOCK_SIZE = 2 ** 32;
const BLOCKS = 2 ** 20;

/** The start of a block in which no record lies. It is random, unless the program's own clock tells the time, so that a
 *  simulation can be repeated. */
export function firstNumberOf(records: readonly AccountsRecord[], clock: Partial<HubClock> | undefined): number {
  const numbers = records.map(({ key }) => Number(/^message (\d+)$/.exec(key)?.[1] ?? 0));
  const used = new Set(numbers.map((number) => Math.floor(number / BLOCK_SIZE)));
  const seed = clock?.now?.() ?? (crypto.getRandomValues(new Uint32Array(1))[0] as number);
  let block = (seed >>> 0) % BLOCKS;
  while (used.has(block)) block += 1;
  return block * BLOCK_SIZE;
}
