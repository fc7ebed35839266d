/** What waits for a database is bounded. @module */
import { expect, test } from 'vitest';
import { Queue } from '../../../../src/stores/postgres/queue.ts';

test('queue: what finds no room is refused, what is overdue makes room, and a big request is a group of its own', () => {
  const queue = new Queue();
  const refused: number[] = [];
  const add = (at: number): void =>
    queue.add({ text: 'x'.repeat(20 * 2 ** 20), writes: true, at, resolve: () => {}, reject: () => refused.push(at) });
  [1, 2, 3, 4].forEach(add);
  queue.expire(new Error('overdue'), 1);
  [5, 6].forEach(add);
  expect(refused).toEqual([4, 1, 6]);
  expect(queue.group().map(({ at }) => at)).toEqual([2]);
});
