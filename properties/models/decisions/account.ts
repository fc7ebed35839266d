/** `stepAccount` beyond the scopes of its exploration. Not here: the walks themselves (../../checker/account/walks).
 *  @module */
import { withoutRuleLabels } from '../../../src/machine-formats/citations.ts';
import { exactHost } from '../../checker/account/check.ts';
import { playWalks, storyOf } from '../../checker/account/walks/walks.ts';
import { decision } from './decision.ts';

const WALKS_PER_HISTORY = 40;

export const accountWalks = decision({
  number: 'T1',
  name: 'random walks through an account',
  statement:
    'The statements of the exploration of an account also hold for up to four resources, with any events and settings, '
    + 'and a saved account behaves like one that is changed in place.',
  spec: ['RFC 6121 §8.5', 'DESIGN D19'],
  histories: 150,
  exports: ['initialAccount', 'stepAccount'],
  judge(run, functions) {
    run.expect('the timers of a new account', functions.initialAccount().timers, []);
    for (const random of run.steps(WALKS_PER_HISTORY)) {
      const [failure] = playWalks(random.next(), 1, functions).failures;
      for (const line of failure === undefined ? [] : storyOf(failure, functions)) run.say(line);
      const fault = failure && `${failure.broken}, in walk ${failure.seed}: ${exactHost.statements[failure.broken]}`;
      run.check(fault && withoutRuleLabels(fault));
    }
  },
});
