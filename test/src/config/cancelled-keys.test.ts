/** The warnings about keys that cancel each other. @module */
import { expect, test } from 'vitest';
import { warnOfCancelledKeys } from '../../../src/config/cancelled-keys.ts';
import { loadConfig } from '../../../src/config/config.ts';
import type { JsonObject } from '../../../src/config/config-source.ts';

function warningsOf(given: JsonObject): string[] {
  const warnings: string[] = [];
  warnOfCancelledKeys(given, (sentence) => warnings.push(sentence));
  return warnings;
}

test.for<[string, JsonObject]>([
  [
    'rooms.defaults.maxUsers is 1000, but rooms.limits.occupants allows only 500',
    { rooms: { defaults: { maxUsers: 1000 } } },
  ],
  ['rooms.limits.roomsOfCreator is 2000, but rooms.limits.rooms', { rooms: { limits: { roomsOfCreator: 2000 } } }],
  ['rooms.limits.roomsOfRemoteUsers is 9', { rooms: { limits: { roomsOfRemoteUsers: 9, rooms: 8 } } }],
  ['resumption.seconds is 7200, but resumption.longestSeconds', { resumption: { seconds: 7200 } }],
  ['files.maxBytes is 9, but files.accountBytes', { files: { maxBytes: 9, accountBytes: 8 } }],
  ['accounts.documentLimit is 500000, but limits.maxStanzaBytes', { accounts: { documentLimit: 500_000 } }],
  ['pubsub.itemLength is 500000, but limits.maxStanzaBytes', { pubsub: { itemLength: 500_000 } }],
  ['privacy.blocked is 5000, but privacy.items', { privacy: { blocked: 5000 } }],
  ['offline.asideDays is 9, but offline.days', { offline: { asideDays: 9, days: 7 } }],
  ['limits.maxConnectionsPerAddress is 60000', { limits: { maxConnectionsPerAddress: 60_000 } }],
  ['limits.connectTimeoutMs is 30000', { limits: { connectTimeoutMs: 30_000 } }],
  ['while archive.rooms is false', { rooms: { defaults: { archived: true } }, archive: { rooms: false } }],
  ['while rooms.defaults.persistent is false', { rooms: { defaults: { archived: true, persistent: false } } }],
  ['pushText has no effect while push is false', { pushText: ['juliet'], push: false }],
  ['while streamManagement is false', { resumption: { acrossRestarts: true }, streamManagement: false }],
  ['while resumption.longestSeconds is 0', { resumption: { acrossRestarts: true, longestSeconds: 0 } }],
  ['while memory is true', { resumption: { acrossRestarts: true }, memory: true }],
  ['while invitations.enabled is false', { invitations: { users: 'contacts', enabled: false } }],
  ['while openRegistration is true', { accounts: { registrationsPerHour: 5 }, openRegistration: true }],
])('%s', ([words, given]) => {
  expect(warningsOf(given)).toEqual([expect.stringContaining(words)]);
});

test.for<JsonObject>([
  {},
  { rooms: { defaults: { maxUsers: 1000 }, limits: { occupants: 1000 } } },
  { rooms: { limits: { rooms: 10 } }, limits: { maxStanzaBytes: 10_000 } },
  { offline: { days: false, asideDays: 90 } },
  { pushText: [], push: false, resumption: { acrossRestarts: false, seconds: 600, longestSeconds: 0 } },
])('nothing is said about %j', (given) => {
  expect(warningsOf(given)).toEqual([]);
});

test('the start and `waystate check` get the warning with the configuration', () => {
  const warnings: string[] = [];
  loadConfig({ options: { rooms: { defaults: { maxUsers: 1000 } } } }, (sentence) => warnings.push(sentence));
  expect(warnings).toEqual([expect.stringContaining('Raise rooms.limits.occupants too.')]);
});
