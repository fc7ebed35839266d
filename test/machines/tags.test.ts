/** What the tags of presence promise, its transitions must keep, also those of a state that somebody adds. @module */
import { expect, test } from 'vitest';
import { catalogue } from '../../machines/catalogue.ts';
import { tableOf } from '../../src/machine-formats/table.ts';

const { cells, states } = tableOf(catalogue.find(({ name }) => name === 'presence')!);
const has = (state: string, tag: string): boolean => states[state]!.tags!.includes(tag);

test.each([
  ['deliverRequests', 'RFC 6121 §3.1.3', (state: string) => has(state, 'available') && has(state, 'getsRequests')],
  ['deliverOffline', 'XEP-0160 §2', (state: string) => has(state, 'available') && !has(state, 'optedOut')],
])('a client that becomes ready for what has waited gets it by %s (%s)', (effect, _, isReady) => {
  const entering = Object.entries(cells).flatMap(([from, row]) =>
    Object.entries(row).flatMap(([event, branches]) =>
      branches.filter(({ next }) => !isReady(from) && isReady(next)).map((branch) => ({ from, event, ...branch })),
    ),
  );
  expect(entering).not.toEqual([]);
  expect(entering.filter((each) => !each.do.some((deed) => 'effect' in deed && deed.effect === effect))).toEqual([]);
});

test('an available client gets presence (RFC 6121 §8.5.2.1.2)', () => {
  expect(Object.keys(states).filter((state) => has(state, 'available') && !has(state, 'getsPresence'))).toEqual([]);
});
