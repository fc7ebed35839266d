/** Session, presence, route and the rooms' farewells of one resource as one pure step. This file says which machine
 *  hears of each event first. Spec: DESIGN D1, D4, D5, D6. Not here: what follows in the others (composition.ts).
 *  @module */
import { stepPresence } from '../presence.ts';
import { stepRoute } from '../route.ts';
import { stepSession } from '../session.ts';
import type { ResourceEvent, ResourceObserver, ResourceState, ResourceStep } from './api.ts';
import { roomEvents, timers } from './composition.ts';
import { Draft, initialRoom, plain } from './draft.ts';

type RoomEvent = Extract<ResourceEvent, { room: string }>;

/** The state of a resource that has just been bound. It can get messages at once, without any presence.
 *  @param former the last state of the same full JID, if its route has closed within the last `drainTimeout`. A room's
 *  late goodbye to that session then doesn't count as one to this session.
 *  @throws Error if the route of `former` is not closed; send it `resource.replaced` first
 *  @example
 *  initialResource().route.value; // 'open' */
export function initialResource(former?: ResourceState): ResourceState {
  if (former !== undefined && checked(former).route.value !== 'closed') {
    throw new Error("The former resource still has its route. Step it with 'resource.replaced' first.");
  }
  const draft = new Draft({
    session: plain(stepSession.initial),
    presence: plain(stepPresence.initial),
    route: plain(stepRoute.initial),
    rooms: former?.rooms.map((room) => ({ ...room, directed: initialRoom.directed })) ?? [],
  });
  for (const room of draft.rooms()) draft.send({ to: 'farewell', event: roomEvents.rebound, room });
  return draft.state;
}

/** Advances a resource by one event, and returns its next state and what your server has to do. It performs nothing.
 *  Any event may come in any state.
 *  @param observer is told of the step, for a log or the inspector
 *  @throws TypeError if `state` is not a resource's state, or `event` is not one of its events
 *  @example
 *  const joined = stepResource(initialResource(), { type: 'directed.available', room: 'garden' });
 *  const inside = stepResource(joined.state, { type: 'room.entered', room: 'garden' });
 *  // The client logs out, and its route waits for the room's goodbye.
 *  const leaving = stepResource(inside.state, { type: 'stream.ended' });
 *  leaving.effects.map(({ type }) => type); // ['endDirected', 'sendUnavailable', 'startTimer']
 *  const gone = stepResource(leaving.state, { type: 'room.left', room: 'garden' });
 *  gone.effects.map(({ type }) => type); // ['deliverAnswer', 'cancelTimer', 'closeRoute'] */
export function stepResource(state: ResourceState, event: ResourceEvent, observer?: ResourceObserver): ResourceStep {
  const draft = new Draft(checked(state));
  take(draft, state, event);
  const { effects, transitions } = draft;
  const ignored = transitions.length === 0 && effects.length === 0;
  const step = { state: ignored ? state : draft.state, effects, ignored };
  observer?.({ ...step, before: state, event, transitions });
  return step;
}

/** @throws TypeError for what doesn't have the parts of a state, such as JSON that was not parsed */
export function checked(state: ResourceState): ResourceState {
  const { session, presence, route, rooms } = (state as Partial<ResourceState> | undefined) ?? {};
  if (session?.context && presence?.context && route?.context && Array.isArray(rooms)) return state;
  throw new TypeError('This is not the state of a resource. Pass initialResource(), or the `state` of a step.');
}

function take(draft: Draft, state: ResourceState, event: ResourceEvent): void {
  switch (event.type) {
    case 'presence.available': {
      const priority = Math.max(-128, Math.min(127, Math.trunc(event.priority ?? 0) || 0));
      const available = { type: event.type, priority };
      return draft.send({ to: 'presence', event: available });
    }
    case 'presence.unavailable':
    case 'presence.invisible':
    case 'presence.visible':
      return draft.send({ to: 'presence', event });
    case 'directed.available':
    case 'directed.unavailable':
      return tellRoom(draft, state, withRoom(event));
    case 'room.entered':
    case 'room.refused':
    case 'room.left':
      return hearRoom(draft, state, withRoom(event));
    case 'stream.ended':
      // A detached session has no stream on which a goodbye could arrive.
      if (state.session.value === 'detached')
        return draft.send({ to: 'session', event: { type: 'session.abandoned' } });
      return draft.send({ to: 'session', event });
    case 'stream.lost':
      return draft.send({ to: 'stream', event });
    case 'resource.replaced':
      return draft.send({ to: 'route', event: { type: 'route.replaced' } });
    case 'acks.enabled':
      return draft.send({ to: 'session', event });
    case 'resumption.enabled':
      draft.send({ to: 'session', event: { type: 'acks.enabled' } });
      return draft.send({ to: 'session', event });
    case 'session.resumed':
      draft.send({ to: 'session', event: { type: 'session.claimed' } });
      return draft.send({ to: 'session', event });
    case 'timer.expired':
      if (Object.hasOwn(timers, event.timer)) return draft.send(timers[event.timer]);
      throw new TypeError("The event 'timer.expired' needs the `timer` that startTimer named.");
    default:
      throw new TypeError(`A resource has no event of the type '${(event satisfies never as ResourceEvent).type}'.`);
  }
}

function withRoom(event: RoomEvent): RoomEvent {
  if (typeof event.room === 'string') return event;
  throw new TypeError(`The event '${event.type}' needs a string as its \`room\`.`);
}

function tellRoom(draft: Draft, { session }: ResourceState, { type, room }: RoomEvent): void {
  if (session.value === 'ended') return;
  const { value, context } = draft.room(room).farewell;
  // A room answers each request to enter, and may refuse one and grant the next.
  const isRepeated = type === 'directed.available' && value === 'asked' && !context.isLeaving;
  if (isRepeated) draft.send({ to: 'farewell', event: { type: 'directed.repeated' }, room });
  draft.send({ to: 'directed', event: { type }, room });
}

function hearRoom(draft: Draft, { session, route }: ResourceState, { type, room }: RoomEvent): void {
  // A room that has just removed the client can take its change of status for a join, and then owes a goodbye too.
  if (type === 'room.entered' && draft.room(room).farewell.value === 'none') {
    if (session.value === 'ended') return draft.perform({ type: 'sendUnavailable', room });
    draft.send({ to: 'directed', event: roomEvents.told, room });
    draft.effects.pop(); // No `routePresence`: the room has the presence already.
  }
  // The route wouldn't wait for the goodbye that follows a welcome to the former session.
  const isFormerWelcome = type === 'room.entered' && !draft.owesGoodbye(room);
  // The answer is first, because it may be the last thing for which the route waits.
  if (route.value !== 'closed' && !isFormerWelcome) draft.perform({ type: 'deliverAnswer', room });
  draft.send({ to: 'farewell', event: { type }, room });
}
