/** The settings with which this server behaves as the old one did, and keeps all that was imported. @module */
import { isDeepStrictEqual } from 'node:util';
import type { ScramFamily } from '../core/store/keys.ts';

/** The limits that imported data may exceed, each with the highest value that the configuration accepts. */
const ceilings = {
  'accounts.rosterLimit': 1_000_000,
  'accounts.documentLimit': 16_777_216,
  'offline.limit': 1_000_000,
  'privacy.lists': 10_000,
  'privacy.items': 1_000_000,
  'privacy.blocked': 1_000_000,
  'pubsub.nodeLimit': 100_000,
  'pubsub.itemLimit': 100_000,
  'pubsub.itemLength': 10_485_760,
  'rooms.limits.rooms': 10_000_000,
  'rooms.limits.roomsOfCreator': 1_000_000,
  'rooms.limits.occupants': 100_000,
  'rooms.limits.affiliations': 1_000_000,
} as const;

type Limit = keyof typeof ceilings;

/** The most that one account, node or room of the export has of each limited thing. */
export class Peaks {
  readonly values = new Map<Limit, number>();

  note(limit: Limit, value: number): void {
    if (value > (this.values.get(limit) ?? 0)) this.values.set(limit, value);
  }
}

/** A key of the configuration, with dots, and what it should be. */
export interface Setting {
  readonly key: string;
  readonly value: unknown;
  readonly reason: string;
}

/** What the advice depends on. */
export interface Findings {
  readonly peaks: Peaks;
  /** The time of the oldest archived message, and of the import, in milliseconds since the epoch. */
  readonly oldest: number | undefined;
  readonly now: number;
  /** The server will keep all messages without a setting. */
  readonly isKept: boolean;
  readonly roomDomain: string | undefined;
  /** The hash that most accounts have keys for; undefined where no login depends on keys. */
  readonly family: ScramFamily | undefined;
  readonly groups: ReadonlyMap<string, readonly string[]>;
  readonly admins: readonly string[];
  /** Those of the accounts and rooms. */
  readonly addresses: readonly string[];
  /** What the format asks for. */
  readonly further: readonly Setting[];
}

/** The longest retention that the configuration accepts, in days. */
const forEver = 36_500;

const dateOf = (at: number): string => new Date(at).toISOString().slice(0, 10);

/** The settings that differ from a configuration. */
export function settingsFor(findings: Findings, config: object): Setting[] {
  const { peaks, oldest, isKept, now, roomDomain, family, groups, admins, addresses, further } = findings;
  const valueOf = (key: string): unknown =>
    key.split('.').reduce<unknown>((group, name) => (group as Record<string, unknown> | undefined)?.[name], config);
  const settings: Setting[] = [];
  const advise = (key: string, value: unknown, reason: string): void => {
    if (!isDeepStrictEqual(valueOf(key), value)) settings.push({ key, value, reason });
  };
  const days = valueOf('archive.days');
  if (oldest !== undefined && typeof days === 'number' && days < forEver) {
    const [date, expiry] = [dateOf(oldest), oldest + days * 86_400_000];
    const when = expiry < now ? 'at its first start' : `on ${dateOf(expiry)}`;
    const outlook = isKept
      ? 'The server keeps all messages until you choose a time.'
      : `With ${days} days the server deletes some of it ${when}.`;
    advise('archive.days', forEver, `History begins on ${date}. ${outlook}`);
    if (valueOf('files.days') === undefined)
      advise('files.days', days, 'Otherwise uploads are kept as long as messages.');
  }
  if (roomDomain !== undefined) advise('rooms.domain', roomDomain, 'Rooms and bookmarks have this domain.');
  // People type ß, a final sigma or a ligature, and so have another spelling only of these names.
  const respelled = addresses.find((address) => /^[^@]*(ss|[^\0-\x7f]).*@/.test(address));
  if (respelled !== undefined)
    advise('nodeprep', true, `The old server takes other spellings of names such as ${respelled}: ß for ss, ς for σ.`);
  const mechanisms = valueOf('auth.mechanisms') as readonly string[];
  if (family !== undefined && !mechanisms.includes(family)) {
    const offered = [...new Set([`${family}-PLUS`, family, ...mechanisms])];
    advise('auth.mechanisms', offered, `The accounts have keys for ${family}.`);
  }
  for (const [key, peak] of peaks.values) {
    // An owner who has reached the limit could create no further room.
    const needed = key === 'rooms.limits.roomsOfCreator' ? peak + 1 : peak;
    if (needed > Number(valueOf(key))) advise(key, Math.min(2 * peak, ceilings[key]), `The export has up to ${peak}.`);
  }
  if (groups.size > 0) {
    const [given, reason] = [valueOf('groups') ?? {}, "The old server's shared groups"];
    // A configured group stays as it is, since the operator may have changed it after a first import.
    if (typeof given === 'object') advise('groups', { ...Object.fromEntries(groups), ...given }, `${reason}.`);
    else advise('groups', Object.fromEntries(groups), `${reason}. Put these into your file of groups instead.`);
  }
  const all = new Set([...((valueOf('admins') ?? []) as readonly string[]), ...admins]);
  if (admins.length > 0) advise('admins', [...all], "The old server's administrators.");
  for (const { key, value, reason } of further) advise(key, value, reason);
  return settings;
}

/** Writes settings as a configuration file, with the reasons as comments. */
export function configurationOf(settings: readonly Setting[], indent = ''): string {
  const groups = Map.groupBy(settings, ({ key }) => key.split('.', 1)[0] ?? '');
  const inner = `${indent}  `;
  const members = [...groups].map(([name, group]) => {
    const leaf = group.find(({ key }) => key === name);
    if (leaf !== undefined) return `${inner}// ${leaf.reason}\n${inner}"${name}": ${JSON.stringify(leaf.value)}`;
    const nested = group.map((setting) => ({ ...setting, key: setting.key.slice(name.length + 1) }));
    return `${inner}"${name}": ${configurationOf(nested, inner)}`;
  });
  return `{\n${members.join(',\n')}\n${indent}}`;
}
