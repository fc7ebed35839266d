/** The reference of an inbox and the machines of the log play written histories and random walks, and the judge notices
 *  a reference that is wrong. Spec: DESIGN D23, D33. @module */
import { describe, expect, test } from 'vitest';
import { drawWalk } from '../../../../properties/models/inbox/act.ts';
import { losses } from '../../../../properties/models/inbox/facts.ts';
import { follow } from '../../../../properties/models/inbox/follower.ts';
import type { Event } from '../../../../properties/models/inbox/reference/protocol.ts';
import type { Inbox } from '../../../../properties/models/inbox/reference/state.ts';
import { advance } from '../../../../properties/models/inbox/reference/step.ts';
import { failureOf, storyOf } from '../../../../properties/models/inbox/walk.ts';
import { histories, walkOf } from './histories.ts';

describe('written histories', () => {
  test.each(Object.entries(histories))('%s', (_, history) => {
    const [[, expected, loss], writes, lost] = [history, [] as string[], [] as string[]];
    const onLine = (line: string) =>
      writes.push(
        line
          .match(/message (\d+) goes to (\w+)/)
          ?.slice(1)
          .join(':') ?? '',
      );
    const count = (name: string) => name.startsWith('lost: ') && lost.push(name.slice('lost: '.length));
    expect(failureOf(walkOf(history), { onLine, count, follow })).toBeUndefined();
    const all = writes.filter(Boolean).join(' ');
    if (typeof expected === 'string') expect(all).toBe(expected);
    else expect(all).toSatisfy(expected);
    expect(lost).toEqual(loss === undefined ? [] : [loss]);
    expect(failureOf(walkOf(history), { hasTwin: true })).toBeUndefined();
  });

  test('show each named loss', () => {
    const shown = Object.values(histories).map(([, , loss]) => loss);
    expect(Object.keys(losses).filter((loss) => !shown.includes(loss as never))).toEqual([]);
  });
});

test.each([
  [37481442, 'an opted-out session takes an earlier message that names it, and reserves that'],
  [37494238, 'the second addressee of a message outlives the first'],
  [37496182, "a carbon moves a session's place past a message that another client was fetching"],
])('the walk of seed %i holds: %s', (seed) => {
  expect(failureOf(drawWalk(seed), { follow })).toBeUndefined();
});

const walks = [...Object.values(histories).map(walkOf), ...Array.from({ length: 400 }, (_, seed) => drawWalk(seed))];

/** A reference whose state is damaged before some events. */
const damaged =
  (type: Event['type'], damage: (inbox: Inbox) => unknown): typeof advance =>
  (inbox, event) => {
    if (event.type === type) damage(inbox);
    return advance(inbox, event);
  };
const eachSession = (fields: object) => (inbox: Inbox) => inbox.sessions.forEach((it) => Object.assign(it, fields));
const without =
  (type: string): typeof advance =>
  (inbox, event) =>
    advance(inbox, event).filter((effect) => effect.type !== type);

describe('the judge notices a reference', () => {
  test.each<readonly [string, typeof advance, RegExp]>([
    ['that writes nothing', without('write'), /does not get|misses|presence decides/],
    ['that acknowledges nothing', without('safe'), /never gets an acknowledgement/],
    ['that never saves', without('save'), /leak|acknowledgement/],
    [
      "that gives earlier messages only to available sessions, as the article's server does",
      (inbox, event) => (event.type === 'wait.ended' ? [] : advance(inbox, event)),
      /presence decides/,
    ],
    ['that reopens nothing', damaged('socket.closed', eachSession({ recent: [] })), /presence decides|loss/],
    ['that forgets who has had a message', damaged('session.bound', (inbox) => inbox.had.clear()), /repetition/],
    ['that sets nothing aside', damaged('session.bound', (inbox) => (inbox.aside = [])), /D10|loss/],
    ['that ignores ranks', damaged('message.accepted', (inbox) => (inbox.storedUpTo = Infinity)), /D3/],
    [
      'that passes an unread text',
      damaged('message.accepted', (inbox) => (inbox.hasReadFailed = true)),
      /order|decides/,
    ],
    ['that lets a waited message expire', damaged('save.due', (inbox) => (inbox.lasting = [])), /expires/],
    ['that ignores a fetch', damaged('presence.changed', eachSession({ isFetching: false })), /XEP-0013/],
    ['that has no limit', damaged('message.accepted', (inbox) => Object.assign(inbox, { limit: 1e3 })), /limit/],
  ])('%s', (_, step, rule) => {
    expect(walks.values().find((walk) => rule.test(failureOf(walk, { step }) ?? ''))).toBeDefined();
  });

  test('whose effects differ from those of the machines, and tells the shortest story', () => {
    const options = { step: damaged('presence.changed', eachSession({ place: 1e3 })), follow };
    const rule = 'the machines differ from the reference';
    const walk = walks.find((each) => failureOf(each, options) === rule);
    expect(storyOf(walk!, rule, options).at(-1)).toMatch(/but the machines: (write|.*read)/);
  });
});
