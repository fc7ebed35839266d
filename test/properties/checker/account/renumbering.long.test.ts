/** Renumbering commutes with the step, so a scope without end stands for histories of any length. @module */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { stepAccount } from '../../../../machines/index.ts';
import { endlessHost } from '../../../../properties/checker/account/check.ts';
import { endlessScopes } from '../../../../properties/checker/account/endless-scopes.ts';
import { renumber } from '../../../../properties/checker/account/renumber.ts';
import { withAndWithoutPresence } from '../../../../properties/checker/account/scope.ts';
import type { AccountScope } from '../../../../properties/checker/account/scope.ts';
import { AccountSystem } from '../../../../properties/checker/account/system.ts';
import { movesOf } from '../../../../properties/checker/explore.ts';
import type { Move } from '../../../../properties/checker/explore.ts';
import { runProperty } from '../../../../properties/support/fast-check.ts';
import { runs } from '../../../support/effort.ts';

const histories = fc.array(fc.noBias(fc.nat()), { minLength: 1, maxLength: 200, size: 'max' });

/** The words of a move without the numbers of messages, sessions and rows. The next state has their meaning. */
const unnumbered = (words: string): string =>
  words.replaceAll(/(no row|rows? \d+( to \d+)?)( and rows? \d+( to \d+)?)*|#?\d+/g, '');

/** Plays a history that is never renumbered. Each of its states must have the moves of the renumbered one, with the
 *  same effects and verdicts, and with next states that are equal once they are renumbered. */
const commutes = (scope: AccountScope, { reduce = renumber, step = stepAccount } = {}) =>
  fc.property(histories, (choices) => {
    const system = new AccountSystem(scope, endlessHost, { step, reduce: (world, account) => [world, account] });
    const reduced = (state: Uint8Array) => reduce(...system.decode(state), scope);
    const outcomeOf = ({ label, shown, broken, state }: Move): string =>
      JSON.stringify([unnumbered(`${label}: ${shown}`), broken, reduced(state)]);
    let state = system.initial;
    for (const choice of choices) {
      const [moves, others] = [movesOf(system, state), movesOf(system, system.encode(...reduced(state)))];
      expect(others.map(outcomeOf).sort()).toEqual(moves.map(outcomeOf).sort());
      // A uniform choice would end most sessions before they have had a second message.
      const weighted = moves.flatMap((move) => {
        if (system.decode(move.state)[0].stage === 'over') return [];
        return Array<Move>(/logs|loses|resumptionTimeout/.test(move.label) ? 1 : 6).fill(move);
      });
      ({ state } = weighted[choice % weighted.length] as Move);
    }
  });

test.each(endlessScopes.flatMap(withAndWithoutPresence))('renumbering commutes with the step: $name', async (scope) => {
  await fc.assert(commutes(scope), { numRuns: runs(24), endOnFailure: true });
});

const twoMessages = endlessScopes.find(({ open }) => open?.messages === 2) as AccountScope;

test.each([
  ['what awaits an acknowledgement', /"sent":\[\[\d+,\d+\]\]/g, '"sent":[]'],
  ['that the store has a text', /"text":"safe"/g, '"text":"unsaved"'],
  ['whether a client has been available', /"isFinal":true/g, '"isFinal":false'],
])('one that forgets %s does not', async (_what, pattern, replacement) => {
  const wrong: typeof renumber = (...given) =>
    JSON.parse(JSON.stringify(renumber(...given)).replaceAll(pattern, replacement)) as ReturnType<typeof renumber>;
  expect(
    (await runProperty(commutes(twoMessages, { reduce: wrong }), { numRuns: 100, endOnFailure: true })).failed,
  ).toBe(true);
});

test('nor does it commute with a step that loses a fourth message, which the search misses', async () => {
  const step: typeof stepAccount = (state, event) => {
    const taken = stepAccount(state, event);
    return { ...taken, effects: taken.effects.filter((effect) => effect.type !== 'write' || effect.number !== 4) };
  };
  expect((await runProperty(commutes(twoMessages, { step }), { numRuns: 100, endOnFailure: true })).failed).toBe(true);
});
