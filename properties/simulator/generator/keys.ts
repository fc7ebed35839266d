/** The keys of the configuration and the sizes of the core that a history may change. Both are read from their
 *  declarations, so a new switch or limit is covered without an entry here.
 *
 *  Only the names in base-keys.json take numbers from the generator that the whole history shares, so that list must
 *  never change. Any other name has a generator of its own, and leaves the rest of a seed's history as it is.
 *  @module */
import * as fc from 'fast-check';
import { configKeys, schemaAt } from '../../../src/config/config-schema.ts';
import { defaultSizes } from '../../../src/core/config/sizes.ts';
import { Random } from '../../random/world/random.ts';
import base from './base-keys.json' with { type: 'json' };

/** Keys of what lies outside the simulation: files, processes, listeners and the ports of operators. */
const outside = /^(memory|insecurePlain|monitors|(tls|webSocket|bosh|calls|record|inspector|console|health)\.)/;

/** A group such as `jwt` has an example in the schema, because one of its keys alone is no valid configuration. */
const needsOtherKeys = (key: string): boolean =>
  key.includes('.') && schemaAt(key.split('.', 1))?.examples !== undefined;

/** Below these a well-behaved client can't log in or be answered in time, or the world never rests. */
const floors: readonly (readonly [key: RegExp, floor: number])[] = [
  [/^limits\.max(Depth|Attributes|ElementsUnauthenticated)$/, 16],
  [/^limits\.stanzasPerSecond/, 20],
  [/^limits\.bytesPerSecond/, 50_000],
  [/^limits\.maxStanzaBytes/, 20_000],
  [/^rooms\.limits\.nickCharacters$/, 32],
  [/(Ping|silence)Ms$/, 20_000],
  [/Ms$/, 5_000],
];

/** What decides where a message waits, and who has a session, is changed more often. */
const often =
  /^(offline|archive|resumption|streamManagement|push|registration|accounts\.(backlog|draining|resource|directed))|Queued/;

const weightOf = (key: string): number => (often.test(key) ? 6 : 1);

/** The values that a key may get; none if the simulation leaves it alone. */
function valuesOfKey(key: string): readonly (boolean | number)[] {
  const node = configKeys.get(key);
  if (node === undefined || outside.test(key) || needsOtherKeys(key)) return [];
  // The histories set the options of their rooms themselves, and the judges go by those.
  if (key.startsWith('rooms.defaults.')) return [];
  if (key === 'offline.waitMs') return [false, 0, 20, 8_000];
  if (node.type === 'boolean') return [node.default !== true];
  if (node.type !== 'integer' || node.default === undefined) return [];
  const least = Math.max(node.minimum ?? 0, floors.find(([pattern]) => pattern.test(key))?.[1] ?? 0);
  return [least, least + 1, least + 4];
}

/** A `…Length` counts characters. `wakeBatch` comes with a group, and the sizes of rooms and removals by the seed
 *  (history.ts). */
function valuesOfSize(name: string): readonly number[] {
  if (name === 'wakeBatch' || /room|removal/i.test(name)) return [];
  return name.endsWith('Length') ? [1, 600, 15_000] : [1, 2, 3];
}

/** One of the base keys, with a value. */
export const changedKey = fc.oneof(
  ...base.config.map((key) => ({
    weight: weightOf(key),
    arbitrary: fc.constantFrom(...valuesOfKey(key)).map((value) => [key, value] as const),
  })),
);

/** Most sizes are lowered together, since a history uses few of them. A name that the core lacks is drawn, so that
 *  the others keep their values, and is left out. */
export const smallSizes = fc
  .record(Object.fromEntries(base.sizes.map((name) => [name, fc.constantFrom(...valuesOfSize(name))])), {
    requiredKeys: [],
  })
  .map((sizes) => Object.fromEntries(Object.entries(sizes).filter(([name]) => name in defaultSizes)));

/** One entry or none, which only the seed and the name decide. */
function drawEntry<T>(seed: number, name: string, values: readonly T[], probability: number): [string, T][] {
  if (values.length === 0) return [];
  const random = new Random([...name].reduce((hash, letter) => (hash * 31 + letter.charCodeAt(0)) >>> 0, seed));
  return random.chance(probability) ? [[name, random.pick(values)]] : [];
}

const furtherKeys = [...configKeys.keys()].filter((key) => !base.config.includes(key));
const furtherSizes = Object.keys(defaultSizes).filter((name) => !base.sizes.includes(name));

/** Adds keys and sizes that are not in the base, each about as often as one that is. Settings with the default
 *  configuration, or the default sizes, keep them. */
export function withFurtherKeys<S extends { seed: number; config: object; sizes: object }>(drawn: S): S {
  const extended = (own: object, entries: readonly [string, unknown][]): object =>
    Object.keys(own).length === 0 || entries.length === 0 ? own : { ...own, ...Object.fromEntries(entries) };
  const keys = furtherKeys.flatMap((key) => drawEntry(drawn.seed, key, valuesOfKey(key), 0.03 * weightOf(key)));
  const sizes = furtherSizes.flatMap((name) => drawEntry(drawn.seed, name, valuesOfSize(name), 0.8));
  return { ...drawn, config: extended(drawn.config, keys), sizes: extended(drawn.sizes, sizes) };
}
