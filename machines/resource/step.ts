/** Session, presence, route and the visits of one resource as one pure step. This file says which machine
 *  hears of each event first. Spec: DESIGN D1, D4, D5, D6. Not here: what follows in the others (composition.ts).
 *  @module */
import type { VisitState } from '../visit.ts';
import type { ResourceEvent, ResourceObserver, ResourceState, ResourceStep, ResourceTransition } from './api.ts';
import { initialStates, roomEvents, timers, welcomeOf } from './composition.ts';
import { Draft, VERSION, initialRoom, plain, visitsOf } from './draft.ts';
import type { Taken } from './draft.ts';
import { farewellOf } from './farewell-view.ts';

type RoomEvent = Extract<ResourceEvent, { room: string }>;
type RoomAnswer = Extract<RoomEvent, { type: `room.${string}` }>;

/** The state of a resource that has just been bound. It can get messages at once, without any presence.
 *  @param former the last state of the same full JID, if its route has closed within the last `drainTimeout`. A room's
 *  late goodbye to that session then doesn't count as one to this session. If that goodbye is lost, this one waits
 *  for it too, unless you send `timer.expired` for `drainTimeout` after that time, while the session lasts.
 *  @throws Error if the route of `former` is not closed; send it `resource.replaced` first
 *  @example
 *  initialResource().route.value; // 'open' */
export function initialResource(former?: ResourceState): ResourceState {
  if (former !== undefined && checked(former).route.value !== 'closed') {
    throw new Error("The former resource still has its route. Step it with 'resource.replaced' first.");
  }
  const draft = new Draft({
    session: plain(initialStates.session),
    presence: plain(initialStates.presence),
    route: plain(initialStates.route),
    visits: former === undefined ? [] : visitsOf(former).map((each) => ({ ...each, directed: initialRoom.directed })),
    rooms: [],
  });
  for (const room of draft.rooms()) draft.send({ to: 'visit', event: roomEvents.rebound, room });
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
  const { taken, ...step } = takeEvent(state, event);
  observer?.({ ...step, before: state, event, transitions: transitionsOf(taken) });
  return step;
}

/** The step of {@link stepResource}, with each machine's part in it. */
export function takeEvent(state: ResourceState, event: ResourceEvent): ResourceStep & { taken: readonly Taken[] } {
  const draft = new Draft(checked(state));
  take(draft, state, event);
  const { effects, taken } = draft;
  const ignored = effects.length === 0 && taken.every((each) => each.machine === 'visit' && isUnchanged(each));
  return { state: ignored ? state : draft.state, effects, ignored, taken };
}

const isUnchanged = ({ before, after }: Pick<Taken, 'before' | 'after'>): boolean =>
  JSON.stringify(before) === JSON.stringify(after);

/** The transitions as an observer gets them. */
export function transitionsOf(taken: readonly Taken[]): readonly ResourceTransition[] {
  return taken.flatMap(({ machine, before, after, ...rest }): ResourceTransition[] => {
    if (machine !== 'visit') return [{ machine, ...rest, from: before.value as string, to: after.value as string }];
    const [from, to] = [farewellOf(before as VisitState), farewellOf(after as VisitState)];
    if (isUnchanged({ before: from, after: to })) return [];
    const isRepeated = (to.context.requests ?? 0) > (from.context.requests ?? 0);
    const event = { type: isRepeated ? 'directed.repeated' : rest.event.type };
    return [{ machine: 'farewell', ...rest, event, from: from.value, to: to.value }];
  });
}

/** @throws TypeError for what doesn't have the parts of a state, such as JSON that was not parsed, and for a state of a
 *  later format */
export function checked(state: ResourceState): ResourceState {
  const { version = 1, session, presence, route, rooms } = (state as Partial<ResourceState> | undefined) ?? {};
  if (version > VERSION) throw new TypeError(`This state has format ${version}, which needs a later Waystate.`);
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
      withRoom(event);
      if (state.session.value === 'ended') return;
      return draft.send({ to: 'directed', event: { type: event.type }, room: event.room });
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
      if (event.timer === 'drainTimeout' && state.session.value !== 'ended') forgetFormer(draft);
      if (Object.hasOwn(timers, event.timer)) return draft.send(timers[event.timer]);
      throw new TypeError("The event 'timer.expired' needs the `timer` that startTimer named.");
    default:
      throw new TypeError(`A resource has no event of the type '${(event satisfies never as ResourceEvent).type}'.`);
  }
}

function forgetFormer(draft: Draft): void {
  for (const room of draft.rooms())
    if (draft.room(room).visit.context.former > 0) draft.send({ to: 'visit', event: roomEvents.expired, room });
}

/** Whether a room owes a goodbye to a former session of a resource. */
export const awaitsFormer = (state: ResourceState): boolean =>
  visitsOf(state).some(({ visit }) => visit.context.former > 0);

function withRoom<Event extends RoomEvent>(event: Event): Event {
  if (typeof event.room === 'string') return event;
  throw new TypeError(`The event '${event.type}' needs a string as its \`room\`.`);
}

function hearRoom(draft: Draft, { session }: ResourceState, { room, ...answer }: RoomAnswer): void {
  if (answer.type === 'room.left') return draft.send({ to: 'visit', event: { type: answer.type }, room });
  if (answer.type === 'room.refused') {
    const { type, isByRoom = false, isInDoubt = false } = answer;
    return draft.send({
      to: 'visit',
      event: { type, ...(isByRoom && { isByRoom }), ...(isInDoubt && { isInDoubt }) },
      room,
    });
  }
  // A room is forgotten when it removes the client, and may then take a change of status for a new request to enter.
  const { directed } = draft.room(room, { ...initialRoom.directed, value: 'told' });
  draft.send({ to: 'visit', event: welcomeOf(session.value, directed.value === 'told'), room });
}
