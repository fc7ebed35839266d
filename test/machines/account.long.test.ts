/** `stepAccount` with many stored messages. @module */
import { expect, test } from 'vitest';
import { juliet } from './juliet.ts';

test('the state does not grow with the store', () => {
  const { account, write } = juliet();
  write('x'.repeat(100));
  const { length } = JSON.stringify(account.state);
  write('x'.repeat(800));
  expect([account.store.length, account.isIdle]).toEqual([900, true]);
  expect(JSON.stringify(account.state).length).toBeLessThan(length + 10);
});
