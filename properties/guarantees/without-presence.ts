/** The twin of a history, with which the first guarantee compares it. @module */
import { bareOf } from '../../src/judges/presence.ts';
import { isIncident } from './deployments/incidents.ts';
import { SUBSCRIBERS } from './history.ts';
import type { History, Step } from './history.ts';
import { outcomesOf } from './status.ts';

export const PRESENCE_STEPS: readonly string[] = ['available', 'unavailable', 'invisible', 'hide', 'reveal', 'contact'];

/** The same history, in which clients send presence only to opt out, and unavailable presence to opt in again.
 *  Nobody joins a room, so only subscribers speak. */
export function withoutPresence(history: History): History {
  const done: Step[] = [];
  const hasOptedOut = (client: string): boolean => outcomesOf(done, client).at(-1)?.hasOptedOut === true;
  const erase = (step: Step): Step => {
    const { by, does } = step;
    const hadOptedOut = hasOptedOut(by);
    done.push(step);
    if (isIncident(step)) return step;
    if (step.does === 'speak' && SUBSCRIBERS[step.room]?.includes(bareOf(by))) return step;
    const isPresence = 'room' in step || PRESENCE_STEPS.includes(does);
    if (!isPresence || (does === 'available' && hasOptedOut(by))) return step;
    return hadOptedOut && !hasOptedOut(by) ? { by, does: 'unavailable' } : { by, does: 'logIn' };
  };
  return { ...history, rounds: history.rounds.map((steps) => steps.map(erase)) };
}
