/** Admin queries between members. @module */
import { expect, onTestFinished, test, vi } from 'vitest';
import { AdminQueries } from '../../../../src/cluster/node/admin-queries.ts';

test('a node that is dead, fails at a question or is too old to know it is silent, unless its next incarnation answers', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const members = new Map<string, AdminQueries>();
  const join = (name: string): AdminQueries => {
    const queries = new AdminQueries({
      snapshot: () => ({ name, others: ['dead-1', 'failing-1', 'old-1', 'node-a-1'] }),
      send: (to, query) => members.get(to)?.receive(name, query),
    });
    members.set(name, queries);
    return queries;
  };
  const failed = vi.fn();
  join('old-1');
  join('failing-1').open({ twice: () => new URL('') }, 1_000, failed);
  const replies = join('node-a-2').open({ twice: (given: number) => 2 * given }, 1_000, failed)('twice', 21);
  vi.advanceTimersByTime(1_000);
  expect(await replies).toEqual({ answers: new Map([['node-a', 42]]), silent: ['dead', 'failing', 'old'] });
  expect(failed).toHaveBeenCalledOnce();
});
