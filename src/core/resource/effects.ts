/** Carries out the effects of one transition of a resource's machines, as `dispatch` hands them over.
 *  Not here: which effects follow from which (machines/resource/composition.ts), the states (host.ts). @module */
import { Element } from 'ltx';
import type { LifecycleTimer } from '../../../machines/resource/timers.ts';
import { fixedTimers, timers } from '../../../machines/resource/timers.ts';
import { pathOf } from '../../../machines/engine/states.ts';
import type { DirectedPresenceEvent } from '../../../machines/directed-presence.ts';
import type { PresenceEvent } from '../../../machines/presence.ts';
import type { Cause, Host, OuterEffect, RoomWire } from '../../../machines/resource/composition.ts';
import type { RouteEvent } from '../../../machines/route.ts';
import type { SessionEvent } from '../../../machines/session.ts';
import type { TimerEvent } from '../../../machines/step.ts';
import type { VisitEvent } from '../../../machines/visit.ts';
import type { BareJid, FullJid } from '../../../machines/vocabulary.ts';
import type { Wire, Wiring } from '../../../machines/wires.ts';
import { parseJid } from '../stanzas/jid.ts';
import { goodbye, unavailableFrom } from '../stanzas/unavailable.ts';
import type { Resource } from '../state/resources.ts';
import type { Task } from '../store/task.ts';
import type { Environment, ResourcePorts, Speaking } from './ports.ts';
import type { Visit, Visits } from './visits.ts';

/** Where the wires lead: whoever keeps the states. */
export interface Machines {
  readonly environment: Environment;
  readonly ports: ResourcePorts;
  readonly wiring: Wiring | undefined;
  readonly visits: Visits;
  session(resource: Resource, event: SessionEvent | TimerEvent): void;
  presence(resource: Resource, event: PresenceEvent): void;
  route(resource: Resource, event: RouteEvent | TimerEvent): void;
  directed(resource: Resource, address: string, event: DirectedPresenceEvent, stanza: Element): Task | undefined;
  visit(resource: Resource, room: BareJid, event: VisitEvent): void;
  roomTold(resource: Resource, address: string, stanza: Element): BareJid | undefined;
  openRoute(resource: Resource): void;
  awaitReturn(resource: Resource): void;
  startTimers(resource: Resource, due: LifecycleTimer[]): void;
  awaitLateAnswers(full: FullJid): void;
}

/** What the effects of a transition need beside their resource. */
export interface Circumstances {
  /** The presence that the resource sends; otherwise it is unavailable presence of the server's making. */
  readonly stanza?: Element | undefined;
  /** For a presence event: others saw the resource before it. */
  readonly wasShown?: boolean;
  /** For a session event: the state that it has led to. */
  readonly session?: string;
  /** For a visit's event: the visit, and whether it was unrequested before. */
  readonly visit?: Visit;
  readonly wasUnrequested?: boolean;
  /** For a room's answer: passes it to the client. */
  readonly deliver?: (() => void) | undefined;
}

export const returnTimerOf = ({ generation }: Resource): string => `session ${generation}`;
export const fixedTimerOf = ({ generation }: Resource, timer: string): string => `${timer} ${generation}`;
const drainTimerOf = ({ generation }: Resource): string => `route ${generation}`;

const heardAsSubscriber = { type: 'resource.unavailable', broadcast: true } as const;

export class Effects implements Host<string> {
  /** What sending directed presence has left to do. */
  task: Task | undefined;
  readonly #machines: Machines;
  readonly #resource: Resource;
  readonly #given: Circumstances;
  #stanza: Element | undefined;
  #isOutdated = false;
  /** Those who were told directly, and hear the broadcast too. */
  #hearers: ReadonlySet<string> | undefined;

  constructor(machines: Machines, resource: Resource, given: Circumstances = {}) {
    this.#machines = machines;
    this.#resource = resource;
    this.#given = given;
    this.#stanza = given.stanza;
  }

  get wiring(): Wiring | undefined {
    return this.#machines.wiring;
  }

  /** A write can end the session, by overflowing its queue. */
  get isSuperseded(): boolean {
    const { session } = this.#given;
    return this.#isOutdated || (session !== undefined && session !== pathOf(this.#resource.session.value));
  }

  get #said(): Element {
    return (this.#stanza ??= unavailableFrom(this.#resource));
  }

  /** The presence for an effect. After a delay or `always`, the client may have sent none, or the opposite. */
  #available(): Element {
    if (this.#stanza !== undefined && this.#stanza.attrs.type === undefined) return this.#stanza;
    return (this.#stanza = this.#resource.lastPresence ?? new Element('presence', { from: this.#resource.jid }));
  }

  #unavailable(): Element {
    return this.#said.attrs.type === undefined ? unavailableFrom(this.#resource) : this.#said;
  }

  send(wire: Wire | RoomWire<string>): void {
    const [machines, resource] = [this.#machines, this.#resource];
    switch (wire.to) {
      case 'stream':
        return machines.ports.session.stepStream(resource.stream, wire.event);
      case 'session':
        return machines.session(resource, wire.event);
      case 'presence':
        return machines.presence(resource, wire.event);
      case 'route':
        return machines.route(resource, wire.event);
      case 'visit':
        return machines.visit(resource, wire.room as BareJid, wire.event);
      case 'directed': {
        const event = this.#hearers?.has(wire.room) === true ? heardAsSubscriber : wire.event;
        const task = machines.directed(resource, wire.room, event, this.#said);
        if (task !== undefined) machines.environment.run(task);
      }
    }
  }

  perform(effect: OuterEffect<string>, { to, event }: Cause<string>): void {
    const resource = this.#resource;
    const { effects, presence } = this.#machines.ports;
    switch (effect.type) {
      case 'echoAvailable':
      case 'broadcastAvailable':
        presence[effect.type === 'echoAvailable' ? 'echo' : 'broadcast'](resource, this.#available());
        this.#isOutdated = !resource.isShown;
        return;
      case 'echoUnavailable':
        return presence.echo(resource, this.#unavailable());
      case 'broadcastUnavailable':
        return presence.broadcast(resource, this.#unavailable());
      case 'endDirected':
        // The directed presence that follows is this stanza.
        this.#stanza = this.#unavailable();
        return this.#findHearers();
      case 'routePresence':
      case 'sendUnavailable': {
        const address = parseJid(effect.room);
        this.task = address && presence.sendDirected(resource, address, this.#said, event.type as never);
        return;
      }
      case 'deliverAnswer':
        return this.#given.deliver?.();
      case 'speakForRoom':
        return this.#speakFor(effect.room as BareJid, event.type);
      case 'startTimer': {
        const fixed = fixedTimers.get(effect.timer);
        if (fixed !== undefined) return this.#machines.startTimers(resource, [fixed]);
        return effect.timer === 'drainTimeout' ? this.#awaitAnswers() : this.#machines.awaitReturn(resource);
      }
      case 'cancelTimer': {
        const nameOf = fixedTimers.has(effect.timer) ? fixedTimerOf : to === 'route' ? drainTimerOf : returnTimerOf;
        return this.#machines.environment.cancelTimer(nameOf(resource, effect.timer));
      }
      case 'redistributeQueue':
        return effects[to === 'route' ? 'redistributeQueue' : 'releaseQueue'](resource);
      case 'closeRoute':
        // Only a wrong wiring closes the route of a session that goes on. That session keeps what it has.
        if (!resource.hasEnded) return;
        effects.closeRoute(resource);
        return this.#machines.awaitLateAnswers(resource.jid);
      default:
        return effects[effect.type](resource);
    }
  }

  performInner(effect: string, { room, event }: Cause<string>): void {
    const resource = this.#resource;
    const { effects, rooms } = this.#machines.ports;
    switch (effect) {
      case 'endPresence':
      case 'drainRoute':
      case 'takeStream':
      case 'awaitAck':
        return effects[effect](resource);
      case 'sendPing':
      case 'sendLookup':
        return rooms.check(resource, room as BareJid, effect === 'sendPing' ? 'ping' : 'lookup');
      case 'settleAnswer':
        if (event.type === 'session.replacing') return;
        return rooms.parted(resource, room as BareJid, !('isInDoubt' in event));
    }
  }

  openRoute(): void {
    this.#machines.openRoute(this.#resource);
  }

  rooms(): Iterable<string> {
    return this.#machines.ports.presence.addresses(this.#resource);
  }

  visits(): Iterable<string> {
    return [...this.#machines.visits.of(this.#resource.jid).keys()];
  }

  roomAt(address: string): string | undefined {
    return this.#machines.roomTold(this.#resource, address, this.#said);
  }

  addressesIn(room: string): Iterable<string> {
    return [...(this.#resource.directed?.keys() ?? [])].filter((address) => address.startsWith(`${room}/`));
  }

  /** Who hears the broadcast is settled before anybody is told, since a bare JID that was withdrawn from does not. */
  #findHearers(): void {
    const resource = this.#resource;
    if (resource.directed === undefined || this.#given.wasShown !== true) return;
    const { presence } = this.#machines.ports;
    this.#hearers = new Set([...resource.directed.keys()].filter((each) => presence.hearsBroadcast(resource, each)));
  }

  #speakFor(room: BareJid, event: string): void {
    const resource = this.#resource;
    const { visit, wasUnrequested } = this.#given;
    const manners: Partial<Record<string, Speaking>> = { 'wait.ended': 'last', 'session.replacing': 'now' };
    const manner = wasUnrequested === true ? 'unrequested' : (manners[event] ?? 'queued');
    this.#machines.ports.rooms.speak(resource, goodbye(room, visit?.nick ?? '', resource.jid), manner);
  }

  #awaitAnswers(): void {
    const [machines, resource] = [this.#machines, this.#resource];
    const expire = (): void => machines.route(resource, timers.drainTimeout.event);
    machines.environment.startTimer(drainTimerOf(resource), 'drainTimeout', expire);
  }
}
