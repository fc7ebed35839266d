/** `stepAccount` beyond the bounds of its exploration: a random walk through a larger, random scope. Not here: the
 *  host and the judge (../../checker/account). @module */
import { exactHost, plainHost } from '../../checker/account/check.ts';
import type { Statement } from '../../checker/account/judge.ts';
import { boundsOf } from '../../checker/account/scope.ts';
import type { AccountScope } from '../../checker/account/scope.ts';
import { accountScopes } from '../../checker/account/scopes.ts';
import { AccountSystem } from '../../checker/account/system.ts';
import type { Move } from '../../checker/explore.ts';
import type { Random } from '../../random/world/random.ts';
import { decision } from './decision.ts';

/** One of the explored scopes, with the logins and messages of another. */
function scopeOf(random: Random): AccountScope {
  const [one, other] = [random.pick(accountScopes), random.pick(accountScopes)];
  const later = other.logins.map(({ comes, ...login }) => (comes === 'alone' ? { comes, ...login } : login));
  return { ...one, logins: [...one.logins, ...later], messages: [...one.messages, ...other.messages], choices: 6 };
}

export const accountKeepsMessages = decision({
  number: 'T1',
  name: 'an embedded account loses no message, and none waits for presence',
  statement: 'The statements of the exploration of an account also hold with twice as many logins and messages.',
  spec: ['RFC 6121 §8.5', 'DESIGN D19'],
  histories: 150,
  exports: ['initialAccount', 'stepAccount'],
  judge(run, { initialAccount: initial, stepAccount: step }) {
    const [scope, host] = [scopeOf(run.random), run.random.pick([exactHost, exactHost, plainHost])];
    const system = new AccountSystem(scope, host, { initial, step });
    let state = system.initial;
    run.say(boundsOf({ ...scope, settings: { ...host.settings, ...scope.settings } }));
    run.expect('the timers of a new account', initial(host.settings).timers, []);
    for (const random of run.steps(60)) {
      const moves: Move[] = [];
      system.moves(state, (move) => {
        if (move.broken.length > 0 || move.state !== system.over) moves.push(move);
      });
      if (moves.length === 0) return;
      const move = moves.find(({ broken }) => broken.length > 0) ?? random.pick(moves);
      const [broken] = move.broken;
      run.say(`${move.label}${move.shown && ` → ${move.shown}`}`);
      run.check(broken && `${broken}: ${host.statements[broken as Statement]}`);
      ({ state } = move);
    }
  },
});
