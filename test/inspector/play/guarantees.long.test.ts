/** Whatever a visitor does in the view Guarantees, Waystate keeps both guarantees, and Openfire's rule is blamed only
 *  for what a client misses. Not here: the cases as they are shown (test/package/guarantees.long.test.ts). @module */
import { expect, test } from 'vitest';
import { Random } from '../../../properties/world/random.ts';
import type { Case, Step } from '../../../src/inspector/play/guarantees/cases.ts';
import { cases, compare, meaningOf, userNames } from '../../../src/inspector/play/guarantees/compare.ts';
import type { Frame } from '../../../src/inspector/play/guarantees/compare.ts';

const room = cases.find(({ id }) => id === 'room') as Case;
const inRoom = (...steps: readonly Step[]) => compare({ ...room, steps });
const brokenIn = (frames: readonly Frame[]) =>
  frames.flatMap(({ Juliet, Romeo }) => [...Juliet.broken, ...Romeo.broken]);
const offeredIn = (frame: Frame): Step[] =>
  userNames.flatMap((user) => {
    const { possible, underWay } = frame[user];
    return [...possible, ...underWay.map(() => 'deliver' as const)].map((action): Step => [user, action]);
  });

test.each([1, 2, 3])('random steps, seed %i: both rules offer the same, and Waystate breaks nothing', async (seed) => {
  const random = new Random(seed);
  const steps: Step[] = [];
  while (steps.length < 16) {
    const { waystate, openfire } = await inRoom(...steps);
    expect(brokenIn(waystate), steps.join('; ')).toEqual([]);
    expect(openfire.map(offeredIn), steps.join('; ')).toEqual(waystate.map(offeredIn));
    steps.push(random.pick(offeredIn(waystate.at(-1) as Frame)));
  }
});

test.each<[string, ...Step[]]>([
  ['a room of the same server answers in time', ['Romeo', 'unavailable']],
  ['also when the stream closes', ['Romeo', 'close']],
  ['an available user leaves', ['Juliet', 'leave'], ['Romeo', 'deliver'], ['Juliet', 'deliver']],
  [
    'the answer comes after new presence',
    ['Juliet', 'unavailable'],
    ['Romeo', 'deliver'],
    ['Juliet', 'available'],
    ['Juliet', 'deliver'],
  ],
])("Openfire's rule loses nothing: %s", async (_title, ...steps) => {
  const { openfire } = await inRoom(...steps);
  const [user] = steps[0] as Step;
  expect(brokenIn(openfire)).toEqual([]);
  expect(openfire.at(-1)?.[user].read.map(meaningOf)).toContain('You have left the room');
});

test("under Openfire's rule a held message comes with the next presence", async () => {
  const { openfire } = await inRoom(
    ['Romeo', 'unavailable'],
    ['Juliet', 'write'],
    ['Romeo', 'deliver'],
    ['Romeo', 'available'],
  );
  expect(openfire[3]?.Romeo).toMatchObject({ read: [], missed: [{ fate: 'held' }], broken: ['delivery'] });
  expect(openfire[4]?.Romeo.read.map(meaningOf)).toEqual(['Juliet: Good night, good night!', 'You are available']);
});

test('the room lets both in, whoever comes first', async () => {
  const { waystate } = await inRoom(
    ['Romeo', 'leave'],
    ['Juliet', 'leave'],
    ['Juliet', 'join'],
    ['Romeo', 'deliver'],
    ['Romeo', 'join'],
  );
  expect(waystate.at(-1)?.Romeo.read.map(meaningOf)).toContain('You are in the room');
});
