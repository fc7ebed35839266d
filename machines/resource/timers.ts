/** The timers of session, presence and route, as their files declare them. The host sets the lengths of two. Any other
 *  has a fixed length, and is named by its event. Spec: DESIGN D5, D6, D21. @module */
import { defaultDelay, delaysIn, runsIn } from '../engine/delays.ts';
import type { Delay } from '../engine/delays.ts';
import { presenceMachine } from '../presence.ts';
import { routeMachine } from '../route.ts';
import { sessionMachine } from '../session.ts';
import type { ResourceTimer } from './api.ts';

const machines = { session: sessionMachine, presence: presenceMachine, route: routeMachine };

export type LifecycleName = keyof typeof machines;

export interface LifecycleTimer extends Delay {
  readonly to: LifecycleName;
  /** Its name in effects and events. */
  readonly timer: ResourceTimer;
}

const all = (Object.keys(machines) as LifecycleName[]).flatMap((to) =>
  delaysIn(machines[to]).map((delay) => ({ ...delay, to, timer: delay.event.type as ResourceTimer })),
);

/** If the machine has no such delay, it ignores the event. */
function configured<To extends LifecycleName>(to: To, name: ResourceTimer) {
  const found = all.find((each) => each.to === to && each.name === name);
  return { to, event: found?.event ?? ({ type: `xstate.after.${name}` } as const) };
}

/** The machine and the event of each timer whose length the host sets. */
export const timers = {
  drainTimeout: configured('route', 'drainTimeout'),
  resumptionTimeout: configured('session', 'resumptionTimeout'),
} as const;

/** Their lengths, in milliseconds, unless the host is given others. */
export const resourceDelays: Readonly<Record<ResourceTimer, number>> = {
  drainTimeout: defaultDelay(routeMachine, 'drainTimeout'),
  resumptionTimeout: defaultDelay(sessionMachine, 'resumptionTimeout'),
};

/** All other timers, by name. */
export const fixedTimers: ReadonlyMap<string, LifecycleTimer> = new Map(
  all.flatMap((each) => (Object.values(timers).some(({ event }) => event === each.event) ? [] : [[each.timer, each]])),
);

/** The fixed timers that a host starts for a resource that it has bound or restored, since no step has ordered them. */
export const fixedTimersIn = (states: Readonly<Record<LifecycleName, { readonly value: unknown }>>): LifecycleTimer[] =>
  [...fixedTimers.values()].filter((each) => runsIn(machines[each.to], each, states[each.to]));
