/** What the steps of a history make of a session: its opt-out, its invisibility, its state and its rooms. @module */
import type { Step } from './history.ts';

export interface Status {
  /** It has a negative priority. */
  readonly hasOptedOut: boolean;
  /** It is invisible by the command of XEP-0186. */
  readonly isHidden: boolean;
  /** It has said that nobody looks at it (XEP-0352). */
  readonly isInactive: boolean;
  /** Those that it has joined, and has not left. */
  readonly rooms: readonly string[];
}

export const AT_LOGIN: Status = { hasOptedOut: false, isHidden: false, isInactive: false, rooms: [] };

/** Only the status of something that has more. */
export const statusOf = ({ hasOptedOut, isHidden, isInactive, rooms }: Status): Status => ({
  hasOptedOut,
  isHidden,
  isInactive,
  rooms,
});

/** Whether a step is a client's own, or the stop of its server. */
const isOwn = ({ by, does }: Step, client: string): boolean =>
  does === 'stop' ? client.includes(`@${by}/`) : by === client;

/** Whether a step ends a client's session. */
export const ends = (step: Step, client: string): boolean =>
  isOwn(step, client) && ['close', 'replace', 'stop'].includes(step.does);

/** The status of a client after anybody's step. */
function statusAfter(status: Status, step: Step, client: string): Status {
  const { isHidden, rooms } = status;
  if (ends(step, client)) return AT_LOGIN;
  if (step.does === 'stop') return { ...status, rooms: rooms.filter((room) => !room.endsWith(step.by)) };
  if (step.by !== client) return status;
  switch (step.does) {
    case 'available':
      return { ...status, hasOptedOut: step.priority < 0 };
    case 'unavailable':
    case 'invisible':
      return { ...status, hasOptedOut: false, rooms: [] };
    case 'hide':
      return isHidden ? status : { ...status, isHidden: true, rooms: [] };
    case 'reveal':
      return isHidden ? { ...status, hasOptedOut: false, isHidden: false } : status;
    case 'inactive':
    case 'active':
      return { ...status, isInactive: step.does === 'inactive' };
    case 'join':
      return { ...status, rooms: [...rooms, step.room] };
    case 'leave':
      return { ...status, rooms: rooms.filter((room) => room !== step.room) };
    default:
      return status;
  }
}

/** A step, with the status of one client after it, and whether it has ended that client's session. */
export type Outcome = Step & Status & { readonly isEnd: boolean };

export function outcomesOf(steps: readonly Step[], client: string, start = AT_LOGIN): Outcome[] {
  let status = statusOf(start);
  return steps.map((step) => {
    status = statusAfter(status, step, client);
    return { ...step, ...status, isEnd: ends(step, client) };
  });
}
