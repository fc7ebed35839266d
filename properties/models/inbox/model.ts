/** The inbox as a log, as `npm run properties` plays it. @module */
import type { Model } from '../model.ts';
import { drawWalk } from './act.ts';
import { follow } from './follower.ts';
import { failureOf, storyOf } from './walk.ts';

const WALKS_PER_HISTORY = 20;

export const inboxIsLog: Model = {
  number: 'T1',
  name: 'random walks through a log',
  statement:
    'An inbox that is kept as a log loses, repeats and reorders messages only in named cases, and gives its user the '
    + 'same messages without presence. The machines of the log have the effects of its reference at each event.',
  spec: ['RFC 6120 §10.1', 'RFC 6121 §8.5', 'DESIGN D33'],
  histories: 100,
  async play(run) {
    for (const random of run.steps(WALKS_PER_HISTORY)) {
      const [walk, options] = [drawWalk(random.next()), { follow, hasTwin: random.chance(0.1) }];
      const rule = failureOf(walk, options);
      for (const line of rule === undefined ? [] : storyOf(walk, rule, options)) run.say(line);
      run.check(rule);
    }
  },
};
