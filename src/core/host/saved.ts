/** The states of a resource's machines as plain data, for the next core. Not here: the rest of a saved session
 *  (homes/moved-session.ts). @module */
import { stepPresence } from '../../../machines/presence.ts';
import { farewellOf, visitOf } from '../../../machines/compat/farewell-view.ts';
import type { FarewellState } from '../../../machines/compat/farewell-view.ts';
import { stepRoute } from '../../../machines/route.ts';
import { stepSession } from '../../../machines/session.ts';
import { isOwing, isWithheld, stepVisit } from '../../../machines/resource/visit.ts';
import { mapEntries, packState, unpackState } from '../kernel/moved.ts';
import type { Entries, MovedState } from '../kernel/moved.ts';
import type { CheckedVisit, Resource } from '../state/resources.ts';

type SavedVisit = Omit<CheckedVisit, 'state'> & { readonly state: MovedState };

export interface SavedMachines {
  readonly session: MovedState;
  readonly presence: MovedState;
  readonly route: MovedState;
  readonly visits?: Entries<SavedVisit>;
  /** The visits again, in the form that releases before 0.5.0 write and read: a cluster is upgraded node by node. */
  readonly farewells: Entries<SavedVisit & { readonly isSaid?: boolean }>;
  readonly unrequestedVisits?: Entries<string> | undefined;
}

export function saveMachines({ session, presence, route, visits = new Map() }: Resource): SavedMachines {
  const unrequested = [...visits].filter(([, { state }]) => state.hasTag('unrequested'));
  return {
    session: packState(session),
    presence: packState(presence),
    route: packState(route),
    visits: mapEntries(visits, (visit) => ({ ...visit, state: packState(visit.state) })),
    farewells: mapEntries(
      [...visits].filter(([, { state }]) => isOwing(state)),
      ({ state, nick = '' }) => ({
        state: farewellOf(state),
        nick,
        ...(isWithheld(state.context) && { isSaid: true }),
      }),
    ),
    unrequestedVisits: mapEntries(unrequested, ({ nick = '' }) => nick),
  };
}

/** Gives a resource its saved states.
 *  @throws Error for a state that a machine does not have */
export function restoreMachines(resource: Resource, saved: SavedMachines): void {
  resource.session = unpackState(stepSession, saved.session);
  resource.presence = unpackState(stepPresence, saved.presence);
  resource.route = unpackState(stepRoute, saved.route);
  const visits = mapEntries(saved.visits ?? convert(saved), (visit) => ({
    ...visit,
    state: unpackState(stepVisit, visit.state),
  }));
  if (visits.length > 0) resource.visits = new Map(visits);
}

const convert = ({ farewells, unrequestedVisits = [] }: SavedMachines): Entries<SavedVisit> => [
  ...mapEntries(unrequestedVisits, (nick) => ({ nick, state: { value: { outside: 'unrequested' }, context: {} } })),
  ...mapEntries(farewells, ({ isSaid = false, ...visit }) => {
    const { value, context } = visitOf(visit.state as FarewellState);
    const flags = { isSpokenFor: isSaid, isChecking: visit.checkId !== undefined };
    return { ...visit, state: { value, context: { ...context, ...flags } } };
  }),
];
