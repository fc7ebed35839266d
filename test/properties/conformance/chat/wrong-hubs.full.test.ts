/** `checkChat` refutes hubs that mix rooms up, forget or repeat messages, or don't outlast a deploy or an outage.
 *  @module */
import { expect, test } from 'vitest';
import { adapter } from '../../../../docs/examples/check-hub-adapter.ts';
import type { Tested } from '../../../../docs/examples/check-hub-adapter.ts';
import { createHubClient } from '../../../../src/hub/client.ts';
import { createHub, createMemoryHubStore } from '../../../../src/hub/index.ts';
import type { Hub, HubOptions, HubStore } from '../../../../src/hub/index.ts';
import { checkChat } from '../../../../properties/index.ts';

type Options = HubOptions<string, string> & { readonly store: Required<HubStore> };

const withOptions = (change: (options: Options, hub: () => Hub<string, string>) => object): Partial<Tested> => ({
  createHub: ((options: Options) => {
    const hub: Hub<string, string> = createHub({ ...options, ...change(options, () => hub) });
    return hub;
  }) as typeof createHub,
});
const withStore = (change: (store: Options['store']) => Partial<Record<string, unknown>> & Partial<HubStore>) =>
  withOptions(({ store }) => ({ store: { ...store, ...change(store) } }));
const withEvents = (react: (hub: Hub<string, string>) => Options['onEvent']) =>
  withOptions((_, hub) => ({ onEvent: (event: never) => react(hub())!(event) }));
const leaking = (from: string, room: string) =>
  withEvents((hub) => (event) => {
    if (event.type === 'message' && 'room' in event.to && event.to.room === from)
      return hub.send({ room }, event.message);
  });

test.each<[string, Partial<Tested>, RegExp]>([
  ['leaks the second room into the first', leaking('garden', 'lobby'), /^only addressees: .* of the garden/m],
  ['leaks the first room into the second', leaking('lobby', 'garden'), /^only addressees: .* of the lobby/m],
  [
    'keeps 20 messages for a user',
    withStore((store) => ({ add: (user, message) => store.add(user, message, 20).then(() => true) })),
    /^no loss: .*(\n .*)*sends \d+ messages to/m,
  ],
  [
    'replays everything at a login',
    withStore((store) => ({ remove: (user) => store.remove(user, []) })),
    /^no duplicates: .* had read before logging out/m,
  ],
  [
    'runs onMessage twice',
    withOptions(({ onMessage }) => ({
      onMessage: async (each: never) => [await onMessage!(each), await onMessage!(each)],
    })),
    /^no duplicates: the server's handler has run 2 times/m,
  ],
  [
    'serves beside the old process',
    withStore(() => ({ acquireOwnership: undefined, releaseOwnership: undefined })),
    /^no (loss|reading after removal): .*(\n .*)*a second process starts/m,
  ],
  ['refuses during an outage', withOptions(() => ({ storeTimeout: 0 })), /^requests succeed: .*(\n .*)*store is away/m],
  [
    'confirms a removal that it has not stored',
    withStore((store) => ({
      setMember: (...given) => store.setMember(...given).catch(() => {}),
      save: (...given) => store.save(...given).catch(() => {}),
    })),
    /^no reading after removal: .*(\n .*)*store is away/m,
  ],
])('a hub that %s is refuted', async (_, wrong, story) => {
  const tested = { createHub, createHubClient, createMemoryHubStore, ...wrong };
  const { report } = await checkChat((host) => adapter(host, tested), { runs: 60, burst: 240 });
  expect(report).toMatch(story);
});
