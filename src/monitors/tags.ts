/** What the monitors ask of the states in a transition, which are values and no snapshots. @module */
import type { AnyStateMachine, TagsFrom } from 'xstate';
import { nodesOf } from '../../machines/engine/interpreter.ts';
import { hasTag, pathOf } from '../../machines/engine/states.ts';
import { ledgerMachine } from '../../machines/inbox/ledger.ts';
import { readerMachine } from '../../machines/inbox/reader.ts';
import { loginMachine } from '../../machines/sessions/login.ts';
import { routeMachine } from '../../machines/route.ts';
import { sessionMachine } from '../../machines/session.ts';

/** Gives a function that says whether a state has one of some tags. That is false for a state that the machine lacks,
 *  which a program's own core may report. */
function tagsOf<M extends AnyStateMachine>(machine: M) {
  const paths = new Set(nodesOf(machine.root).map(({ path }) => path.join('.')));
  return (value: unknown, ...tags: readonly TagsFrom<M>[]): boolean =>
    paths.has(pathOf(value)) && tags.some((tag) => hasTag(machine, { value }, tag));
}

export const isSession = tagsOf(sessionMachine);
export const isRoute = tagsOf(routeMachine);
export const isLogin = tagsOf(loginMachine);
export const isLedger = tagsOf(ledgerMachine);
export const isReader = tagsOf(readerMachine);
