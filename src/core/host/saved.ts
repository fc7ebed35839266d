/** The states of a resource's machines as plain data, for the next core. Not here: the rest of a saved session
 *  (homes/moved-session.ts). @module */
import { stepDelivery } from '../../../machines/messages/delivery.ts';
import { formerStateOf } from '../../../machines/messages/sessions/joining.ts';
import { stepLogin } from '../../../machines/messages/login.ts';
import { stepReceiver } from '../../../machines/messages/receiver.ts';
import { stepPresence } from '../../../machines/presence.ts';
import { visitOf } from '../../../machines/resource/format-1.ts';
import type { FarewellState } from '../../../machines/resource/format-1.ts';
import { stepRoute } from '../../../machines/route.ts';
import { stepSession } from '../../../machines/session.ts';
import { stepVisit } from '../../../machines/resource/visit.ts';
import { mapEntries, packState, unpackState } from '../kernel/moved.ts';
import type { Entries, MovedState } from '../kernel/moved.ts';
import type { CheckedVisit, Resource } from '../state/resources.ts';
import type { SavedCursor } from '../state/session-cursor.ts';

type SavedVisit = Omit<CheckedVisit, 'state'> & { readonly state: MovedState };

export interface SavedMachines {
  readonly session: MovedState;
  readonly presence: MovedState;
  readonly route: MovedState;
  readonly visits?: Entries<SavedVisit>;
  /** `farewells` and `unrequestedVisits` are never written. They are read from a saved state that has no `visits`. */
  readonly farewells?: Entries<SavedVisit & { readonly isSaid?: boolean }>;
  readonly unrequestedVisits?: Entries<string> | undefined;
  /** The state of the delivery machine. */
  readonly flush?: Resource['flush'];
  readonly receiver?: Resource['receiver']['value'];
  /** Both are present while early messages await the first acknowledgement. */
  readonly login?: MovedState;
  readonly early?: Resource['early'];
}

export function saveMachines({ session, presence, route, visits = new Map() }: Resource): SavedMachines {
  return {
    session: packState(session),
    presence: packState(presence),
    route: packState(route),
    visits: mapEntries(visits, (visit) => ({ ...visit, state: packState(visit.state) })),
  };
}

/** The states of the machines that deliver to a resource. */
export const saveDelivery = (session: Resource) => ({
  flush: session.flush,
  receiver: session.receiver.value,
  ...(session.early && { login: packState(session.login), early: session.early }),
});

/** Gives a resource its saved states.
 *  @throws Error for a state that a machine does not have */
export function restoreMachines(session: Resource, saved: SavedMachines & Pick<SavedCursor, 'since'>): void {
  session.session = unpackState(stepSession, saved.session);
  session.presence = unpackState(stepPresence, saved.presence);
  session.route = unpackState(stepRoute, saved.route);
  // Whatever held stanzas back there, here it is the page that the session has not confirmed (`awaitStored`).
  session.delivery = unpackState(stepDelivery, {
    value: saved.flush === undefined || session.account.log !== undefined ? 'live' : 'confirming',
    context: {},
  });
  const receiver = saved.receiver ?? formerStateOf(saved.since, session.isAvailable);
  session.receiver = unpackState(stepReceiver, { value: receiver, context: {} });
  if (saved.login !== undefined) session.login = unpackState(stepLogin, saved.login);
  const visits = mapEntries(saved.visits ?? convert(saved), (visit) => ({
    ...visit,
    state: unpackState(stepVisit, visit.state),
  }));
  if (visits.length > 0) session.visits = new Map(visits);
}

const convert = ({ farewells = [], unrequestedVisits = [] }: SavedMachines): Entries<SavedVisit> => [
  ...mapEntries(unrequestedVisits, (nick) => ({ nick, state: { value: { outside: 'unrequested' }, context: {} } })),
  ...mapEntries(farewells, ({ isSaid = false, ...visit }) => {
    const { value, context } = visitOf(visit.state as FarewellState);
    const flags = { isSpokenFor: isSaid, isChecking: visit.checkId !== undefined };
    return { ...visit, state: { value, context: { ...context, ...flags } } };
  }),
];
