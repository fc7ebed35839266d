/** A wrapper of the core may ignore orders. If its core awaited confirmations, it would repeat every message at the end
 *  of the connection. Spec: decision 0045. @module */
import { expect, test } from 'vitest';
import type { Input } from '../../../../src/core/input.ts';
import type { Credentials } from '../../../../src/core/store/store.ts';
import { createDriver } from '../../../../src/runtime/driver/driver.ts';
import type { Transport } from '../../../../src/runtime/driver/transport.ts';
import { emptyStore, KeptLog, politeAuthenticator } from '../running.ts';

test.each([{}, { confirmsWrites: true }])('a core is promised confirmations only on request: %o', (options) => {
  const inputs: Input[] = [];
  const step = (input: Input) => {
    inputs.push(input);
    return [];
  };
  const driver = createDriver({
    core: { step, order: () => [] },
    log: new KeptLog(),
    store: emptyStore,
    authenticator: politeAuthenticator,
    deriveCredentials: async () => ({}) as Credentials,
    ...options,
  });
  driver.attach({ confirms: true } as Transport, () => {});
  expect(inputs.map((input) => 'confirms' in input)).toEqual(['confirmsWrites' in options]);
});
