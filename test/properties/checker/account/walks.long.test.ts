/** The random walks through an account draw all that it takes, hold, and refute an account that is wrong. Spec:
 *  DESIGN D29. @module */
import { expect, test } from 'vitest';
import { eventTypes } from '../../../../machines/account/validation.ts';
import { initialAccount, stepAccount } from '../../../../machines/index.ts';
import type { AccountEvent } from '../../../../machines/index.ts';
import { embedderTable } from '../../../../machines/resource/rules.ts';
import { exactHost } from '../../../../properties/checker/account/check.ts';
import type { AccountFunctions } from '../../../../properties/checker/account/walks/steps.ts';
import { playWalks, storyOf } from '../../../../properties/checker/account/walks/walks.ts';

test('they draw every event and setting, three sessions at once, and the premise of each statement', () => {
  const [types, settings, sizes] = [new Set<string>(), new Set<string>(), new Set<number>()];
  const { failures, witnesses } = playWalks(1, 1_000, {
    initialAccount(given = {}) {
      for (const name of Object.keys(given)) settings.add(name);
      return initialAccount(given);
    },
    stepAccount(state, event) {
      types.add(event.type);
      sizes.add(state.sessions.filter((each) => each.state.route.value === 'open').length);
      return stepAccount(state, event);
    },
  });
  expect(failures).toEqual([]);
  expect([...types].sort()).toEqual(eventTypes(embedderTable).sort());
  expect([...settings].sort()).toEqual(Object.keys(initialAccount().settings).sort());
  expect(sizes).toContain(3);
  // The exploration crashes in every state; a walk goes on after a restart.
  expect(Object.keys(exactHost.statements).filter((each) => !witnesses.has(each as never))).toEqual(['T3 a crash']);
}, 60_000);

test('a failure shrinks, and is told as a story', () => {
  const forgetsAcks = (event: AccountEvent): AccountEvent =>
    event.type === 'acks.enabled' ? { ...event, type: 'element.received' } : event;
  const wrong: AccountFunctions = {
    initialAccount,
    stepAccount: (state, event) => stepAccount(state, forgetsAcks(event) as never),
  };
  const { failures } = playWalks(1, 20, wrong);
  const story = storyOf(failures[0]!, wrong);
  expect(story.length).toBeLessThan(8);
  expect(story.join('\n')).toMatch(/^a saved account[^]* logs in[^]*enables acks[^]*a saved account gives/);
});
