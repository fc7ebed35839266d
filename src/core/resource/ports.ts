/** All that the host of the resources may ask of the rest of the core. Not here: who answers (sessions/ports.ts).
 *  @module */
import type { Element } from 'ltx';
import type { AnyStateMachine, EventFrom, SnapshotFrom } from 'xstate';
import type { DirectedPresenceEvent } from '../../../machines/directed-presence.ts';
import type { Ordered } from '../../../machines/interpreter.ts';
import type { PresenceEvent } from '../../../machines/presence.ts';
import type { Step, Stepper, TimerEvent } from '../../../machines/step.ts';
import type { StreamEvent } from '../../../machines/stream.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { Resource, Stream } from '../state/resources.ts';
import type { Task } from '../store/task.ts';

/** Time, limits and observers. */
export interface Environment {
  /** In milliseconds since the epoch. */
  readonly at: number;
  readonly config: { readonly directedLimit: number; readonly delays: { readonly drainTimeout: number } };
  transit<M extends AnyStateMachine>(
    machine: string,
    of: string,
    step: Stepper<M>,
    state: SnapshotFrom<M>,
    event: EventFrom<M> | TimerEvent,
  ): Step<M>;
  startTimer(timer: string, delay: string, fired: () => void, delayMs?: number): void;
  cancelTimer(timer: string): void;
  run(task: Task): void;
}

/** The effects that need nothing but their resource. The machines say what each means. */
export type PlainEffect =
  | 'sendProbes'
  | 'deliverRequests'
  | 'deliverOffline'
  | 'flushPresence'
  | 'endPresence'
  | 'drainRoute'
  | 'takeStream'
  | 'awaitAck'
  | 'releaseQueue'
  | 'deliverQueue'
  | 'redistributeQueue'
  | 'closeRoute';

/** A session's stream and queues. */
export interface SessionPorts {
  stepStream(stream: Stream, event: StreamEvent): void;
  /** Whether the server serves, and is not about to stop or to move the session. */
  isServing(): boolean;
  /** How long a session waits for its client, in milliseconds. */
  resumptionTime(resource: Resource): number;
  /** The route has entered another state; its effects follow. */
  routeChanged(resource: Resource, before: Resource['route']): void;
  /** All effects of a session that ends in order have been carried out. */
  drainBegun(resource: Resource): void;
  /** The resource is gone, and its stream has heard of that. */
  removed(resource: Resource): void;
}

/** What the others knew of a resource's presence before a step. */
export type PresenceBefore = Pick<Resource, 'isShown' | 'isAvailable' | 'hasOptedOut' | 'priority'>;

/** Those who see a resource. */
export interface PresencePorts {
  /** The resource hears the presence of others no more. */
  stopHearing(resource: Resource): void;
  /** Sends the client its own presence, which is what others see of it from now on. */
  echo(resource: Resource, stanza: Element): void;
  broadcast(resource: Resource, stanza: Element): void;
  hearsBroadcast(resource: Resource, address: string): boolean;
  /** All effects of a presence event have been carried out.
   *  @param stanza what the client has sent, if anything */
  changed(
    resource: Resource,
    before: PresenceBefore,
    event: PresenceEvent | TimerEvent,
    stanza: Element | undefined,
  ): void;
  /** The addresses that have been sent directed presence, and have not been forgotten. */
  addresses(resource: Resource): readonly string[];
  /** Steps the directed presence of one address, and returns its effects. */
  stepDirected(resource: Resource, address: string, event: DirectedPresenceEvent): readonly Ordered[];
  /** @returns a task where that takes another home */
  sendDirected(resource: Resource, to: Jid, stanza: Element, event: DirectedPresenceEvent['type']): Task | undefined;
}

/** The rooms that a resource visits. */
export interface RoomPorts {
  resourceAt(to: Jid): Resource | undefined;
  /** Whether the resource has told the room that it is there, under any nick. */
  isTold(resource: Resource, occupant: Jid): boolean;
  /** The resource has told a room of itself, or was shown in.
   *  @param formerNick given if the room has confirmed the nick of the present visit */
  visited(resource: Resource, occupant: Jid, formerNick?: string): void;
  /** The resource is not in the room under this nick. */
  refused(resource: Resource, occupant: Jid): void;
  /** @param isKnown the room knows that the visit has ended */
  parted(resource: Resource, room: BareJid, isKnown: boolean): void;
  /** Asks a room of another domain whether the resource is still in. */
  check(resource: Resource, room: BareJid, question: 'ping' | 'lookup'): void;
  /** Sends the client a goodbye in a room's name. */
  speak(resource: Resource, goodbye: Element, manner: Speaking): void;
}

/** `queued`: behind what waits for the client. `now`: ahead of held messages. `last`: straight to the stream, since the
 *  route has closed. `unrequested`: likewise, unless the user has blocked the room. */
export type Speaking = 'queued' | 'now' | 'last' | 'unrequested';

export interface ResourcePorts {
  readonly effects: Readonly<Record<PlainEffect, (resource: Resource) => void>>;
  readonly session: SessionPorts;
  readonly presence: PresencePorts;
  readonly rooms: RoomPorts;
}
