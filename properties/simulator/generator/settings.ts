/** What stays the same throughout a history: the servers' configuration, the network, the store and the devices. Most
 *  histories have the default configuration. The others change keys that are read from the configuration's schema, so
 *  a new switch or limit is covered without an entry here. @module */
import fc from 'fast-check';
import { configKeys, schemaAt } from '../../../src/config/config-schema.ts';
import { defaultSizes, type Sizes } from '../../../src/core/sizes.ts';
import type { Trouble } from '../environment/application.ts';
import type { DiskOptions } from '../environment/disk.ts';
import type { LineOptions } from '../environment/line.ts';
import type { BoshManner, Transport } from '../environment/server.ts';

/** The people; with two servers the last one lives at the second. Each has two devices. */
export const PEOPLE = ['juliet', 'romeo', 'nurse'] as const;
export const DEVICE_NAMES = ['phone', 'desk'] as const;
export const DEVICES = PEOPLE.length * DEVICE_NAMES.length;

/** How a device logs in and reads. */
export interface Profile {
  readonly transport: Transport;
  /** Only with that transport. */
  readonly bosh?: BoshManner;
  /** `sasl2` binds in the same round trip (XEP-0386); `token` does too, with a token once it has one (XEP-0484). */
  readonly login: 'plain' | 'scram' | 'sasl2' | 'token';
  /** It asks for no resourcepart, so the server names each of its sessions (RFC 6120 §7.6). Not with Bind 2. */
  readonly isUnnamed?: boolean;
  /** After a binding by iq it says nothing for so long, and then perhaps asks for a session (RFC 3921 §3). */
  readonly bindPauseMs?: number;
  readonly asksForSession?: boolean;
  /** It has JWTs that last so long in place of the password; that needs `Settings.hasJwt`. */
  readonly jwtSeconds?: number;
  /** Stream management (XEP-0198). */
  readonly management: 'none' | 'acks' | 'resumption';
  /** Its count falls short. `answers`: it leaves out the answers to its own requests, as `@xmpp/client` does. `all`: it
   *  withholds its count, as a worker does that can't save its messages (XEP-0198 §4). Both still answer pings. */
  readonly uncounted?: 'answers' | 'all';
  /** The priority of the presence that follows each login; null for none. */
  readonly presence: number | null;
  readonly carbons: boolean;
  readonly roster: boolean;
  readonly push: boolean;
  readonly inactive: boolean;
}

export interface Settings extends LineOptions, DiskOptions {
  /** Decides latencies and the sizes of packets. */
  readonly seed: number;
  readonly servers: 1 | 2;
  /** Keys of the configuration file that differ from the defaults. */
  readonly config: Readonly<Record<string, boolean | number | string>>;
  /** The batches and pages of the core that are smaller than in a real server. */
  readonly sizes?: Partial<Sizes>;
  /** The subscriptions at the beginning. `any`: each roster has its own idea of each contact, as after a loss. */
  readonly contacts: 'none' | 'both' | 'any';
  readonly timerLatenessMs: number;
  /** The ids and bodies of messages quote namespaces and attributes, which must change nothing. */
  readonly quotesMarkup?: boolean;
  /** How servers know each other: by certificates, by dialback, or differently each time. */
  readonly links: 'certified' | 'dialback' | 'mixed';
  /** Push is as most have it: the service learns neither sender nor text, and wants a secret with each request. */
  readonly isPushDiscreet?: boolean;
  /** The first room is persistent and members-only from the beginning, and everybody is a member. */
  readonly hasGroup?: boolean;
  /** There is an open, persistent room to which users subscribe. */
  readonly hasMarket?: boolean;
  /** The localparts of each server's administrators. They need no accounts. */
  readonly admins?: readonly string[];
  /** The servers take the JWTs of an application, beside passwords. */
  readonly hasJwt?: boolean;
  /** The servers send webhooks to an application, whose endpoint is in trouble for a third of the time. */
  readonly webhooks?: { readonly trouble: Trouble; readonly asksForMissed: boolean };
  /** Failed logins are counted, and disabled accounts refused. */
  readonly guardsLogins?: boolean;
  /** The devices of the last login send presence only when the wait for stored messages is over. */
  readonly isLastPresenceLate?: boolean;
  readonly profiles: readonly Profile[];
}

/** Whether a sleeping session lasts its real 72 hours. */
export const lastsDays = ({ seed }: Settings): boolean => seed % 50 === 7;

export const plainProfile: Profile = {
  transport: 'tls',
  login: 'plain',
  management: 'none',
  presence: null,
  carbons: false,
  roster: false,
  push: false,
  inactive: false,
};

/** What a failing history is reduced towards. */
export const plainSettings: Omit<Settings, 'seed' | 'profiles'> = {
  servers: 1,
  config: {},
  sizes: {},
  contacts: 'none',
  store: 'memory',
  storeLatencyMs: 0,
  latencyMs: 0,
  timerLatenessMs: 0,
  bufferBytes: 16_384,
  links: 'certified',
};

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

const change = fc.oneof(
  ...[...configKeys].flatMap(([key, node]): fc.WeightedArbitrary<[string, boolean | number]>[] => {
    if (outside.test(key) || needsOtherKeys(key)) return [];
    // The histories set the options of their rooms themselves, and the judges go by those.
    if (key.startsWith('rooms.defaults.')) return [];
    const weight = often.test(key) ? 6 : 1;
    // The schema has no default for this key; on a new store it is true.
    if (key === 'strangersMayAsk') return [{ weight, arbitrary: fc.constant([key, false]) }];
    if (key === 'offline.waitMs')
      return [{ weight, arbitrary: fc.constantFrom(false, 0, 20, 8_000).map((value) => [key, value]) }];
    if (node.type === 'boolean') return [{ weight, arbitrary: fc.constant([key, node.default !== true]) }];
    if (node.type !== 'integer' || node.default === undefined) return [];
    const least = Math.max(node.minimum ?? 0, floors.find(([pattern]) => pattern.test(key))?.[1] ?? 0);
    return [{ weight, arbitrary: fc.constantFrom(0, 1, 4).map((more) => [key, least + more]) }];
  }),
);

/** One of the values, each as often as it is listed. */
export const oneOf = <const T>(...values: readonly T[]): fc.Arbitrary<T> => fc.constantFrom(...values);

/** Most sizes are lowered together, since a history uses few of them. A `…Length` counts characters.
 *  `wakeBatch` comes with a group, and the sizes of rooms and removals by the seed (history.ts). */
const smallSizes: fc.Arbitrary<Partial<Sizes>> = fc.record(
  Object.fromEntries(
    Object.keys(defaultSizes)
      .filter((name) => name !== 'wakeBatch' && !/room|removal/i.test(name))
      .map((name) => [name, name.endsWith('Length') ? oneOf(1, 600, 15_000) : oneOf(1, 2, 3)]),
  ),
  { requiredKeys: [] },
);

const profile: fc.Arbitrary<Profile> = fc.record({
  transport: oneOf('tls', 'tls', 'starttls', 'websocket'),
  login: oneOf('plain', 'scram', 'scram', 'sasl2', 'token'),
  management: oneOf('none', 'none', 'none', 'acks', 'resumption', 'resumption'),
  presence: oneOf(null, null, null, 0, 0, 0, 1, 5, -1),
  carbons: oneOf(false, false, true),
  roster: oneOf(false, true),
  push: oneOf(false, false, true),
  inactive: oneOf(false, false, false, false, true),
});

export const settings: fc.Arbitrary<Settings> = fc.record({
  seed: fc.nat(),
  servers: oneOf(1, 2),
  config: fc.oneof(
    { weight: 3, arbitrary: fc.constant({}) },
    { weight: 2, arbitrary: fc.array(change, { minLength: 3, maxLength: 12 }).map(Object.fromEntries) },
  ),
  sizes: fc.oneof({ weight: 2, arbitrary: fc.constant({}) }, { weight: 1, arbitrary: smallSizes }),
  contacts: oneOf('none', 'both', 'any'),
  store: oneOf('memory', 'memory', 'memory', 'memory', 'batched', 'batched', 'sqlite', 'sqlite'),
  storeLatencyMs: oneOf(0, 2, 2, 40),
  latencyMs: oneOf(0, 2, 2, 30),
  timerLatenessMs: oneOf(0, 0, 50),
  bufferBytes: oneOf(4_096, 16_384, 16_384, 65_536),
  links: oneOf('certified', 'dialback', 'mixed'),
  profiles: fc.array(profile, { minLength: DEVICES, maxLength: DEVICES }),
});
