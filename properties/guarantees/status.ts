/** What the steps of a history make of a session: its opt-out, its invisibility, its state and its rooms. @module */
import { isIncident } from './deployments/incidents.ts';
import type { Incident } from './deployments/incidents.ts';
import type { Step } from './history.ts';

export interface Status {
  /** It has a negative priority. */
  readonly hasOptedOut: boolean;
  /** It is invisible by the command of XEP-0186. */
  readonly isHidden: boolean;
  /** It has said that nobody looks at it (XEP-0352). */
  readonly isInactive: boolean;
  /** It has lost its connection, and has not resumed yet. */
  readonly isDetached: boolean;
  /** Those that it has joined, and has not left. */
  readonly rooms: readonly string[];
}

export const AT_LOGIN: Status = {
  hasOptedOut: false,
  isHidden: false,
  isInactive: false,
  isDetached: false,
  rooms: [],
};

/** Only the status of something that has more. */
export const statusOf = ({ hasOptedOut, isHidden, isInactive, isDetached, rooms }: Status): Status => ({
  hasOptedOut,
  isHidden,
  isInactive,
  isDetached,
  rooms,
});

/** Whether a step ends a client's session. */
export function ends(step: Step, client: string): boolean {
  if (!isIncident(step)) return step.by === client && (step.does === 'close' || step.does === 'replace');
  return step.ends?.includes(client) ?? (step.does === 'stop' && client.includes(`@${step.by}/`));
}

/** The status of a client whose session outlasts an incident. A stop that saves sessions saves the rooms too. */
function statusAmid(status: Status, incident: Incident, client: string): Status {
  const isLeft = (room: string): boolean =>
    incident.does === 'ban'
      ? client.startsWith(`${incident.of}/`) && incident.room === room
      : incident.does === 'stop' && incident.detaches === undefined && room.endsWith(incident.by);
  const isDetached = status.isDetached || incident.detaches?.includes(client) === true;
  return { ...status, isDetached, rooms: status.rooms.filter((room) => !isLeft(room)) };
}

/** The status of a client after anybody's step. */
function statusAfter(before: Status, step: Step, client: string): Status {
  if (ends(step, client)) return AT_LOGIN;
  if (isIncident(step)) return statusAmid(before, step, client);
  if (step.by !== client) return before;
  const status = { ...before, isDetached: step.does === 'disconnect' };
  const { isHidden, rooms } = status;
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

/** The steps of a client and the incidents meanwhile, session by session. A replacement begins the next one at once. */
export function stepsBySession(steps: readonly Step[], client: string): Outcome[][] {
  const sessions: Outcome[][] = [[]];
  for (const step of outcomesOf(steps, client)) {
    const isAway = sessions.at(-1)?.at(-1)?.isEnd === true;
    if (step.by !== client && (!isIncident(step) || isAway)) continue;
    if (isAway) sessions.push([]);
    sessions.at(-1)?.push(step);
    if (step.does === 'replace') sessions.push([]);
  }
  return sessions;
}

/** `detached`: it has lost its connection, and has not resumed yet. `lost`: it has ended without a connection. */
export type State = 'connected' | 'detached' | 'closed' | 'replaced' | 'stopped' | 'lost';

/** The state of a session after its steps. */
export function stateAfter(steps: readonly Outcome[]): State {
  const last = steps.at(-1);
  if (last?.isEnd !== true) return last?.isDetached === true ? 'detached' : 'connected';
  if (!isIncident(last)) return last.does === 'replace' ? 'replaced' : 'closed';
  if (steps.at(-2)?.isDetached === true || last.does === 'reset' || last.does === 'silence') return 'lost';
  return last.does === 'stop' ? 'stopped' : 'closed';
}
