/** The deployment of an operator's configuration, as far as the simulated servers can have it. They never touch its
 *  store, its ports or its peers. @module */
import { configKeys } from '../../../src/config/config-schema.ts';
import { parseConfig } from '../../../src/config/config.ts';
import type { Config } from '../../../src/config/config.ts';
import type { Settings } from '../../simulator/generator/settings.ts';
import { BUILT_IN } from './parts.ts';
import type { Deployments, Part } from './parts.ts';

/** The keys that decide what happens to a message or a session. */
const SIMULATED = [
  /^(offline|archive|accounts|privacy|limits|rooms\.limits)\./,
  /^resumption\.(?!acrossRestarts|pushSeconds)/,
  /^s2s\.(queueLimit|unacknowledgedLimit|waitMs)$/,
  /^(streamManagement|push|drainTimeoutMs|strangersMayAsk|nodeprep|without|pubsub\.enabled)$/,
];

/** Outside these ranges a server rightly refuses what the histories send, or they never come to rest. */
const RANGES: readonly (readonly [key: RegExp, least: number, most?: number])[] = [
  [/^(offline\.limit|accounts\.strangerMessagesPerHour|s2s\.queueLimit)$/, 500],
  [/^(accounts\.(resource|directed|request)Limit|privacy\.(lists|items)|resumption\.sessions)$/, 10],
  [/^rooms\.limits\.(rooms|occupants|sessions|affiliations|items)$/, 10],
  [/^rooms\.limits\.(nickCharacters|waiting)$|^privacy\.nameLength$|^limits\.max(Depth|Attributes|Elements)/, 32],
  [/^rooms\.limits\.presenceCharacters$/, 2_000],
  [/^limits\.(stanzasPerSecond|maxConnections)/, 50],
  [/^limits\.(bytesPerSecond|maxStanzaBytes(OfServers)?$)/, 50_000],
  [/^(limits\.maxQueuedBytes|s2s\.unacknowledgedLimit)$/, 2_000_000],
  // A history fills the queue of one session, which must not end the others.
  [/^resumption\.queueBytes$/, 2_000_000, 8_000_000],
  [/^resumption\.waitingBytes$/, 16_000_000],
  [/^limits\.(silence|answer|webSocketPing|linger)Ms$|^s2s\.waitMs$/, 30_000, 120_000],
  [/^limits\.closeTimeoutMs$/, 2_000, 5_000],
  [/^resumption\.(seconds|longestSeconds)$/, 600, 900],
  [/^drainTimeoutMs$/, 1_000, 8_000],
  [/^offline\.waitMs$/, 0, 8_000],
];

/** These stand for more load than four clients make, or for choices of users. */
const DRAWN: readonly Part[] = ['pages', 'windows', 'subjects'];

export interface Configured {
  readonly deployments: Deployments;
  readonly config: Settings['config'];
  /** What is simulated, and what differs from the configuration, as sentences. */
  readonly notes: readonly string[];
}

const valueIn = (config: Config, key: string): unknown =>
  key.split('.').reduce<unknown>((at, name) => (at as Record<string, unknown> | undefined)?.[name], config);

function playable(key: string, value: unknown): unknown {
  const [, least, most = Infinity] = RANGES.find(([pattern]) => pattern.test(key)) ?? [];
  // Without a time for it, there is no resumption.
  if (typeof value !== 'number' || least === undefined || (value === 0 && /seconds$/i.test(key))) return value;
  return Math.min(Math.max(value, least), most);
}

function partsOf(config: Config): Part[] {
  return [
    ...(config.memory ? [] : (['sqlite'] as const)),
    ...(config.nodes !== undefined || (config.workers ?? 1) !== 1 ? (['workers'] as const) : []),
    ...(config.domains === undefined ? [] : (['siblings'] as const)),
    ...(config.resumption?.acrossRestarts === true ? (['restarts'] as const) : []),
  ];
}

function lacksOf({ streamManagement, resumption }: Config): Deployments['lacks'] {
  if (streamManagement === false) return 'management';
  return resumption?.seconds === 0 || resumption?.longestSeconds === 0 ? 'resumption' : undefined;
}

/** What the guarantees run for a configuration.
 *  @param hasFile without a file, a configuration that changes nothing gets all deployments */
export function configuredBy(config: Config, hasFile: boolean): Configured {
  const defaults = parseConfig('{}', 'defaults');
  const changed = [...configKeys.keys()]
    .filter((key) => SIMULATED.some((pattern) => pattern.test(key)))
    .map((key) => [key, valueIn(config, key)] as const)
    .filter(([key, value]) => JSON.stringify(value) !== JSON.stringify(valueIn(defaults, key)));
  const fixed = partsOf(config);
  if (!hasFile && changed.length === 0 && fixed.join() === 'sqlite')
    return { deployments: BUILT_IN, config: {}, notes: ['No configuration is given, so each history draws one.'] };
  const played = changed.map(([key, value]) => [key, playable(key, value)] as const);
  const keys = played.map(([key, value], index) => {
    const own = changed[index]?.[1];
    return `${key} is ${JSON.stringify(value)}${own === value ? '' : `, since the histories can't run with ${own}`}.`;
  });
  const notes = [
    ...(valueIn(config, 'store.url') === undefined ? [] : ['SQLite stands in for PostgreSQL, which is not touched.']),
    ...(fixed.includes('workers') ? ['Two workers stand for your workers or nodes.'] : []),
    ...(fixed.includes('siblings') ? ['Two domains in one process stand for yours, with the keys of your first.'] : []),
    ...keys,
    'Domains, ports, certificates, logins, components and webhooks are those of the simulation.',
  ];
  const deployments = { fixed, drawn: DRAWN, lacks: lacksOf(config) };
  return { deployments, config: Object.fromEntries(played) as Settings['config'], notes };
}
