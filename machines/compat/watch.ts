/** A theorem over running XState actors: whoever runs these machines, or others, by `createActor` hears when one step
 *  breaks it. Watching changes nothing, and no fault of a theorem reaches the actors. Not here: theorems over a whole
 *  core (src/monitors). @module */
import type { ActorRefFrom, AnyActorRef, EventFrom, InspectionEvent, SnapshotFrom } from 'xstate';
import { pathOf } from '../engine/states.ts';
import type { farewellMachine } from './farewell.ts';
import type { routeMachine } from '../route.ts';
import type { sessionMachine } from '../session.ts';

/** Running actors, by names of your choice.
 *  @deprecated Use {@link fromResource} in place of `watch`. */
export type WatchedActors = Readonly<Record<string, AnyActorRef>>;

/** One step of one of them.
 *  @deprecated Use {@link fromResource} in place of `watch`. */
export type ActorStep<Actors extends WatchedActors> = {
  readonly [Name in keyof Actors]: {
    readonly actor: Name;
    readonly event: EventFrom<Actors[Name]>;
    readonly before: SnapshotFrom<Actors[Name]>;
    readonly after: SnapshotFrom<Actors[Name]>;
  };
}[keyof Actors];

/** What must hold of every step of some actors.
 *  @deprecated Use {@link fromResource} in place of `watch`. */
export interface ActorTheorem<Actors extends WatchedActors> {
  /** In a sentence. */
  readonly statement: string;
  /** Whether a step is right. What has to be remembered from step to step, remember in a variable around it, and bound
   *  it. */
  readonly holds: (step: ActorStep<Actors>, actors: Actors) => boolean;
}

/** A step that was not right.
 *  @deprecated Use {@link fromResource} in place of `watch`. */
export interface ActorViolation {
  readonly statement: string;
  /** The last steps of the watched actors, the oldest first, and the wrong one last. */
  readonly steps: readonly string[];
  /** What `holds` has thrown. The theorem is not watched any more then. */
  readonly error?: unknown;
}

/** Steps that are kept in words. */
const MOST_STEPS = 20;
/** Steps that wait to be judged together; an actor that never comes to an end with an event holds up no more. */
const MOST_AT_ONCE = 100;

/** Watches actors, and calls back at each step that breaks the theorem. The actors go on, whatever happens here.
 *  @returns ends it
 *  @deprecated Use {@link fromResource}, which joins the machines so that both theorems hold. For a rule about other
 *  actors, use XState's option `inspect`.
 *  @example
 *  import { createActor } from 'xstate';
 *  const actors = { session: createActor(sessionMachine).start(), route: createActor(routeMachine).start() };
 *  const broken: string[] = [];
 *  const leave = watch(actors, routeStaysOpen, ({ statement }) => broken.push(statement));
 *  // As if presence could close a route.
 *  actors.route.send({ type: 'route.abandoned' });
 *  broken; // ['The route of a connected resource stays open, whatever presence it sends.']
 *  leave(); */
export function watch<Actors extends WatchedActors>(
  actors: Actors,
  theorem: ActorTheorem<Actors>,
  onViolation: (violation: ActorViolation) => void,
): () => void {
  const running = new Map<unknown, Running>(
    Object.entries(actors).map(([name, actor]) => [
      actor,
      { name, actor, last: actor.getSnapshot() as unknown, events: 0 },
    ]),
  );
  const steps: string[] = [];
  let unjudged: RawStep[] = [];
  let isOver = false;
  const tell = (found: { readonly error?: unknown }): void =>
    harmless(() => onViolation({ statement: theorem.statement, steps: [...steps], ...found }));
  const judge = (step: RawStep): void => {
    steps.push(`${step.actor}: ${stateOf(step.before)} → ${stateOf(step.after)} (${step.event.type})`);
    if (steps.length > MOST_STEPS) steps.shift();
    try {
      if (!theorem.holds(step as unknown as ActorStep<Actors>, actors)) tell({});
    } catch (error) {
      leave();
      tell({ error });
    }
  };
  const note = (event: InspectionEvent): void => {
    const known = running.get(event.actorRef);
    if (known === undefined) return;
    if (event.type === '@xstate.event') known.events += 1;
    if (event.type !== '@xstate.snapshot') return;
    known.events = Math.max(0, known.events - 1);
    unjudged.push({ actor: known.name, event: event.event, before: known.last, after: event.snapshot });
    known.last = event.snapshot;
    // An actor stands where it stood until its actions are over, and they may have moved another one.
    if (unjudged.length < MOST_AT_ONCE && [...running.values()].some(isBusy)) return;
    const all = unjudged;
    unjudged = [];
    for (const step of all) if (!isOver) judge(step);
  };
  const watches = [...new Set(Object.values(actors).map(({ system }) => system))].map((system) =>
    system.inspect((event) => harmless(() => note(event))),
  );
  const leave = (): void => {
    isOver = true;
    for (const each of watches) each.unsubscribe();
  };
  return leave;
}

/** A watched actor, where it stood last, and how many events it has been sent and is not done with. */
interface Running {
  readonly name: string;
  readonly actor: AnyActorRef;
  last: unknown;
  events: number;
}

interface RawStep {
  readonly actor: string;
  readonly event: { readonly type: string };
  readonly before: unknown;
  readonly after: unknown;
}

/** Who has ended is done with no event any more. */
const isBusy = ({ actor, events }: Running): boolean =>
  events > 0 && (actor.getSnapshot() as { readonly status?: string }).status === 'active';

function harmless(act: () => void): void {
  try {
    act();
  } catch {
    // The actor that is in the midst of its step has no part in this.
  }
}

function stateOf(snapshot: unknown): string {
  const { value, status } = (snapshot ?? {}) as { readonly value?: unknown; readonly status?: string };
  return typeof value === 'string' ? value : value === undefined ? (status ?? '') : JSON.stringify(value);
}

/** For a session and its route (THEOREMS T2.a).
 *  @deprecated Use {@link fromResource}, which keeps this rule.
 *  @example
 *  import { createActor } from 'xstate';
 *  const [session, route] = [createActor(sessionMachine).start(), createActor(routeMachine).start()];
 *  const broken: string[] = [];
 *  watch({ session, route }, routeStaysOpen, ({ statement }) => broken.push(statement));
 *  route.send({ type: 'route.abandoned' });
 *  broken.length; // 1 */
export const routeStaysOpen: ActorTheorem<{
  readonly session: ActorRefFrom<typeof sessionMachine>;
  readonly route: ActorRefFrom<typeof routeMachine>;
}> = {
  statement: 'The route of a connected resource stays open, whatever presence it sends.',
  holds: ({ actor, before, after }, { session }) =>
    actor !== 'route'
    || !['draining', 'closed'].some((name) => isIn(after, name) && !isIn(before, name))
    || session.getSnapshot().value === 'ended',
};

/** Events at which a route closes without what it is owed: the time is over, or nothing can be delivered any more.
 *  @internal */
export const hasties: ReadonlySet<string> = new Set([
  'route.abandoned',
  'route.displaced',
  'xstate.after.drainTimeout.route.draining',
]);

/** A program may watch a machine of its own, which has the released names of the states but no tags. */
const isIn = ({ value }: { readonly value: unknown }, name: string): boolean => pathOf(value).split('.')[0] === name;

/** For a route and what one room owes to it (THEOREMS T2.c). Watch it once for each room.
 *  @deprecated Use {@link fromResource}, which keeps this rule.
 *  @example
 *  import { createActor } from 'xstate';
 *  const [farewell, route] = [createActor(farewellMachine).start(), createActor(routeMachine).start()];
 *  const broken: string[] = [];
 *  watch({ farewell, route }, routeWaitsForRoom, ({ statement }) => broken.push(statement));
 *  farewell.send({ type: 'directed.available' });
 *  // Nobody has told the route of what the room owes.
 *  route.send({ type: 'drain.begun' });
 *  broken.length; // 1 */
export const routeWaitsForRoom: ActorTheorem<{
  readonly farewell: ActorRefFrom<typeof farewellMachine>;
  readonly route: ActorRefFrom<typeof routeMachine>;
}> = {
  statement: 'A route that drains closes only after the room has said goodbye, or when the time is over.',
  holds: ({ actor, event, after }, { farewell }) =>
    actor !== 'route' || after.value !== 'closed' || hasties.has(event.type) || farewell.getSnapshot().value === 'none',
};
