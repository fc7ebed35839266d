/** The search for the highest pace. @module */
import { expect, test } from 'vitest';
import { highestPace, MINUTE, PROBE } from './pace-search.ts';

test.each([
  { name: 'as much for a minute as for a moment', probe: 1_000, minute: 1_000, failing: -1 },
  { name: 'less for a minute', probe: 1_000, minute: 500, failing: -1 },
  { name: 'less than the first pace', probe: 50, minute: 50, failing: -1 },
  { name: 'its pace, except in one probe', probe: 1_000, minute: 1_000, failing: 2 },
])('bench: the pace is found within 7 % for a server that holds $name', async ({ probe, minute, failing }) => {
  let trials = 0;
  const found = await highestPace(120, async (pace, trial) =>
    trials++ !== failing && pace <= (trial === PROBE ? probe : minute) ? { pace, trial } : undefined,
  );
  expect(found.trial).toBe(MINUTE);
  expect(found.pace).toBeLessThanOrEqual(minute);
  expect(found.pace).toBeGreaterThan(0.93 * minute);
});

test('bench: a server that holds no pace has no figure', async () => {
  await expect(highestPace(120, async () => undefined)).rejects.toThrow('holds no pace');
});
