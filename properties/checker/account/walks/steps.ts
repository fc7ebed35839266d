/** The account that a walk advances: changed in place, or saved after each step. @module */
import { AccountDraft } from '../../../../machines/account/draft.ts';
import type { AccountEffect, initialAccount, stepAccount } from '../../../../machines/index.ts';
import type { Step } from '../host.ts';
import { ServerDraft, stepServerAccount } from '../server-step.ts';
import type { Setup } from './history.ts';

/** The functions under test. An account that is changed in place, or has sockets, is always the real one. */
export interface AccountFunctions {
  readonly initialAccount: typeof initialAccount;
  readonly stepAccount: typeof stepAccount;
}

function inPlace({ settings, hasSockets }: Setup, { initialAccount }: AccountFunctions): Step {
  const initial = initialAccount<number>(settings);
  const draft = new (hasSockets ? ServerDraft : AccountDraft)(initial);
  return (event) => {
    const effects = draft.step(event);
    return { effects: (effects ?? []) as AccountEffect<number>[], ignored: !effects, isIdle: draft.isIdle };
  };
}

function saved({ settings, hasSockets }: Setup, { initialAccount, stepAccount }: AccountFunctions): Step {
  let state = initialAccount<number>(settings);
  return (event) => {
    // `stepAccount` would change a large account in place, but not one that it is given a copy of.
    const step = hasSockets ? stepServerAccount(state, event) : stepAccount({ ...state }, event);
    ({ state } = step);
    return step;
  };
}

/** Makes a new account.
 *  @returns its step, which throws if a saved account has other effects than one that is changed in place */
export function stepOf(setup: Setup, functions: AccountFunctions): Step {
  const stepInPlace = inPlace(setup, functions);
  if (setup.isInPlace) return stepInPlace;
  const stepSaved = saved(setup, functions);
  return (event) => {
    const step = stepSaved(event);
    const [effects, expected] = [JSON.stringify(step.effects), JSON.stringify(stepInPlace(event).effects)];
    if (effects !== expected) throw new Error(`a saved account gives ${effects}, and one in place ${expected}`);
    return step;
  };
}
