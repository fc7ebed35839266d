/** Session, presence, route and the visits of one resource as one pure step. Spec: DESIGN D1, D4, D5, D6.
 *  Not here: which machine hears of each event first (rules.ts), what follows in the others (composition.ts).
 *  @module */
import type { EventObject } from 'xstate';
import { hasTag, pathOf } from '../engine/states.ts';
import { routeMachine } from '../route.ts';
import type { VisitState } from '../visit.ts';
import type { ResourceEvent, ResourceObserver, ResourceState, ResourceStep, ResourceTransition } from './api.ts';
import { initialStates } from './composition.ts';
import { Draft, VERSION, initialRoom, plain, visitsOf } from './draft.ts';
import type { Taken } from './draft.ts';
import { farewellOf } from './farewell-view.ts';
import { entries, ignoredIfUnchanged, rebinding } from './rules.ts';
import type { Entry } from './rules.ts';

/** The state of a resource that has just been bound. It can get messages at once, without any presence.
 *  @param former the last state of the same full JID, if its route has closed within the last `drainTimeout`. A room's
 *  late goodbye to that session then doesn't count as one to this session. If that goodbye is lost, this one waits
 *  for it too, unless you send `timer.expired` for `drainTimeout` after that time, while the session lasts.
 *  @throws Error if the route of `former` is not closed; send it `resource.replaced` first
 *  @example
 *  initialResource().route.value; // 'open' */
export function initialResource(former?: ResourceState): ResourceState {
  if (former !== undefined && !hasTag(routeMachine, checked(former).route, rebinding.if.route)) {
    throw new Error("The former resource still has its route. Step it with 'resource.replaced' first.");
  }
  const visits = former === undefined ? [] : visitsOf(former);
  const draft = new Draft({
    session: plain(initialStates.session),
    presence: plain(initialStates.presence),
    route: plain(initialStates.route),
    visits: visits.map((each) => ({ room: each.room, ...initialRoom, [rebinding.keep]: each[rebinding.keep] })),
    rooms: [],
  });
  draft.follow(rebinding.send, rebinding.send.event);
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
  take(draft, event);
  const { effects, taken } = draft;
  const ignored =
    effects.length === 0 && taken.every((each) => ignoredIfUnchanged.includes(each.machine) && isUnchanged(each));
  return { state: ignored ? state : draft.state, effects, ignored, taken };
}

const isUnchanged = ({ before, after }: Pick<Taken, 'before' | 'after'>): boolean =>
  JSON.stringify(before) === JSON.stringify(after);

/** The transitions as an observer gets them. */
export function transitionsOf(taken: readonly Taken[]): readonly ResourceTransition[] {
  return taken.flatMap(({ machine, before, after, ...rest }): ResourceTransition[] => {
    if (machine !== 'visit') return [{ machine, ...rest, from: pathOf(before.value), to: pathOf(after.value) }];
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

function take(draft: Draft, event: ResourceEvent): void {
  const { type } = event;
  if (!Object.hasOwn(entries, type)) throw new TypeError(`A resource has no event of the type '${type}'.`);
  const entry = entries[type];
  const about = event as { readonly room?: string; readonly timer?: string };
  if (entry.rules.some(({ send }) => send.some(({ room }) => room === 'same'))) {
    if (typeof about.room !== 'string') throw new TypeError(`The event '${type}' needs a string as its \`room\`.`);
    if (entry.directed !== undefined) draft.room(about.room, { ...initialRoom.directed, value: entry.directed });
  }
  const rule = entry.rules.find((each) => draft.holds(each.if, about));
  if (rule === undefined) throw new TypeError(`The event '${type}' needs the \`timer\` that startTimer named.`);
  const sent = trimmed(event, entry);
  for (const send of rule.send) draft.follow(send, sent, about.room);
}

/** An event with only the parameters that its entry names, if it names any. */
function trimmed(event: EventObject, { flags, integers, keep = [] }: Entry): EventObject {
  if (flags === undefined && integers === undefined) return event;
  const given = event as unknown as Readonly<Record<string, unknown>>;
  const kept: EventObject & Record<string, unknown> = { type: event.type };
  for (const name of keep) if (given[name] !== undefined) kept[name] = given[name];
  for (const name of flags ?? []) if (given[name]) kept[name] = given[name];
  for (const [name, [least, most]] of Object.entries(integers ?? {}))
    kept[name] = Math.max(least, Math.min(most, Math.trunc(given[name] as number) || 0));
  return kept;
}

/** Whether a room owes a goodbye to a former session of a resource. */
export const awaitsFormer = (state: ResourceState): boolean =>
  visitsOf(state).some(({ visit }) => visit.context.former > 0);
