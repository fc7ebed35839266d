/** Whatever a visitor does in the view Guarantees, Waystate keeps both guarantees, and Openfire's rule is blamed only
 *  for what a client misses. Not here: the cases as they are shown (test/system/package/guarantees.full.test.ts).
 *  @module */
import { expect, test } from 'vitest';
import { Random } from '../../../../properties/random/world/random.ts';
import type { Action, Case, Step } from '../../../../src/inspector/play/guarantees/cases.ts';
import {
  actions,
  cases,
  compare,
  meaningOf,
  userNames,
  users,
} from '../../../../src/inspector/play/guarantees/compare.ts';
import type { Frame } from '../../../../src/inspector/play/guarantees/compare.ts';
import { CLOSING_TAG } from '../../../../src/inspector/play/guarantees/words.ts';

const room = cases.find(({ id }) => id === 'room') as Case;
const inRoom = (...steps: readonly Step[]) => compare({ ...room, steps });
const brokenIn = (frames: readonly Frame[]) =>
  frames.flatMap(({ Juliet, Romeo }) => [...Juliet.broken, ...Romeo.broken]);
// What is under way can differ: a room drops an occupant who has no route, and tells the others.
const possibleIn = (frame: Frame) => userNames.map((user) => frame[user].possible);
const offeredIn = (frame: Frame): Step[] =>
  userNames.flatMap((user) => {
    const { possible, underWay } = frame[user];
    return [...possible, ...underWay.map(() => 'deliver' as const)].map((action): Step => [user, action]);
  });

const drawn = new Set<Action>();

// A step rejects if a core reports an error, under either rule.
test.each([1, 2, 3])('random steps, seed %i: both rules offer the same, and Waystate breaks nothing', async (seed) => {
  const random = new Random(seed);
  const steps: Step[] = [];
  while (steps.length < 16) {
    const { waystate, openfire } = await inRoom(...steps);
    expect(brokenIn(waystate), steps.join('; ')).toEqual([]);
    expect(openfire.map(possibleIn), steps.join('; ')).toEqual(waystate.map(possibleIn));
    steps.push(random.pick(offeredIn(openfire.at(-1) as Frame)));
  }
  await expectNobodyToHang(steps);
  for (const [, action] of steps) drawn.add(action);
});

test('the random steps have had every action', () => expect(drawn).toEqual(new Set(Object.keys(actions))));

/** Under both rules, each request has had its answer. And whatever has happened, each user can close the stream, log in
 *  again, become available, and read a message. */
async function expectNobodyToHang(steps: readonly Step[]): Promise<void> {
  const last = (await inRoom(...steps)).waystate.at(-1) as Frame;
  const connected = userNames.filter((user) => last[user].possible.includes('close'));
  const again: Step[] = [...steps, ...connected.map((user): Step => [user, 'close']), ['Juliet', 'wait']];
  for (const action of ['login', 'available', 'write', 'deliver'] as const)
    again.push(...userNames.map((user): Step => [user, action]));
  const { waystate, openfire } = await inRoom(...again);
  for (const frames of [waystate, openfire]) {
    for (const user of userNames) {
      const read = frames.flatMap((frame) => frame[user].read);
      const count = (action: Action) => again.filter((step) => step[0] === user && step[1] === action).length;
      const results = read.filter((xml) => xml.startsWith('<iq') && xml.includes('id="privacy"'));
      expect(results.length, again.join('; ')).toBe(2 * count('hide') + count('show'));
      expect(read.filter((xml) => xml === CLOSING_TAG).length, again.join('; ')).toBe(count('close'));
      const lately = frames.slice(-2).flatMap((frame) => frame[user].read.map(meaningOf));
      expect(lately, again.join('; ')).toContainEqual(expect.stringMatching(`^${users[user].other}: `));
    }
  }
}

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
  expect(openfire[4]?.Romeo.read.map(meaningOf)).toEqual(['You are available', 'Juliet: Good night, good night!']);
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
