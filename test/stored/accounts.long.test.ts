/** An `AccountState` that a program has stored with 0.5.0 or later, in the middle of its work, opens with all its
 *  messages. @module */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { initialAccount, stepAccount } from '../../machines/index.ts';
import type { AccountEvent, AccountState } from '../../machines/index.ts';
import type { Row } from '../../properties/checker/account/store.ts';
import { EmbeddedAccount } from '../machines/embedded-account.ts';
import type { Fates } from './data-bb8e8f81/endings.ts';

/** A line of accounts.jsonl.gz in format 1. */
interface Sample {
  readonly world: {
    readonly account: AccountState<string>;
    readonly stored: Row<string>[];
    readonly sequence: number;
    readonly requests: readonly { readonly type: string; readonly message?: string; readonly had?: unknown }[];
    readonly count: number;
  };
  readonly fates: Readonly<Record<string, Fates>>;
}

/** Opens a sample whose requests were lost, and lets a new client read all. */
function opened({ account: state, stored, sequence }: Sample['world'], first: AccountEvent<string>): EmbeddedAccount {
  const account = new EmbeddedAccount({ initialAccount, stepAccount }, {});
  Object.assign(account, { state, store: stored, sequence });
  const login: AccountEvent<string>[] = [
    { type: 'resource.bound', session: 'laptop', resource: 'laptop' },
    { type: 'presence.available', session: 'laptop' },
  ];
  for (const event of [first, ...login]) {
    account.take(event);
    account.settle();
  }
  return account;
}

function neededIn({ account, stored }: Sample['world']): ReadonlySet<string> {
  const { messages, requests } = account as unknown as {
    readonly messages: readonly { message: string; traits: { isStorable: boolean }; state: { value: string } }[];
    readonly requests: readonly { message?: string }[];
  };
  const inMemory = messages.filter(({ traits, state }) => traits.isStorable && state.value !== 'received');
  return new Set([...inMemory, ...stored, ...requests].flatMap(({ message }) => message ?? []));
}

describe.each(['data-bb8e8f81', 'data-fe710d23', 'data-57bea4d0', 'data-1eae53bf', 'data-38a344e1'])('%s', (folder) => {
  const text = gunzipSync(readFileSync(new URL(`${folder}/accounts.jsonl.gz`, import.meta.url))).toString();
  const samples = text.split('\n').map((line) => JSON.parse(line) as Sample);

  test('the samples have each request under way, and held, unacknowledged and kept messages', () => {
    const requests = samples.flatMap(({ world }) => world.requests.map(({ type }) => type));
    expect(new Set(requests)).toEqual(new Set(['store', 'load', 'delete', 'setAside']));
    const parts = ['"held":[{', '"queue":[{', '"removal":', '"had":["', '"detached"', '"draining"', '"timers":[{'];
    expect(parts.filter((part) => !text.includes(part))).toEqual([]);
  });

  test('from each state of format 1, the next client gets each message once, in the order that it did', () => {
    for (const { world, fates } of samples) {
      expect(world.account.version).toBe(1);
      const account = opened(world, { type: 'server.restarted' });
      const [read, why] = [account.written('laptop'), JSON.stringify(world)];
      const { [`desk${world.count + 1}`]: all = [], returned = [] } = fates['its sessions end'] as Fates;
      const needed = neededIn(world);
      // The oldest states lack the text of a message that a client has had, while the store is asked to set it aside.
      const lacking = world.requests.flatMap(({ message = '', had }) => (had && !needed.has(message) ? message : []));
      const readThen = all.filter((each) => !lacking.includes(each));
      expect(read.toSorted(), why).toEqual([...needed].filter((each) => !returned.includes(each)).sort());
      expect([read.filter((each) => readThen.includes(each)), account.returned], why).toEqual([readThen, returned]);
    }
  });

  test('any first event ends the sessions, which leave their rooms, and gives a state of format 2', () => {
    for (const { world } of samples) {
      const account = opened(world, { type: 'timer.expired', timer: 'none' });
      account.take({ type: 'stream.ended', session: 'laptop' });
      account.settle();
      for (let timer; (timer = account.state.timers[0]?.timer); account.settle())
        account.take({ type: 'timer.expired', timer });
      const open = world.account.sessions.filter(({ state }) => state.route.value !== 'closed');
      const closed = account.effects.flatMap((effect) => (effect.type === 'closeRoute' ? effect.session : []));
      expect(closed.sort()).toEqual([...open.map(({ session }) => session), 'laptop'].sort());
      expect([account.isIdle, account.store, account.state.version]).toEqual([true, [], 2]);
    }
  });

  test('the limit returns no message of such a state', () => {
    const { world } = samples.find((each) => each.world.requests.some(({ type }) => type === 'store')) as Sample;
    const stored = Array.from({ length: 1_000 }, (_, index) => ({ sequence: index + 1, message: `old ${index}` }));
    const account = new EmbeddedAccount({ initialAccount, stepAccount }, {});
    Object.assign(account, { state: world.account, store: stored, sequence: 1_000 });
    account.take({ type: 'server.restarted' });
    account.settle();
    expect([account.returned, account.store.length]).toEqual([[], 1_001]);
  });
});
