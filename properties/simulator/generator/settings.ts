/** What stays the same throughout a history: the servers' configuration, the network, the store and the devices. Most
 *  histories have the default configuration. Not here: which keys the others change (keys.ts). @module */
import * as fc from 'fast-check';
import type { Sizes } from '../../../src/core/config/sizes.ts';
import type { Trouble } from '../environment/application.ts';
import type { DiskOptions } from '../environment/disk.ts';
import type { LineOptions } from '../environment/line.ts';
import type { BoshManner, Transport } from '../environment/server.ts';
import { changedKey, smallSizes, withFurtherKeys } from './keys.ts';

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
  /** The two servers are domains of one process (DESIGN D27). */
  readonly areSiblings?: boolean;
  /** Keys of the configuration file that differ from the defaults. */
  readonly config: Readonly<Record<string, boolean | number | string | readonly object[]>>;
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

/** One of the values, each as often as it is listed. */
export const oneOf = <const T>(...values: readonly T[]): fc.Arbitrary<T> => fc.constantFrom(...values);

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

const baseSettings = fc.record({
  seed: fc.nat(),
  servers: oneOf(1, 2),
  config: fc.oneof(
    { weight: 3, arbitrary: fc.constant({}) },
    { weight: 2, arbitrary: fc.array(changedKey, { minLength: 3, maxLength: 12 }).map(Object.fromEntries) },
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

export const settings: fc.Arbitrary<Settings> = baseSettings.map(withFurtherKeys);
