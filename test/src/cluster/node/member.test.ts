/** A node, bound to its cluster. @module */
import { expect, test } from 'vitest';
import type { Cluster } from '../../../../src/cluster/node/cluster.ts';
import { RunningMember } from '../../../../src/cluster/node/member.ts';
import { createCore, defaultConfig } from '../../../../src/core/index.ts';

test('the cores of a node whose clock is an hour ahead have the time of the store', () => {
  const times = new Set<number>();
  const cluster: Cluster = {
    shards: 1,
    secret: 's',
    aheadMs: 3_600_000,
    hasLease: () => true,
    send: () => {},
    begin: async () => {},
    leave: async () => {},
    end: async () => {},
  };
  const note = (_: unknown, at: number): [] => (times.add(at), []);
  const member = new RunningMember(
    cluster,
    (home) => ({
      ...createCore({ domain: 'localhost', ...defaultConfig, home }, []),
      step: note,
      order: note,
    }),
    0,
  );
  member.feed = (input) => member.step(input, 3_600_007);
  member.join('a');
  member.take(0, 1);
  expect([...times]).toEqual([7]);
});
