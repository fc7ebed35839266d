/** Whoever has left a setting out gets the value that each release gave. docs/reference/compatibility.md explains the
 *  exceptions. Not here: the defaults that the schema states (configuration.test.ts). @module */
import { readFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import { createHub, createMemoryHubStore } from '../../machines/index.ts';
import { Network } from '../hub/network.ts';
import { defaultsOf, type Defaults } from './defaults.ts';
import { previous, withOwners, withWrappers } from './hub.ts';
import { commits, root, type Commit } from './suites/commits.ts';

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
};

test.each(commits)('the defaults of %s differ from today only as listed', async (commit) => {
  const then = JSON.parse(readFileSync(new URL(`defaults/${commit}.json`, import.meta.url), 'utf8')) as Defaults;
  const today = await defaultsOf(root);
  const different = Object.keys(then).filter((path) => !isDeepStrictEqual(then[path], today[path]));
  expect(Object.keys(then).length).toBeGreaterThan(100);
  expect(Object.fromEntries(different.map((path) => [path, today[path]]))).toStrictEqual(changed[commit] ?? {});
});

/** A hub exports no defaults, so this observes them. */
async function defaultsOfHub(release: Pick<typeof previous, 'createHub' | 'createMemoryHubStore'>) {
  const store = release.createMemoryHubStore();
  const net = new Network({ store, persistent: () => true }, { createHub: release.createHub });
  await net.hub.join('nurse', 'ball');
  await net.hub.send({ room: 'ball' }, 'music');
  const roomLogs = (await store.load('nurse')).messages.length === 0;
  const sends = await Promise.allSettled(Array.from({ length: 1_100 }, () => net.hub.send({ user: 'paris' }, 'news')));
  await net.cut((await net.connect('romeo'))[0]);
  let resumptionSeconds = 0;
  for (; net.hub.connectionsOf('romeo').length > 0; resumptionSeconds += 1) await net.advance(1_000);
  await net.hub.stop();
  return { roomLogs, resumptionSeconds, queueLimit: sends.filter(({ status }) => status === 'fulfilled').length };
}

test("a hub has the releases' defaults, but for the logs of 0.4.0", async () => {
  const today = await defaultsOfHub({ createHub, createMemoryHubStore });
  expect(today).toEqual({ roomLogs: false, resumptionSeconds: 30, queueLimit: 1_000 });
  const then = await Promise.all([previous, withOwners, withWrappers].map(defaultsOfHub));
  expect(then).toEqual([today, { ...today, roomLogs: true }, today]);
});
