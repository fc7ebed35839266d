/** A count of open handles shows the timers of the code under test, and no others. @module */
import { expect, test } from 'vitest';

const timers = () => process.getActiveResourcesInfo().filter((kind) => kind === 'Timeout').length;

// The runner starts its timer when one test follows another within 100 ms.
test('only the timers of a test are counted', { repeats: 5 }, () => {
  expect(timers()).toBe(0);
  const timer = setTimeout(() => {}, 100);
  expect(timers()).toBe(1);
  clearTimeout(timer);
});
