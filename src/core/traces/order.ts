/** What a replay compares of a step that 0.5.0 or an earlier release may have recorded. There the steps of accounts
 *  nested, so one input had the same results in another order (DESIGN D21). @module */
import { requestXml } from '../stanzas/acknowledgements.ts';
import type { TraceStep } from './trace.ts';

const sortedBy = <T>(items: readonly T[], keyOf: (item: T) => string): T[] =>
  items.toSorted((one, other) => Number(keyOf(one) > keyOf(other)) - Number(keyOf(one) < keyOf(other)));

/** A step in which only the order for each machine, each stream, each timer and the store counts. */
export function inOwnOrder(step: TraceStep): TraceStep {
  const transitions = sortedBy(step.transitions, ({ machine, of }) => `${machine} ${of}`);
  const shown = sortedBy(step.shown, ({ to, what }) => (to === 'timers' ? `${to} ${what.split('"')[3]}` : to));
  return { ...step, transitions, shown };
}

/** A local room's goodbye came before the route of an ended session drained, and while its stanzas were counted. */
export function withoutDrain(step: TraceStep): TraceStep {
  const has = (type: string): boolean => step.transitions.some(({ event }) => event.type === type);
  if (!has('session.ended') || !has('room.left')) return step;
  return {
    ...step,
    transitions: step.transitions.filter(({ machine }) => !['route', 'visit', 'acknowledged'].includes(machine)),
    shown: step.shown.filter(({ to, what }) => to !== 'timers' && what !== requestXml),
  };
}
