/** The two guarantees hold on two stanza hosts, with stops, contacts and late callbacks, and refute wrong ones.
 *  @module */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { delivery, farewell, first, second } from '../../../../properties/guarantees.property.ts';
import { check } from '../../../../properties/guarantees/check.ts';
import { runProperty } from '../../../../properties/support/fast-check.ts';
import { refuted } from './faults.ts';
import { onStanzaHosts } from '../../../../properties/guarantees/stanza-host/hosts.ts';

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

test.for(refuted)('random histories refute a host that %s', async ([, guarantee, makeAccounts, fault]) => {
  const options = { seed: 1, numRuns: 15, plugins: [fc.unbiased()], endOnFailure: true };
  const property = { first, second }[guarantee];
  const { errorInstance } = await runProperty(property({ start: onStanzaHosts({ makeAccounts }) }), options);
  expect((errorInstance as Error | null)?.message).toMatch(fault);
});
