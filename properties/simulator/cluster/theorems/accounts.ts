/** C10: the operator's changes of accounts hold at every machine. Spec: XEP-0077 §3.2, RFC 6120 §4.9.3.16. @module */
import type { ClusterTheorem } from './theorem.ts';

const expectedOutcomes = {
  'removes an account': 'removed',
  'removes an unknown account': 'unknown',
  'changes a password': '',
};

export const accountChanges: ClusterTheorem = {
  name: 'C10',
  title: 'A change of an account holds at every machine',
  statement:
    'A removal or a new password ends the sessions of its account and the logins that are under way, and no others, '
    + 'at whichever machine it is made. That machine reports the outcome of a removal once.',
  exempt: 'a change during a fault',
  watch: (world, demand) => ({
    atRest() {
      const { change } = world.plan;
      if (change === undefined || world.consequences === undefined) return;
      const { outcomes, hasSession, hasLoggedIn } = world.consequences;
      const isSpared = change.does === 'removes an unknown account';
      const act = `the operator ${change.does}`;
      demand(outcomes.join() === expectedOutcomes[change.does], () => `${act}, and is told [${outcomes.join()}]`);
      demand(hasSession === isSpared, () => `${act}, and the session of paris ${hasSession ? 'goes on' : 'ends'}`);
      demand(hasLoggedIn === isSpared, () => `${act}, and the login of paris ${hasLoggedIn ? 'succeeds' : 'fails'}`);
    },
  }),
};
