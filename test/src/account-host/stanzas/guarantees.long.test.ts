/** The two guarantees hold on two stanza hosts, with stops, contacts and late callbacks, and refute wrong ones.
 *  @module */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { hearsPresence } from '../../../../machines/index.ts';
import { delivery, farewell, first, second } from '../../../../properties/guarantees.property.ts';
import { check } from '../../../../properties/guarantees/check.ts';
import { sending, skipping, storing } from './faults.ts';
import type { MakeAccounts } from './faults.ts';
import { onStanzaHosts } from './world.ts';

test.for([
  ['first', 'late', first, delivery],
  ['second', 'late', second, farewell],
  ['first', 'prompt', first, delivery],
  ['second', 'prompt', second, farewell],
] as const)('the %s guarantee holds with %s callbacks', async ([, callbacks, property, obligations]) => {
  const [facts, isLate] = [new Set<string>(), callbacks === 'late'];
  await check(
    property({ start: onStanzaHosts({ isLate, note: (fact) => facts.add(fact) }) }),
    obligations,
    undefined,
    15,
  );
  expect(facts).toEqual(new Set(['stop', 'contact', ...(isLate ? ['late'] : [])]));
  // Carbons and subscriptions to rooms are the embedder's.
  const absent = ['carbons', 'subscribed', 'at every client'];
  expect([...obligations.counts].filter(([kind, count]) => count === 0 && !absent.includes(kind))).toEqual([]);
});

test.for<[string, typeof first, MakeAccounts, RegExp]>([
  [
    'writes only to who has sent presence',
    first,
    skipping(({ type }, { state }) => type === 'write' && !hearsPresence(state!)),
    /^arrivals/,
  ],
  ['stores nothing', first, storing(() => ({ append: (_, messages) => messages.map(() => true) })), /^arrivals/],
  [
    'resends what is acknowledged',
    first,
    sending((event) => (event.type === 'messages.received' ? undefined : event)),
    /^not again/,
  ],
  [
    'keeps a room’s goodbye from who logs out',
    second,
    skipping(({ type }, { state }) => type === 'deliverAnswer' && (state?.route.value ?? 'closed') === 'closed'),
    /^goodbyes of rooms/,
  ],
  ['does not speak for a silent room', second, skipping(({ type }) => type === 'speakForRoom'), /^goodbyes of rooms/],
])('random histories refute a host that %s', async ([, property, makeAccounts, fault]) => {
  const options = { seed: 1, numRuns: 15, unbiased: true, endOnFailure: true };
  const { errorInstance } = await fc.check(property({ start: onStanzaHosts({ makeAccounts }) }), options);
  expect((errorInstance as Error | null)?.message).toMatch(fault);
});
