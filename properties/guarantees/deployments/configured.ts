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
  /^(offline|archive|accounts|privacy|limits|rooms\.(limits|defaults))\./,
  /^rooms\.countServerRooms$/,
  /^resumption\.(?!acrossRestarts|pushSeconds)/,
  /^s2s\.(queueLimit|unacknowledgedLimit|waitMs)$/,
  /^(streamManagement|push|drainTimeoutMs|strangersMayAsk|nodeprep|without|pubsub\.enabled)$/,
];

/** The keys that choose the parts of the deployment, which have notes of their own. */
const OF_PARTS = /^(data|memory|store|workers|nodes|domains|plugins|resumption\.acrossRestarts)(\.|$)/;

/** The keys for which the simulation has values of its own. A changed key that is in no list is not checked. */
const REPLACED = [
  // Where the server is, and who its peers are.
  /^(domain|siblingServices|\w*[hH]ost|ports|tls|proxyProtocol|webSocket|bosh|s2s|components)(\.|$)/,
  // Who its users are, and how they log in.
  /^(auth|ldap|jwt|invitations|insecurePlain|registration|openRegistration|\w+TimeoutMs|admins|groups)(\.|$)/,
  // The rooms of a history exist from the start, or are opened by their creator; its sleeping sessions end soon.
  /^(rooms\.(domain|creators|openAfterMs)|resumption\.pushSeconds)$/,
  // What no client of a history uses or reads.
  /^(pubsub|files|transferProxy|calls|webhooks|pushText|contacts)(\.|$)/,
  /^(\$schema|record|inspector|console|health|monitors|logLevel)(\.|$)/,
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
  /** The keys that bear on the guarantees and can't be simulated, as sentences. */
  readonly unchecked: readonly string[];
}

const valueIn = (config: Config, key: string): unknown =>
  key.split('.').reduce<unknown>((at, name) => (at as Record<string, unknown> | undefined)?.[name], config);

const isAmong = (patterns: readonly RegExp[], key: string): boolean => patterns.some((pattern) => pattern.test(key));

/** A key by its section, such as `ldap`, unless other keys of that section are simulated. */
const nameOf = (key: string): string => (/^(rooms|s2s|resumption|pubsub)\./.test(key) ? key : key.replace(/\..*/, ''));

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
  const own = [...configKeys.keys()].filter(
    (key) => JSON.stringify(valueIn(config, key)) !== JSON.stringify(valueIn(defaults, key)),
  );
  const changed = own.filter((key) => isAmong(SIMULATED, key)).map((key) => [key, valueIn(config, key)] as const);
  const others = own.filter((key) => !isAmong([...SIMULATED, OF_PARTS], key));
  const unchecked = others.filter((key) => !isAmong(REPLACED, key)).map((key) => `No history has the key ${key}.`);
  const replaced = new Set(others.filter((key) => isAmong(REPLACED, key)).map(nameOf));
  const fixed = partsOf(config);
  if (!hasFile && changed.length === 0 && fixed.join() === 'sqlite') {
    const notes = ['No configuration is given, so each history draws one.'];
    return { deployments: BUILT_IN, config: {}, notes, unchecked };
  }
  const played = changed.map(([key, value]) => [key, playable(key, value)] as const);
  const keys = played.map(([key, value], index) => {
    const given = changed[index]?.[1];
    const why = given === value ? '' : `, since the histories can't run with ${given}`;
    return `${key} is ${JSON.stringify(value)}${why}.`;
  });
  const notes = [
    ...(valueIn(config, 'store.url') === undefined ? [] : ['SQLite stands in for PostgreSQL, which is not touched.']),
    ...(fixed.includes('workers') ? ['Two workers stand for your workers or nodes.'] : []),
    ...(fixed.includes('siblings') ? ['Two domains in one process stand for yours, with the keys of your first.'] : []),
    ...keys,
    ...(replaced.size > 0 ? [`The simulation has its own values for: ${[...replaced].join(', ')}.`] : []),
  ];
  const deployments = { fixed, drawn: DRAWN, lacks: lacksOf(config) };
  return { deployments, config: Object.fromEntries(played) as Settings['config'], notes, unchecked };
}
