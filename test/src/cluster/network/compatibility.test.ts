/** Which releases run side by side. Not here: the other shared settings (membership.long.test.ts). @module */
import { expect, test } from 'vitest';
import { incompatibilityWith, sharedSettingsOf } from '../../../../src/cluster/network/compatibility.ts';
import type { SharedSettings } from '../../../../src/cluster/network/compatibility.ts';

const settings = sharedSettingsOf({ domain: 'capulet.example', shards: 12, secret: 'secret' });
const release = (written: number): SharedSettings => ({ ...settings, frames: { written, oldestRead: written - 1 } });

test('compatibility: a release runs beside the one before and the one after, and no other', () => {
  expect([3, 4, 5, 6, 7].filter((other) => incompatibilityWith('a', release(other), release(5)) === undefined)).toEqual(
    [4, 5, 6],
  );
});

test('compatibility: tables are migrated under running nodes only where these can go on', () => {
  const { written } = settings.schema;
  expect(
    incompatibilityWith('a', settings, { ...settings, schema: { written: written + 1, oldestBeside: written } }),
  ).toBeUndefined();
  expect(
    incompatibilityWith('a', settings, { ...settings, schema: { written: written + 1, oldestBeside: written + 1 } }),
  ).toContain('stop all nodes');
});
