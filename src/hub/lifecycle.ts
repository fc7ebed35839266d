/** The machines of one connection outside XMPP (session, presence, route, acknowledged), joined as in `stepResource`,
 *  and the queue of messages that they govern. Spec: DESIGN D1, D4, D5, D6; XEP-0198 §4, §5.
 *  Not here: sockets, users, stores. @module */
import { createActor } from 'xstate';
import type { AnyActorRef, AnyStateMachine, EventObject, InspectionEvent, Observer, StateValue } from 'xstate';
import { fixedTimers, fixedTimersIn, timers } from '../../machines/resource/timers.ts';
import type { LifecycleTimer } from '../../machines/resource/timers.ts';
import { isWithin, stepAcknowledged } from '../../machines/resource/acknowledged.ts';
import { stoppedClock } from '../../machines/resource/clock.ts';
import { stepPresence } from '../../machines/presence.ts';
import type { PresenceEvent } from '../../machines/presence.ts';
import type { ResourceEffect } from '../../machines/resource/api.ts';
import { dispatch } from '../../machines/resource/composition.ts';
import type { Host, initialStates } from '../../machines/resource/composition.ts';
import { stepRoute } from '../../machines/route.ts';
import type { RouteEvent } from '../../machines/route.ts';
import { stepSession } from '../../machines/session.ts';
import type { SessionEvent } from '../../machines/session.ts';
import type { Stepper } from '../../machines/engine/step.ts';
import type { HubClock } from './platform.ts';

interface Events {
  readonly session: SessionEvent;
  readonly presence: PresenceEvent;
  readonly route: RouteEvent;
}
type Name = keyof Events;

interface State {
  readonly value: StateValue;
  readonly context: unknown;
  readonly status: string;
}

const steppers = { presence: stepPresence, route: stepRoute, session: stepSession } as unknown as Readonly<
  Record<Name, Stepper<AnyStateMachine>>
>;
const names = Object.keys(steppers) as Name[];

/** Counts don't wrap around, and nobody is asked for one: clients send theirs unasked. */
const counting = stepAcknowledged(stepAcknowledged.initial, {
  type: 'counting.begun',
  modulus: Number.MAX_SAFE_INTEGER,
  window: Number.MAX_SAFE_INTEGER,
}).state;

/** What many connections can share. */
export interface LifecycleSettings {
  readonly clock: Omit<HubClock, 'now'> & Partial<Pick<HubClock, 'now'>>;
  /** Milliseconds, by the names that the machines give their delays. */
  readonly delays: { readonly resumptionTimeout: number; readonly drainTimeout: number };
  readonly inspect: Observer<InspectionEvent> | ((event: InspectionEvent) => void) | undefined;
}

/** Whoever has the connection. */
export interface LifecycleOwner {
  /** Performs an effect in the middle of its step, so a leaver can still be written to. Must not throw. */
  perform(effect: ResourceEffect['type']): void;
  /** Runs the step of a timer that has expired. */
  expire(step: () => void): void;
}

/** A lifecycle as JSON. */
export interface SavedLifecycle<Message> {
  readonly states: Readonly<Record<Name | 'counts', Pick<State, 'value' | 'context'>>>;
  readonly queue: readonly Message[];
  readonly timer: { readonly machine: Name; readonly event: string; readonly remainingMs: number } | null;
}

const NONE: readonly never[] = [];

export class Lifecycle<Message> {
  readonly #settings: LifecycleSettings;
  readonly #owner: LifecycleOwner;
  readonly #states: Record<Name, State>;
  #counts = counting;
  /** Messages that are not known to have arrived, oldest first. */
  #queue: Message[] = [];
  /** How many messages of the queue were written to the current socket. */
  #written = 0;
  /** A session waits for resumption or its route drains, never both: one timer is enough. */
  #timer: { readonly machine: Name; readonly event: string; readonly at: number; readonly handle: unknown } | undefined;
  /** The handles of the timers with a fixed length, by name. They begin anew after a restart. */
  #fixedTimers: Map<string, unknown> | undefined;
  readonly #mirror: Mirror | undefined;

  /** @param id names the actors that `inspect` is told of */
  constructor(id: string, settings: LifecycleSettings, owner: LifecycleOwner, saved?: SavedLifecycle<Message>) {
    this.#settings = settings;
    this.#owner = owner;
    const stateOf = (name: Name): State =>
      (saved === undefined ? steppers[name].initial : steppers[name].machine.resolveState(saved.states[name])) as State;
    this.#states = { session: stateOf('session'), presence: stateOf('presence'), route: stateOf('route') };
    this.#mirror = settings.inspect && mirror(id, settings, this.#states);
    for (const timer of fixedTimersIn(this.#states)) this.#startFixedTimer(timer);
    if (saved === undefined) {
      if (settings.delays.resumptionTimeout > 0) this.advance('session', { type: 'resumption.enabled' });
      return;
    }
    this.#counts = stepAcknowledged.machine.resolveState(saved.states.counts as never);
    this.#queue = [...saved.queue];
    if (saved.timer !== null) this.#startTimer(saved.timer.machine, saved.timer.event, saved.timer.remainingMs);
  }

  stateOf<Machine extends Name>(machine: Machine): (typeof initialStates)[Machine] {
    return this.#states[machine] as (typeof initialStates)[Machine];
  }

  /** Steps one machine, and carries its effects along the wires or to the owner. */
  advance<Machine extends Name>(machine: Machine, event: Events[Machine]): void {
    this.#step(machine, event);
  }

  /** The client is back on another socket; the old one may not be known to be dead yet. */
  resume(): void {
    this.advance('session', { type: 'session.claimed' });
    this.advance('session', { type: 'session.resumed' });
  }

  /** Ends the session in order. A client that is away has no stream that could end, so its session is abandoned. */
  end(): void {
    this.advance('session', { type: 'stream.ended' });
    this.advance('session', { type: 'session.abandoned' });
  }

  get queue(): readonly Message[] {
    return this.#queue;
  }

  /** How many messages of the queue have yet to be written to the current socket. */
  get unwritten(): number {
    return this.#queue.length - this.#written;
  }

  enqueue(message: Message): void {
    this.#queue.push(message);
  }

  /** Empties the queue, and returns what it held. */
  release(): Message[] {
    this.#written = 0;
    return this.#queue.splice(0);
  }

  /** Writes the next unwritten message, if the route is open. If `write` throws, the message stays unwritten.
   *  @returns whether there was a message to write */
  writeNext(write: (message: Message) => void): boolean {
    if (this.unwritten === 0 || !this.stateOf('route').hasTag('open')) return false;
    write(this.#queue[this.#written] as Message);
    // A message that is written again after a resumption was counted the first time.
    const { sent, acked } = this.#counts.context;
    if (this.#written === sent - acked) this.#counts = stepAcknowledged(this.#counts, { type: 'stanza.written' }).state;
    this.#written += 1;
    return true;
  }

  /** Takes the client's count of the messages that it has handled.
   *  @returns the messages that have now arrived; undefined, and nothing changes, if the count can't be right */
  acknowledge(count: number): readonly Message[] | undefined {
    if (!Number.isSafeInteger(count) || count < 0 || !isWithin(this.#counts.context, count)) return undefined;
    const arrived = count - this.#counts.context.acked;
    if (arrived === 0) return NONE;
    this.#counts = stepAcknowledged(this.#counts, { type: 'ack.received', h: count }).state;
    this.#written = Math.max(0, this.#written - arrived);
    return this.#queue.splice(0, arrived);
  }

  save(): SavedLifecycle<Message> {
    const plain = ({ value, context }: Pick<State, 'value' | 'context'>): Pick<State, 'value' | 'context'> => ({
      value,
      context,
    });
    const { session, presence, route } = this.#states;
    const timer = this.#timer;
    return {
      states: { session: plain(session), presence: plain(presence), route: plain(route), counts: plain(this.#counts) },
      queue: [...this.#queue],
      timer: timer ? { machine: timer.machine, event: timer.event, remainingMs: timer.at - this.#now() } : null,
    };
  }

  get hasTimer(): boolean {
    return this.#timer !== undefined;
  }

  cancelTimer(): void {
    if (this.#timer !== undefined) this.#settings.clock.clearTimeout(this.#timer.handle);
    this.#timer = undefined;
  }

  #now(): number {
    return this.#settings.clock.now?.() ?? 0;
  }

  #startTimer(machine: Name, event: string, delayMs: number): void {
    if (delayMs === Infinity) return;
    const expire = (): void => this.#owner.expire(() => this.#step(machine, { type: event }));
    const handle = this.#settings.clock.setTimeout(expire, Math.max(0, delayMs));
    this.#timer = { machine, event, at: this.#now() + delayMs, handle };
  }

  #startFixedTimer({ to, timer, event, delayMs }: LifecycleTimer): void {
    const expire = (): void => this.#owner.expire(() => this.#step(to, event));
    (this.#fixedTimers ??= new Map()).set(timer, this.#settings.clock.setTimeout(expire, delayMs));
  }

  #step(machine: Name, event: EventObject): void {
    if (this.#states[machine].status !== 'active') return;
    const { state, effects } = steppers[machine](this.#states[machine] as never, event);
    this.#states[machine] = state as State;
    const host: Host = {
      send: (wire) => {
        if (wire.to in steppers) this.#step(wire.to as Name, wire.event);
      },
      perform: (effect) => this.#perform(effect),
    };
    const performAll = (): void => dispatch(host, { to: machine, event }, effects);
    if (this.#mirror === undefined) performAll();
    else this.#mirror(machine, event, performAll);
  }

  #perform(effect: ResourceEffect): void {
    const fixed = 'timer' in effect ? fixedTimers.get(effect.timer) : undefined;
    if (fixed !== undefined) {
      if (effect.type === 'startTimer') this.#startFixedTimer(fixed);
      else this.#settings.clock.clearTimeout(this.#fixedTimers?.get(fixed.timer));
    } else if (effect.type === 'startTimer') {
      const { to, event } = timers[effect.timer];
      this.#startTimer(to, event.type, this.#settings.delays[effect.timer]);
    } else if (effect.type === 'cancelTimer') this.cancelTimer();
    else if (effect.type === 'deliverQueue') this.#written = 0;
    else this.#owner.perform(effect.type);
  }
}

/** Sends an event to the actor of a machine, and performs the step's effects while that actor takes the step. */
type Mirror = (machine: Name, event: EventObject, performAll: () => void) => void;

/** XState actors that follow the machines, for `inspect`. They take tens of KiB, so nobody else gets them. */
function mirror(id: string, { inspect, delays }: LifecycleSettings, states: Readonly<Record<Name, State>>): Mirror {
  let pending: (() => void) | undefined;
  const performPending = (): void => {
    const performAll = pending;
    pending = undefined;
    performAll?.();
  };
  const actorOf = (name: Name): AnyActorRef => {
    const { machine, initial } = steppers[name];
    const effects = Object.keys(machine.implementations.actions).filter((action) => !action.startsWith('note'));
    const actions = Object.fromEntries(effects.map((effect) => [effect, performPending]));
    return createActor(machine.provide({ actions, delays }), {
      id: `${id}/${name}`,
      // The lifecycle has the timers, and sends their events to the actors.
      clock: stoppedClock,
      ...(inspect && { inspect }),
      ...(states[name] !== initial && { snapshot: machine.getPersistedSnapshot(states[name] as never) }),
    }).start();
  };
  const actors = new Map(names.map((name) => [name, actorOf(name)]));
  return (machine, event, performAll) => {
    pending = performAll;
    actors.get(machine)?.send(event);
    performPending();
  };
}
