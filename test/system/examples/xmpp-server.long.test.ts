/** docs/examples/xmpp-server.ts passes `checkServer`, and is refuted with each mistake that is put into its host. Its
 *  sockets and clock are simulated. Not here: real ones (test/system/package/machines.long.test.ts). @module */
import { expect, test } from 'vitest';
import { hearsPresence } from '../../../machines/index.ts';
import type { StoredLedger } from '../../../machines/index.ts';
import { checkServer, serverTheoremsWith } from '../../../properties/index.ts';
import { serverOf } from './xmpp-server/adapter.ts';
import { repeating, sending, skipping, storing, withSettings } from '../../src/account-host/stanzas/faults.ts';

const theorems = serverTheoremsWith({ selfPresence: true, room: 'garden@rooms.localhost' });
const example = serverOf();

test.each(theorems)('the example: $name', async (theorem) => {
  const { failure, premises } = await checkServer(theorem, example, { runs: 100, seed: 1 });
  expect(failure).toBeUndefined();
  expect(premises).toBeGreaterThan(0);
});

test('the example passes all of checkServer, and leaves nothing unchecked', async () => {
  const { text, failures, unchecked } = await checkServer(example, { runs: 10, seed: 1 });
  expect(failures.length + unchecked.length, text).toBe(0);
});

test('the report names the parts that an adapter without offers leaves unchecked', async () => {
  const { text, failures, unchecked } = await checkServer(() => ({ ...example(), offers: {} }), { runs: 10, seed: 1 });
  expect(failures.length, text).toBe(0);
  expect(unchecked.map(({ part }) => part)).toEqual([
    'a room',
    'stored messages',
    'a replaced resource',
    'stream management',
    'a silent room',
  ]);
});

const echoed = new Set<string>();
const withoutFirstEcho = skipping(({ type, session }) => {
  if (type === 'echoUnavailable') echoed.delete(session);
  return type === 'echoAvailable' && !echoed.has(session) && Boolean(echoed.add(session));
});

test.each([
  ['no initial self-presence', withoutFirstEcho, /own available/],
  ['the goodbye twice', repeating('echoUnavailable'), /its own goodbye twice/],
  ['no goodbye', skipping(({ type }) => type === 'echoUnavailable'), /not hear its own goodbye/],
  [
    'a route that does not wait',
    sending((event) => (event.type === 'stream.ended' ? { ...event, type: 'stream.lost' } : event)),
    /is closed before garden/,
  ],
  ['a drain without time', withSettings({ drainTimeout: 0 }), /speaks for garden/],
  ["the room's goodbye twice", repeating('deliverAnswer'), /goodbye of garden\S+ twice/],
  [
    'no route after unavailable presence',
    skipping(
      ({ type }, { state, cause }) =>
        type === 'deliverAnswer' && cause?.attrs['type'] !== undefined && state?.presence.value === 'connected',
    ),
    /does not hear the goodbye of garden/,
  ],
])('the optional steps refute, with as few runs as the guide has: %s', async (_, wrong, fault) => {
  const server = serverOf(wrong);
  const faults = [];
  for (const theorem of theorems.slice(-2))
    faults.push((await checkServer(theorem, server, { runs: 5, seed: 1, acts: 15 })).failure?.fault);
  expect(faults.join()).toMatch(fault);
});

/** A server whose store loads another ledger than it has saved. */
const loading = (change: (ledger: StoredLedger) => Partial<StoredLedger>) =>
  storing((store) => ({
    async loadLedger(user) {
      const ledger = await store.loadLedger(user);
      return ledger && { ...ledger, ...change(ledger) };
    },
  }));

test.each([
  [
    'sets nothing aside',
    serverOf(loading(({ open, aside }) => ({ open: [...open, ...aside], aside: [], had: [] }))),
    /once more/,
  ],
  ['forgets what is set aside', serverOf(loading(() => ({ aside: [], had: [] }))), /does not get message 1/],
  [
    'deletes all',
    serverOf(
      storing((store) => ({
        saveLedger: (user, change) =>
          store.saveLedger(user, { ...change, removed: change.removed.map(() => ({ after: 0, upTo: 1e9 })) }),
      })),
    ),
    /does not get message/,
  ],
  ['forgets what is open', serverOf(loading(() => ({ open: [] }))), /no client has heard/],
])('a store that %s is refuted', async (_, wrong, fault) => {
  const { failures } = await checkServer(wrong, { runs: 1, seed: 1, only: ['stored messages'] });
  expect(failures.map(({ failure }) => failure?.fault).join()).toMatch(fault);
});

test('a server whose bot reads old messages again under a new name is refuted', async () => {
  let resource = '';
  const noting = sending((event) => (event.type === 'resource.bound' && (resource = event.resource), event));
  const forgetting = ({ open, aside, had }: StoredLedger) =>
    had.some(([name]) => name === resource) ? {} : { open: [...open, ...aside], aside: [], had: [] };
  const wrong = serverOf(({ store, ...options }) => {
    const loadLedger: typeof store.loadLedger = async (user) => {
      const ledger = await store.loadLedger(user);
      return ledger && { ...ledger, ...forgetting(ledger) };
    };
    return noting({ ...options, store: { ...store, loadLedger } });
  });
  const { failures } = await checkServer(wrong, { runs: 1, seed: 1, only: ['stored messages'] });
  expect(failures.map(({ failure }) => failure?.fault)).toEqual([
    'juliet@localhost/b logs in without presence, and gets message 1, which juliet@localhost/a has had',
  ]);
});

test('a server that delivers only to available resources is refuted', async () => {
  const wrong = skipping(
    ({ type }, { sessions }) => type === 'write' && !sessions.some(({ state }) => hearsPresence(state)),
  );
  const { failure } = await checkServer(theorems[0]!, serverOf(wrong), { runs: 100, seed: 1 });
  expect(failure?.fault).toContain('without the presence of');
});

test('a room that never answers fails, and one that is no bare JID is refused', async () => {
  const deaf = serverOf(skipping(({ type }) => type === 'routePresence'));
  expect((await checkServer(theorems.at(-1)!, deaf, { runs: 1, seed: 1 })).failure?.fault).toContain('hears no answer');
  expect(() => serverTheoremsWith({ room: 'garden' })).toThrow('not a bare JID');
});
