/** A user's machine that is played without its code: the visitor answers for each guard, fires the timers and ends the
 *  invoked actors, and actions only say that it was their turn. XState's interpreter takes the steps. @module */
import type { AnyStateMachine, AnyStateNode, EventObject } from 'xstate';
import { begin, macrostep, nodesOf, surroundings } from '../../../machines/engine/interpreter.ts';
import type { Snapshot } from '../../../machines/engine/interpreter.ts';
import { definedIn, eventLabel, pathOf, transitionId } from '../../machine-formats/model.ts';
import { statesOf } from '../data/sheets.ts';
import type { Definition } from '../own/definition.ts';
import { machineOf, questionsOf } from '../own/machine.ts';
import type { Ordered, OwnStep, Playable } from './play.ts';
import { recheck } from './running.ts';

/** A playable machine of the user, with the answers of its guards. */
export interface OwnPlayable extends Playable {
  /** The guards' answers by name; all are false at first. */
  readonly answers: Map<string, boolean>;
}

/** Makes a user's machine playable. */
export function playableOf({ name, ...definition }: Definition & { readonly name: string }): OwnPlayable {
  const answers = new Map<string, boolean>();
  const machine = machineOf(definition, (guard) => answers.get(guard) ?? false);
  for (const guard of questionsOf(machine, definition)) answers.set(guard, false);
  const labels = labelsOf(machine);
  const step = Object.defineProperties((state: Snapshot, event: EventObject) => stepOf(machine, state, event), {
    machine: { value: machine },
    // Computed at each use: `always` transitions of the first state depend on the answers.
    initial: { get: () => startOf(machine).state },
    initialEffects: { get: () => startOf(machine).effects },
  }) as Playable['step'];
  const alphabet = [...labels.keys()].map((type) => ({ type }));
  return { name, step, alphabet, answers, labels, states: statesOf(machine) };
}

/** What XState says of `always` transitions or raised events that go round for ever. */
const isLoop = (error: unknown): boolean => String(error).includes('Infinite loop');
const loop = 'With these answers of the guards, its transitions go round for ever.';

function startOf(machine: AnyStateMachine): Pick<OwnStep, 'state' | 'effects'> {
  try {
    const { state, effects } = begin(machine);
    return { state, effects: effects.map(renamed) as OwnStep['effects'] };
  } catch (error) {
    if (!isLoop(error)) throw error;
    return {
      state: { ...machine.resolveState({ value: {}, context: {} }), status: 'error', error: loop },
      effects: [],
    };
  }
}

function stepOf(machine: AnyStateMachine, before: Snapshot, event: EventObject): OwnStep {
  const transitions: string[] = [];
  const watching = surroundings.system.inspect((told) => {
    if (told.type === '@xstate.microstep') transitions.push(...told._transitions.map(transitionId));
  });
  try {
    const { state, effects } = macrostep(machine, before, event);
    const failure = state.status === 'error' ? 'No transition handles this error.' : undefined;
    const ignored = transitions.length === 0 && failure === undefined;
    const ordered = effects.map(renamed) as OwnStep['effects'];
    return { state, effects: ordered, ignored, transitions, ...(failure !== undefined && { failure }) };
  } catch (error) {
    if (!isLoop(error)) throw error;
    return { state: { ...before, status: 'error' }, effects: [], ignored: false, failure: loop };
  } finally {
    watching.unsubscribe();
  }
}

/** XState's effects for invoked actors carry the actor itself, of which only the id means something here. */
function renamed(effect: Ordered): Ordered {
  const type = { 'xstate.spawnChild': 'startActor', 'xstate.stopChild': 'stopActor' }[effect.type];
  return typeof type === 'string'
    ? { type, params: { id: (effect.params as { id?: string } | undefined)?.id } }
    : effect;
}

/** The events that the visitor can send, with their labels. Where two labels are the same, they name their states. */
function labelsOf(machine: AnyStateMachine): ReadonlyMap<string, string> {
  const events = new Map(nodesOf(machine.root).flatMap((node) => eventsOf(node).map((type) => [type, node] as const)));
  const labelled = [...events].map(([type, node]) => ({
    type,
    node,
    label: type === recheck ? 'always' : eventLabel(node, type),
  }));
  const same = Map.groupBy(labelled, ({ label }) => label);
  return new Map(
    labelled.map(({ type, node, label }) => [
      type,
      same.get(label)?.length === 1 ? label : `${label} in ${pathOf(node)}`,
    ]),
  );
}

function eventsOf(node: AnyStateNode): readonly string[] {
  // A wildcard is offered as one event that no other transition has. XState raises the completion of a state itself.
  const defined = definedIn(node)
    .map(({ eventType }) => (eventType === '' ? recheck : eventType.replace(/\*$/, '(other)')))
    .filter((type) => !type.startsWith('xstate.done.state.'));
  return [...defined, ...node.invoke.flatMap(({ id }) => [`xstate.done.actor.${id}`, `xstate.error.actor.${id}`])];
}
