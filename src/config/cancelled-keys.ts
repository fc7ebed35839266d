/** Warns of keys that are set and have no effect, or less than they say, because of another key. Not here: keys that
 *  contradict each other so that the server can't start (config.ts). @module */
import { defaults } from './config-schema.ts';
import type { JsonObject } from './config-source.ts';
import type { Warn } from './config-typed.ts';

/** A key, and the key whose value bounds it. */
const bounds: readonly (readonly [key: string, bound: string])[] = [
  ['rooms.defaults.maxUsers', 'rooms.limits.occupants'],
  ['rooms.limits.roomsOfCreator', 'rooms.limits.rooms'],
  ['rooms.limits.roomsOfRemoteUsers', 'rooms.limits.rooms'],
  ['resumption.seconds', 'resumption.longestSeconds'],
  ['files.maxBytes', 'files.accountBytes'],
  ['accounts.documentLimit', 'limits.maxStanzaBytes'],
  ['pubsub.itemLength', 'limits.maxStanzaBytes'],
  ['privacy.blocked', 'privacy.items'],
  ['offline.asideDays', 'offline.days'],
  ['limits.maxConnectionsPerAddress', 'limits.maxConnections'],
  ['limits.connectTimeoutMs', 'limits.connectTotalTimeoutMs'],
];

/** A key, and the value of another key that takes its effect. */
const switches: readonly (readonly [key: string, other: string, value: unknown])[] = [
  ['rooms.defaults.archived', 'archive.rooms', false],
  ['rooms.defaults.archived', 'rooms.defaults.persistent', false],
  ['pushText', 'push', false],
  ['resumption.acrossRestarts', 'streamManagement', false],
  ['resumption.acrossRestarts', 'resumption.longestSeconds', 0],
  ['resumption.acrossRestarts', 'memory', true],
  ['invitations.users', 'invitations.enabled', false],
  ['accounts.registrationsPerHour', 'openRegistration', true],
];

const valueAt = (settings: unknown, key: string): unknown =>
  key.split('.').reduce((inner, name) => (inner as JsonObject | undefined)?.[name], settings);

/** @param given the keys that the operator has set */
export function warnOfCancelledKeys(given: JsonObject, warn: Warn): void {
  const valueOf = (key: string): unknown => valueAt(given, key) ?? valueAt(defaults, key);
  // Whoever writes a default down, or switches something off, asks for nothing.
  const isAsked = (key: string): boolean => {
    const value = valueOf(key);
    return value !== valueAt(defaults, key) && value !== false && !(Array.isArray(value) && value.length === 0);
  };
  for (const [key, bound] of bounds) {
    const [value, most] = [valueOf(key), valueOf(bound)];
    if (isAsked(key) && typeof value === 'number' && typeof most === 'number' && value > most)
      warn(`${key} is ${value}, but ${bound} allows only ${most}. Raise ${bound} too.`);
  }
  for (const [key, other, value] of switches)
    if (isAsked(key) && valueOf(other) === value) warn(`${key} has no effect while ${other} is ${String(value)}.`);
}
