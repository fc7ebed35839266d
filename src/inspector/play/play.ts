/** A machine that somebody advances by hand: what each event does, and the way back. Runs in the browser.
 *  Not here: how it is shown (page/views/play/play-machines.js), a whole server (server.ts). @module */
import type { AnyStateMachine, EventObject } from 'xstate';
import { catalogue } from '../../../machines/catalogue.ts';
import type { Step, Stepper } from '../../../machines/engine/step.ts';
import { sheets, statePath } from '../data/sheets.ts';
import { allTakenOf } from '../page/shared/taken.js';
import { guardsOf } from './refusals.ts';
import { senderOf, timersAfter } from './running.ts';
import type { StateSheet, TransitionSheet } from '../data/sheets.ts';

/** An event with its parameters. */
export type Sent = EventObject & Readonly<Record<string, unknown>>;

/** A machine that can be played. */
export interface Playable {
  readonly name: string;
  readonly step: Stepper<AnyStateMachine>;
  readonly alphabet: readonly Sent[];
  /** The states of a machine that is not in the catalogue. */
  readonly states?: readonly StateSheet[];
  /** How people read its events, by their types, where that differs. */
  readonly labels?: ReadonlyMap<string, string>;
}

/** An effect that was ordered. */
export interface Ordered {
  readonly type: string;
  readonly params?: unknown;
}

/** One machine's transition on one event. */
export interface Taken {
  readonly machine: string;
  /** Whose machine it is, where there are several of its kind. */
  readonly of?: string;
  readonly event: Sent;
  readonly from: string;
  readonly to: string;
  readonly effects: readonly Ordered[];
  readonly ignored: boolean;
  readonly context: unknown;
  /** The context, as the machine's definition has it; undefined where nothing is known of it. */
  readonly transition: TransitionSheet | undefined;
  /** The ids of the transitions; a user's machine may take several in one step. */
  readonly transitions?: readonly string[];
  /** The guards that refused an event that was ignored. */
  readonly refusedBy?: readonly string[];
  /** The event as people read it. */
  readonly label?: string;
  /** Why the machine has failed in this step. */
  readonly failure?: string;
}

type Snapshot = Stepper<AnyStateMachine>['initial'];

/** A step, with what only that of a user's machine tells. */
export type OwnStep = Step<AnyStateMachine> & Pick<Taken, 'transitions' | 'failure'>;

/** The states of all machines, and the transitions that led there. */
export interface Moment {
  readonly states: ReadonlyMap<string, Snapshot>;
  /** Timers and invoked actors that run, by machine and event or id: `route xstate.after.drainTimeout.route.draining`,
   *  `door actor bell`. */
  readonly timers: ReadonlySet<string>;
  /** What the last event has done, in order; empty at the beginning. */
  readonly taken: readonly Taken[];
}

/** The machines of the catalogue. */
export const playables: readonly Playable[] = catalogue.map(({ name, step, alphabet }) => ({
  name,
  step,
  alphabet: alphabet as readonly Sent[],
}));

export class Play {
  readonly machines: ReadonlyMap<string, Playable>;
  /** The moments so far; the first is the beginning. */
  #moments: Moment[];
  /** The moments that were undone. */
  #undone: Moment[] = [];

  constructor(machines: readonly Playable[]) {
    this.machines = new Map(machines.map((machine) => [machine.name, machine]));
    this.#moments = [beginningOf(machines)];
  }

  get now(): Moment {
    return this.#moments.at(-1) as Moment;
  }

  /** The transitions of each of the visitor's events. */
  get way(): readonly Moment[] {
    return this.#moments.slice(1);
  }

  get canGoOn(): boolean {
    return this.#undone.length > 0;
  }

  /** A machine's state, with its description. */
  stateOf(machine: string): Pick<StateSheet, 'path' | 'description' | 'spec'> {
    const [playable, { value }] = this.#at(machine);
    const path = statePath(value);
    return (
      (playable.states ?? sheets.get(machine)?.states)?.find((state) => state.path === path) ?? {
        path,
        description: '',
        spec: [],
      }
    );
  }

  /** Whether an event means nothing in the state that its machine is in. */
  isIgnored(machine: string, event: Sent): boolean {
    return this.#take(machine, event).taken.ignored;
  }

  /** The guards that refuse an event in the state that its machine is in; none if it is taken, or means nothing. */
  refusedBy(machine: string, event: Sent): readonly string[] {
    return this.#take(machine, event).taken.refusedBy ?? [];
  }

  /** The ids of the transitions that an event would take. */
  wouldTake(machine: string, event: Sent): readonly string[] {
    return this.#take(machine, event).taken.transitions ?? [];
  }

  /** Sends an event.
   *  @throws Error when there is no such machine */
  send(machine: string, event: Sent): Moment {
    const { state, taken } = this.#take(machine, event);
    const running = new Set(this.now.timers);
    if (!event.type.startsWith('xstate.snapshot.')) running.delete(senderOf(machine, event) ?? '');
    const timers = timersAfter(running, machine, taken.effects);
    this.#undone = [];
    this.#moments.push({ states: new Map(this.now.states).set(machine, state), timers, taken: [taken] });
    return this.now;
  }

  back(): void {
    const last = this.#moments.length > 1 ? this.#moments.pop() : undefined;
    if (last !== undefined) this.#undone.push(last);
  }

  /** Redoes a step that was undone. */
  again(): void {
    const next = this.#undone.pop();
    if (next !== undefined) this.#moments.push(next);
  }

  restart(): void {
    // Where a user's machine begins depends on what its guards answer now.
    this.#moments = [beginningOf([...this.machines.values()])];
    this.#undone = [];
  }

  #at(machine: string): readonly [Playable, Snapshot] {
    const [playable, state] = [this.machines.get(machine), this.now.states.get(machine)];
    if (playable === undefined || state === undefined) throw new Error(`There is no machine ${machine} here.`);
    return [playable, state];
  }

  #take(machine: string, event: Sent): { readonly state: Snapshot; readonly taken: Taken } {
    const [{ step, states, labels }, before] = this.#at(machine);
    const sender = senderOf(machine, event);
    const canArrive = before.status === 'active' && (sender === undefined || this.now.timers.has(sender));
    const result: OwnStep = canArrive ? step(before, event as never) : { state: before, effects: [], ignored: true };
    const { state, effects, ignored, failure } = result;
    const label = labels?.get(event.type);
    const [from, to] = [statePath(before.value), statePath(state.value)];
    const ordered = effects as readonly Ordered[];
    const sheet = ignored || states !== undefined ? undefined : sheets.get(machine);
    const all = allTakenOf(sheet, { event: event.type, from, to, effects: ordered.map(({ type }) => type) });
    return {
      state,
      taken: {
        machine,
        event,
        from,
        to,
        effects: ordered,
        ignored,
        context: state.context as unknown,
        transition: all[0],
        transitions: result.transitions ?? all.map(({ id }) => id),
        ...(ignored && canArrive && { refusedBy: guardsOf(before, event) }),
        ...(label !== undefined && { label }),
        ...(failure !== undefined && { failure }),
      },
    };
  }
}

function beginningOf(machines: readonly Playable[]): Moment {
  const timers = machines.flatMap(({ name, step }) => [...timersAfter(new Set(), name, step.initialEffects)]);
  return {
    states: new Map(machines.map(({ name, step }) => [name, step.initial])),
    timers: new Set(timers),
    taken: [],
  };
}
