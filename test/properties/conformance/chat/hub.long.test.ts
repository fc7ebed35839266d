/** `checkChat` on the hub with its real client: it holds, and wrong hubs are refuted. @module */
import { describe, expect, test } from 'vitest';
import * as example from '../../../../docs/examples/check-hub-adapter.ts';
import { createHubClient } from '../../../../src/hub/client.ts';
import { createHub, createMemoryHubStore } from '../../../../src/hub/index.ts';
import type { HubStore } from '../../../../src/hub/index.ts';
import { checkChat } from '../../../../properties/index.ts';
import type { ChatHost, TestedChat } from '../../../../properties/index.ts';

type Tested = Partial<example.Tested>;

const adapter = (host: ChatHost, tested: Tested) =>
  example.adapter(host, { createHub, createHubClient, createMemoryHubStore, ...tested });
const withOptions = (more: object): Tested => ({
  createHub: ((options = {}) => createHub({ ...options, ...more })) as typeof createHub,
});
const withStore = (more: (store: HubStore) => object): Tested => ({
  createMemoryHubStore() {
    const store = createMemoryHubStore();
    const entries = Object.entries({ ...store, ...more(store) }).filter(([, method]) => method !== undefined);
    return Object.fromEntries(entries) as never;
  },
});
/** An adapter without the optional steps. */
function plain(host: ChatHost, tested: Tested): TestedChat {
  const { connect, advance, restart } = adapter(
    { ...host, spawn: () => ({ clock: host, wait: async () => {} }) },
    tested,
  );
  return {
    advance,
    restart: restart!,
    connect: async (...given) => ({ ...(await connect(...given)), save: undefined, sendToServer: undefined }) as never,
  };
}

describe('the hub', () => {
  test.each<[string, Tested, number]>([
    ['as it is', {}, 1_200],
    ['with persistent rooms', withOptions({ persistent: () => true }), 20],
    ['with a rate limit and a small queue', withOptions({ queueLimit: 50, rateLimit: { perSecond: 1e9 } }), 80],
    [
      'with a store of four methods',
      withStore(() => ({ members: undefined, setMember: undefined, deleteState: undefined })),
      20,
    ],
  ])('holds every theorem %s', { timeout: 120_000 }, async (_, tested, burst) => {
    const { failures, premises, report } = await checkChat((host) => adapter(host, tested), { runs: 60, burst });
    expect(failures, report).toEqual([]);
    expect(Object.keys(premises).filter((name) => premises[name as never] < 20)).toEqual([]);
  });
});

describe('wrong hubs, with an adapter that has no optional step', () => {
  const emptying = withStore((store) => ({
    remove: async (user: string) =>
      store.remove(
        user,
        (await store.load(user)).messages.map(({ id }) => id),
      ),
  }));
  const copying: Tested = {
    createHub: ((options) => {
      const hub = createHub({
        ...options,
        allow(request) {
          if (request.type === 'send' && request.to !== 'server' && 'user' in request.to && request.to.user !== 'nurse')
            void hub.send({ user: 'nurse' }, request.message as never);
          return true;
        },
      });
      return hub;
    }) as typeof createHub,
  };
  const refusing = withOptions({
    allow: (request: { to?: { room?: string } }) => request.to?.room === undefined,
  });

  test.each([
    ['deletes the whole mailbox at each remove', emptying, 'no loss'],
    ['copies direct messages to a third user', copying, 'only addressees'],
    ['refuses every message to a room', refusing, 'requests succeed'],
  ])('one that %s is refuted', { timeout: 120_000 }, async (_, tested, theorem) => {
    const { failures, report } = await checkChat((host) => plain(host, tested), { runs: 40 });
    expect(
      failures.map((each) => each.theorem),
      report,
    ).toContain(theorem);
  });
});

test('a hub that confirms a message which it has not stored is refuted', { timeout: 120_000 }, async () => {
  const forgetting = withStore(() => ({ add: async () => true }));
  const { failures, report } = await checkChat((host) => adapter(host, forgetting), { runs: 40 });
  const refuted = failures.map(({ theorem }) => theorem);
  expect(refuted, report).toContain('answers are true');
});
