/** The run that a failed proof's values have given (trial.ts), as a trace. @module */
import type { Transition } from '../../src/core/kernel/observer.ts';
import { TRACE_VERSION } from '../../src/core/traces/trace.ts';
import type { TraceStep } from '../../src/core/traces/trace.ts';
import { TIMER, faultOf, retold, storyWith, wordsOfTimer } from '../checker/story/telling.ts';
import type { ToldTrace } from '../checker/trace.ts';
import { CLIENT, castOfProof } from './cast.ts';
import { evaluate } from './evaluate.ts';
import { machinesIn, stateValueOf } from './failing-trace.ts';
import type { ProvedTheorem } from './theorems.ts';
import type { Trial, TrialStep } from './trial.ts';

/** The label of a way, with the fields of its event that have mattered. */
function labelOf({ way, before }: TrialStep): string {
  const names = new Set([...way.conditions, ...Object.values(way.next)].join(' ').match(/\bevent\.\w+/g));
  const fields = [...names].flatMap((name) => {
    const [field, value] = [name.replace('event.', ''), before[name]];
    return value === false ? [] : value === true ? field : `${field} ${value}`;
  });
  const [timer] = TIMER.exec(way.label) ?? [];
  const label = timer === undefined ? way.label.replace(' with any priority', '') : wordsOfTimer(timer);
  return fields.length === 0 ? label : `${label} with ${fields.join(' and ')}`;
}

function transitionsOf({ way, before }: TrialStep): Transition[] {
  const states = { ...before };
  return way.taken.flatMap(({ machine, event, to, isIgnored }) => {
    const from = states[machine];
    // Without a room that is looked at, the visit has no state.
    if (isIgnored || from === undefined) return [];
    if (to !== undefined) states[machine] = `${machine}.${to}`;
    const move = { from: stateValueOf(String(from)), to: stateValueOf(String(states[machine])) };
    return { machine, of: CLIENT, event: { type: event }, ...move, effects: [], ignored: false };
  });
}

/** @param fault what is wrong with the server, if that is known */
export function trialTrace(theorem: ProvedTheorem, { first, steps }: Trial, fault?: string): ToldTrace {
  const { name, statement, invariants, isAboutVisit } = theorem;
  const label = isAboutVisit ? 'no visit has begun' : 'the client logs in';
  const begun = machinesIn(first).map(([machine, state]) => ({ machine, of: CLIENT, state }));
  const cast = castOfProof(begun.map(({ machine }) => machine));
  const later = steps.map((step, index): TraceStep => {
    const lost = invariants.filter(({ formula }) => evaluate(formula, step.before) && !evaluate(formula, step.after));
    return {
      step: index + 2,
      label: labelOf(step),
      transitions: transitionsOf(step),
      shown: step.way.said.filter((what) => what !== 'processed').map((what) => ({ to: CLIENT, what })),
      ...(lost.length > 0 && { note: `No longer so: ${lost.map(({ words }) => words).join(' ')}` }),
      ...(index === steps.length - 1 && { broken: [name] }),
    };
  });
  const all = [{ step: 1, label, transitions: [], shown: [], begun }, ...later];
  return {
    header: {
      waystate: 'trace',
      version: TRACE_VERSION,
      kind: 'watched',
      title: `A run that breaks ${name}, with the values at which its proof fails`,
      theorem: { name, statement },
      ...(fault !== undefined && { fault }),
      story: storyWith(cast, all, faultOf(name)),
      replay: {},
    },
    steps: all.map((step) => retold(cast, step)),
  };
}
