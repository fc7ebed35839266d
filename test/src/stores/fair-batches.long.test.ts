/** Which requests share a store's next transaction. @module */
import { expect, test } from 'vitest';
import { Random } from '../../../properties/random/world/random.ts';
import type { StoreRequest } from '../../../src/core/store/store.ts';
import {
  activityOf,
  batchLimits,
  batchSize,
  FairBatches,
  ownersOf,
  weightOf,
} from '../../../src/stores/fair-batches.ts';
import { jid } from './fixtures.ts';

const entry = (owner: string, peer: string) => ({ owner: jid(`${owner}@d`), peer: `${peer}@d`, at: 1, xml: '' });
const chat = (from: string, to: string): StoreRequest => ({
  op: 'archive.append',
  entries: [entry(from, to), entry(to, from)],
});
const received = (from: string, to: string): StoreRequest => ({ op: 'archive.append', entries: [entry(to, from)] });

/** A hundred users have 64 messages each waiting. */
function flooded(message = chat): FairBatches<StoreRequest> {
  const batches = new FairBatches(ownersOf);
  for (let n = 0; n < 6_400; n++) batches.add(message(`loud${n >> 6}`, `reader${n >> 6}`));
  return batches;
}

test.each([
  ['to a quiet user', chat, 'friend', batchSize],
  ['to a user who is flooded', chat, 'reader7', batchSize + 64],
  ['to a user who floods', chat, 'loud7', batchSize + 64],
  ['from another server to a user who is flooded from there', received, 'reader7', batchSize + 64],
])('fair batches: a message of a quiet user %s is in the next batch, which stays small', (_, message, to, most) => {
  const batches = flooded(message);
  batches.take();
  const quiet = message('quiet', to);
  batches.add(quiet);
  const batch = batches.take();
  expect(batch).toContain(quiet);
  expect(batch.length).toBeLessThanOrEqual(most);
});

const login = (name: string): StoreRequest => ({ op: 'credentials.read', account: jid(`${name}@d`) });
const read = (name: string): StoreRequest => ({ op: 'account.read', account: jid(`${name}@d`) });

/** Two thousand users log in at once. */
function amidLogins(): FairBatches<StoreRequest> {
  const batches = new FairBatches(ownersOf, batchLimits, activityOf);
  for (let n = 0; n < 2_000; n++) batches.add(login(`user${n}`));
  batches.take();
  return batches;
}

test.each([
  ['a request of an established session', read('quiet')],
  ['a message to somebody who logs in', chat('quiet', 'user1999')],
  ['a message of somebody who has just logged in', chat('user0', 'friend')],
])('fair batches: amid logins, %s is in the next batch, which stays small', (_, request) => {
  const batches = amidLogins();
  batches.add(request);
  const batch = batches.take();
  expect(batch).toContain(request);
  expect(batch.length).toBeLessThanOrEqual(batchSize);
});

test('fair batches: the list of rooms is read behind their changes, and waits for no login', () => {
  const batches = amidLogins();
  const room = jid('garden@rooms.d');
  for (let n = 0; n < 300; n++) batches.add({ op: 'room.read', room });
  const last: StoreRequest[] = [
    { op: 'room.remove', room },
    { op: 'room.list', domain: 'rooms.d' },
  ];
  for (const request of last) batches.add(request);
  const batch = batches.take();
  expect(batch.slice(-2)).toEqual(last);
  expect(batch).toHaveLength(batchSize / 2 + 302);
});

test('fair batches: logins and a busy account share each batch, and a login goes on behind the others', () => {
  const batches = amidLogins();
  for (let n = 0; n < 1_000; n++) batches.add(chat('loud', 'reader'));
  const next = read('user0');
  batches.add(next);
  const { true: chats, false: logins } = Object.groupBy(batches.take(), ({ op }) => `${op === 'archive.append'}`);
  expect([chats?.length, logins?.length]).toEqual([batchSize / 2, batchSize / 2]);
  expect(batches.take(Infinity).at(-1)).toBe(next);
  expect(batches.size).toBe(0);
});

test('fair batches: who writes to many users has one turn', () => {
  const batches = new FairBatches(ownersOf);
  for (let n = 0; n < 1_000; n++) batches.add(chat('loud', `reader${n}`));
  expect(batches.take()).toHaveLength(batchSize);
});

test('fair batches: busy accounts take turns, also while quiet ones fill each batch', () => {
  const batches = new FairBatches<string>((account) => [account]);
  for (const account of ['first', 'second', 'third']) for (let n = 0; n < 1_000; n++) batches.add(account);
  const served = [1, 2, 3].map(() => {
    for (let n = 0; n < batchSize; n++) batches.add(`quiet${n}`);
    return batches.take().filter((account) => !account.startsWith('quiet'));
  });
  expect(served).toEqual([['first'], ['second'], ['third']]);
  expect(new Set(batches.take()).size).toBe(3);
});

test('fair batches: more quiet accounts than fill a batch are all in it, up to a limit, and the others next', () => {
  const batches = new FairBatches<string>((account) => [account]);
  for (let n = 0; n < 5_000; n++) batches.add(`user${n}`);
  expect(batches.take()).toHaveLength(4_097);
  expect(batches.take()).toContain('user4999');
});

test("fair batches: nothing overtakes the removal of an account, which changes others' data", () => {
  const batches = flooded();
  const last: StoreRequest[] = [{ op: 'account.remove', account: jid('gone@d') }, chat('quiet', 'friend')];
  for (const request of last) batches.add(request);
  expect(batches.take().slice(6_400)).toEqual(last);
});

test('fair batches: an expiry pulls no flood in front of a quiet user', () => {
  const batches = flooded();
  const quiet = chat('quiet', 'friend');
  for (const request of [{ op: 'archive.expire', before: 1, limit: 250 } as const, quiet]) batches.add(request);
  const batch = batches.take();
  expect([batch.length, batch.at(-1)]).toEqual([batchSize, quiet]);
});

test("fair batches: a large room's events fill a batch by their accounts, and keep their order with each", () => {
  const batches = new FairBatches(ownersOf, batchLimits, activityOf, weightOf);
  const [room, accounts] = ['team@rooms.d', Array.from({ length: 1_000 }, (_, n) => `member${n}@d`)];
  const events = Array.from({ length: 20 }, () => ({ op: 'offline.share', room, accounts }) as unknown as StoreRequest);
  const others = [chat('quiet', 'friend'), { op: 'room.read', room } as StoreRequest];
  for (const request of [...events, ...others]) batches.add(request);
  expect(batches.take()).toEqual([...events.slice(0, 5), ...others]);
  const erasure = { op: 'text.find', room } as unknown as StoreRequest;
  for (const request of [erasure, read('member7')]) batches.add(request);
  expect(batches.take()).toEqual([...events.slice(5), erasure, read('member7')]);
});

test('fair batches: each request comes once, and behind all earlier ones that may be about the same data', () => {
  const random = new Random(5222);
  let overtaken = 0;
  for (let run = 0; run < 100; run++) {
    const owners = Array.from({ length: 150 }, () =>
      random.chance(0.01)
        ? undefined
        : Array.from({ length: random.chance(0.9) ? 1 : 2 }, () => `${random.below(random.chance(0.7) ? 2 : 40)}`),
    );
    const batches = new FairBatches<number>(
      (n) => owners[n],
      batchLimits,
      (n) => (run % 2 === 0 ? undefined : n % 3 === 0 ? 'chat' : 'login'),
    );
    const order: number[] = [];
    for (const n of owners.keys()) {
      batches.add(n);
      if (random.chance(0.03)) order.push(...batches.take(4));
    }
    while (batches.size > 0) order.push(...batches.take(4));
    expect(order.toSorted((a, b) => a - b)).toEqual([...owners.keys()]);
    const swaps = order.flatMap((n, at) => order.slice(at).flatMap((later) => (later < n ? [[n, later]] : [])));
    const isApart = ([a = 0, b = 0]: number[]) => owners[a]?.every((owner) => owners[b]?.includes(owner) === false);
    expect(swaps.filter((swap) => isApart(swap) !== true)).toEqual([]);
    overtaken += swaps.length;
  }
  expect(overtaken).toBeGreaterThan(1_000);
});
