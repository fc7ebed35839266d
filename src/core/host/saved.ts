/** The states of a resource's machines as plain data, for the next core. Not here: the rest of a saved session
 *  (homes/moved-session.ts). @module */
import { stepPresence } from '../../../machines/presence.ts';
import { stepRoute } from '../../../machines/route.ts';
import { stepSession } from '../../../machines/session.ts';
import { stepLogin } from '../../../machines/sessions/login.ts';
import { stepVisit } from '../../../machines/resource/visit.ts';
import { mapEntries, packState, unpackState } from '../kernel/moved.ts';
import type { Entries, MovedState } from '../kernel/moved.ts';
import type { CheckedVisit, Resource } from '../state/resources.ts';

type SavedVisit = Omit<CheckedVisit, 'state'> & { readonly state: MovedState };

export interface SavedMachines {
  readonly session: MovedState;
  readonly presence: MovedState;
  readonly route: MovedState;
  readonly visits: Entries<SavedVisit>;
  /** Present while early messages await the first acknowledgement. */
  readonly login?: MovedState;
}

export function saveMachines({ session, presence, route, login, visits = new Map() }: Resource): SavedMachines {
  return {
    session: packState(session),
    presence: packState(presence),
    route: packState(route),
    visits: mapEntries(visits, (visit) => ({ ...visit, state: packState(visit.state) })),
    ...(!login.hasTag('complete') && { login: packState(login) }),
  };
}

/** Gives a resource its saved states.
 *  @throws Error for a state that a machine does not have */
export function restoreMachines(session: Resource, saved: SavedMachines): void {
  session.session = unpackState(stepSession, saved.session);
  session.presence = unpackState(stepPresence, saved.presence);
  session.route = unpackState(stepRoute, saved.route);
  if (saved.login !== undefined) session.login = unpackState(stepLogin, saved.login);
  const visits = mapEntries(saved.visits, (visit) => ({
    ...visit,
    state: unpackState(stepVisit, visit.state),
  }));
  if (visits.length > 0) session.visits = new Map(visits);
}
