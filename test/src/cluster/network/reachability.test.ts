/** Which of three nodes gives way when not all can talk. @module */
import { expect, test } from 'vitest';
import { Reachability } from '../../../../src/cluster/network/reachability.ts';

const lease = 1_000;
const names = ['a', 'b', 'c'];

/** @param parts who can talk with whom, from the time 0 on */
function givingWay(parts: readonly string[], dead: string, forMs: number): string {
  const partOf = (name: string): string => parts.find((part) => part.includes(name)) ?? '';
  return names
    .filter((self) => !dead.includes(self))
    .filter((self) => {
      const reach = new Reachability(self, lease);
      return Array.from({ length: forMs / 100 + 1 }, (_, beat) => 100 * beat).some((now) => {
        for (const other of names) reach.noteEcho(other, partOf(self).includes(other) ? now : 0);
        const incarnations = names.map((id) => ({
          id,
          state: 'serving' as const,
          born: 0,
          lease,
          ...(dead.includes(id) ? { reach: 3, renewed: 0 } : { reach: partOf(id).length, renewed: now }),
        }));
        return reach.mustYield({ now, incarnations, homes: [] }, now);
      });
    })
    .join('');
}

test.each([
  ['who has lost NATS for a lease gives way', ['bc'], '', lease, 'a'],
  ['nobody does so sooner', ['bc'], '', lease - 100, ''],
  ['the only one that has NATS stays', ['c'], '', lease, 'ab'],
  ['where nobody has NATS, all stay', [], '', 9 * lease, ''],
  ['the smaller part gives way', ['a', 'bc'], '', 9 * lease, 'a'],
  ['of equal parts the oldest stays', ['a', 'b', 'c'], '', 9 * lease, 'bc'],
  ['nobody gives way to the dead', ['bc'], 'a', 9 * lease, ''],
])('reachability: %s', (_, parts, dead, forMs, wanted) => {
  expect(givingWay(parts, dead, forMs)).toBe(wanted);
});
