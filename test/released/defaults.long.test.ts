/** Whoever has left a setting out gets the value that each release gave. docs/reference/compatibility.md explains the
 *  exceptions. Not here: the defaults that the schema states (configuration.long.test.ts). @module */
import { readFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import { createHub, createMemoryHubStore } from '../../machines/index.ts';
import { defaultsOf, type Defaults } from './defaults.ts';
import { defaultsOfHub } from './hub-defaults.ts';
import { previous, withOwners, withWrappers } from './hub.ts';
import { commits, root, type Commit } from './history.ts';

/** The store decides, and a store of these releases gives false (decision 0040). */
const leftToStore = { 'config.strangersMayAsk': undefined, 'createServer.strangersMayAsk': undefined };

/** Today's values where they differ. */
const changed: Partial<Record<Commit, Defaults>> = {
  d809cb6: {
    'defaultConfig.delays.resumptionTimeout': 600_000,
    'defaultConfig.rosterLimit': 5_000,
    'defaultConfig.directedLimit': 1_000,
    'defaultConfig.documentLimit': 204_800,
  },
  '86051ed': { 'config.strangersMayAsk': undefined },
  '46862e80': leftToStore,
  '741f7705': leftToStore,
  // The server's core has the newest edition (DESIGN D24). Later ones only add what a store may offer.
  '57bea4d0': { 'core.edition': '0.10' },
  '1eae53bf': { 'core.edition': '0.10' },
  '6b3d75a9': { 'core.edition': '0.10' },
};

test.each(commits)('the defaults of %s differ from today only as listed', async (commit) => {
  const then = JSON.parse(readFileSync(new URL(`defaults/${commit}.json`, import.meta.url), 'utf8')) as Defaults;
  const today = await defaultsOf(root);
  const different = Object.keys(then).filter((path) => !isDeepStrictEqual(then[path], today[path]));
  expect(Object.keys(then).length).toBeGreaterThan(100);
  expect(Object.fromEntries(different.map((path) => [path, today[path]]))).toStrictEqual(changed[commit] ?? {});
});

test("a hub has the releases' defaults, but for the logs of 0.4.0", async () => {
  const today = await defaultsOfHub({ createHub, createMemoryHubStore });
  expect(today).toEqual({ roomLogs: false, resumptionSeconds: 30, queueLimit: 1_000 });
  const then = await Promise.all([previous, withOwners, withWrappers].map(defaultsOfHub));
  expect(then).toEqual([today, { ...today, roomLogs: true }, today]);
});
