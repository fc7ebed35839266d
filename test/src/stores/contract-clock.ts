/** The contract of the package's stores when the clock is wrong for a while: each archived message has the time at
 *  which it was accepted, and its number follows those before it (XEP-0313 §3). @module */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { draw } from '../../../properties/support/fast-check.ts';
import { create, juliet, romeo } from './fixtures.ts';
import type { Perform } from './fixtures.ts';

const [minute, day] = [60_000, 86_400_000];
const begin = Date.UTC(2026, 10, 23);

/** The clock's error at each message, and the times that are asked about. */
const errors = fc.constantFrom(0, 0, 0, minute, 7 * day, 3_650 * day, -minute, -7 * day, -begin);
const times = fc.tuple(errors, fc.nat(12)).map(([error, minutes]) => begin + error + minutes * minute);
const queries = fc.record(
  { isLast: fc.boolean(), start: times, end: times, with: fc.constantFrom(romeo, `${romeo}/orchard`) },
  { requiredKeys: ['isLast'] },
);

/** Times, queries and expiry go by each message's own time. */
export function clockContract(perform: Perform): void {
  const cases = fc.tuple(
    fc.array(errors, { minLength: 12, maxLength: 12 }),
    fc.array(queries, { minLength: 8 }),
    times,
  );
  test.each(draw(cases, { seed: 313, numRuns: 6 }).map((each, index) => [index + 1, ...each] as const))(
    'clock: a wrong clock changes no other message, history %i',
    async (_number, wrongBy, asked, before) => {
      await create(perform);
      const entries = wrongBy.map((error, index) => ({
        peer: index % 3 === 0 ? juliet : `${romeo}/orchard`,
        at: begin + error + index * minute,
        xml: String(index),
      }));
      await perform({ op: 'archive.append', entries: entries.map((entry) => ({ owner: juliet, ...entry })) });
      const whole = { op: 'archive.read', owner: juliet, isLast: false, limit: 99, maxLength: 999 } as const;
      const messages = (await perform(whole))?.messages ?? [];
      expect(messages).toMatchObject(entries);
      for (const query of asked) {
        const { start = 0, end = Infinity, with: peer = '', isLast } = query;
        const found = messages.filter((each) => each.at >= start && each.at <= end && each.peer.startsWith(peer));
        const page = { messages: isLast ? found.slice(-3) : found.slice(0, 3), more: found.length > 3 };
        for (const named of [{}, { ids: messages.map(({ id }) => id) }]) {
          const read = await perform({ ...whole, ...query, ...named, limit: 3, countTo: 99 });
          expect([query, read]).toEqual([query, { ...page, count: found.length }]);
        }
      }
      const kept = messages.filter(({ at }) => at >= before);
      const old = messages.length - kept.length;
      const expire = (limit: number) => perform({ op: 'archive.expire', before, limit });
      expect([await expire(2), await expire(99)]).toEqual([Math.min(old, 2), Math.max(old - 2, 0)]);
      expect((await perform(whole))?.messages).toEqual(kept);
    },
  );
}
