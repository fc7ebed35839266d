/** The two guarantees hold on docs/examples/xmpp-server.ts, and refute it with a wrong host. Not here: stops, contacts
 *  and late callbacks, which it lacks (test/src/account-host/stanzas). @module */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { delivery, farewell, first, second } from '../../../properties/guarantees.property.ts';
import { check } from '../../../properties/guarantees/check.ts';
import { runProperty } from '../../../properties/support/fast-check.ts';
import { refuted } from '../../src/account-host/stanzas/faults.ts';
import { onExample } from './xmpp-server/world.ts';

test.for([
  ['first', first, delivery],
  ['second', second, farewell],
] as const)('the %s guarantee holds on the example', async ([, property, obligations]) => {
  await check(property({ start: onExample() }), obligations, undefined, 15);
  // The example has no carbons, and no subscriptions to rooms.
  const absent = ['carbons', 'subscribed', 'at every client'];
  expect([...obligations.counts].filter(([kind, count]) => count === 0 && !absent.includes(kind))).toEqual([]);
});

test.for(refuted)('random histories refute an example that %s', async ([, guarantee, makeAccounts, fault]) => {
  const options = { seed: 1, numRuns: 15, plugins: [fc.unbiased()], endOnFailure: true };
  const { errorInstance } = await runProperty(
    { first, second }[guarantee]({ start: onExample(makeAccounts) }),
    options,
  );
  expect((errorInstance as Error | null)?.message).toMatch(fault);
});
