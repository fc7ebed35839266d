/** An `AccountState` that a program has stored with 0.5.0 or later, in the middle of its work, goes on as it did
 *  then. @module */
import { readFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { stepAccount } from '../../machines/index.ts';
import { fatesOf, type Sample } from './data-bb8e8f81/endings.ts';

const messagesIn = (fates: Sample['fates']) => Object.values(fates).map((each) => Object.values(each).flat().sort());

describe.each(['data-bb8e8f81', 'data-fe710d23', 'data-57bea4d0', 'data-1eae53bf', 'data-38a344e1'])('%s', (folder) => {
  const text = gunzipSync(readFileSync(new URL(`${folder}/accounts.jsonl.gz`, import.meta.url))).toString();
  const samples = text.split('\n').map((line) => JSON.parse(line) as Sample);
  // The requests under way were made by that release, whose removals had `upTo`.
  for (const request of samples.flatMap(({ world }) => world.requests))
    if ('upTo' in request) Object.assign(request, { ranges: [{ after: 0, upTo: request.upTo }], ...request });

  test('the samples have each request under way, and held, unacknowledged and kept messages', () => {
    const requests = samples.flatMap(({ world }) => world.requests.map(({ type }) => type));
    expect(new Set(requests)).toEqual(new Set(['store', 'load', 'delete', 'setAside']));
    const parts = ['"held":[{', '"queue":[{', '"removal":', '"had":["', '"detached"', '"draining"', '"timers":[{'];
    expect(parts.filter((part) => !text.includes(part))).toEqual([]);
  });

  test('from each stored state of format 1, every session gets the messages that it got, in their order', () => {
    let postponed = 0;
    for (const { world, fates } of samples) {
      expect(world.account.version).toBe(1);
      const today = fatesOf(stepAccount, world);
      if ('storeRanges' in world.account.settings || isDeepStrictEqual(today, fates))
        expect(today, JSON.stringify(world)).toEqual(fates);
      else {
        // A new name without presence passes over what another has had (DESIGN D19), and the next login gets it.
        expect(messagesIn(today), JSON.stringify(world)).toEqual(messagesIn(fates));
        postponed += 1;
      }
    }
    expect(postponed).toBe(1);
  });

  test('a state without a window gets one, and its removals have no `upTo` that a store could follow', () => {
    const idle = samples.find(({ world: { account } }) => !('window' in account.settings) && !account.sessions[1]);
    let state = idle!.world.account;
    const take = (event: object) => {
      const step = stepAccount(state, { session: 'new', ...event } as never);
      state = step.state as typeof state;
      return step.effects;
    };
    for (const type of ['server.restarted', 'resource.bound', 'acks.enabled', 'presence.available'])
      take({ type, resource: 'new', priority: 0 });
    for (const { request } of state.requests.slice(0, -1)) take({ type: 'store.done', request });
    const messages = [{ sequence: 7, message: 'stored' }];
    take({ type: 'store.loaded', request: state.requests.at(-1)?.request, messages, more: false });
    const burst = Array.from({ length: 300 }, () => take({ type: 'message.accepted', message: 'm', from: 'romeo' }));
    expect(burst.flat().filter(({ type }) => type === 'write')).toHaveLength(99);
    const removal = take({ type: 'messages.received', upTo: 1 }).find(({ type }) => type === 'delete');
    expect(removal).toEqual({ type: 'delete', request: expect.any(Number), ranges: [{ after: 0, upTo: 7 }] });
  });
});
