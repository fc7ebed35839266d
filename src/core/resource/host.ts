/** The core as a host of the composition: the one place that steps session, presence, route and visit. Each method
 *  steps one machine, keeps its state, and passes its effects to `dispatch`. Spec: DESIGN D1, D5, D18.
 *  Not here: the effects (effects.ts), what they use of the core (ports.ts). @module */
import type { Element } from 'ltx';
import type { EventObject } from 'xstate';
import { fixedTimersIn, timers } from '../../../machines/resource/timers.ts';
import { pathOf } from '../../../machines/engine/states.ts';
import type { DirectedPresenceEvent } from '../../../machines/directed-presence.ts';
import type { Ordered } from '../../../machines/interpreter.ts';
import { stepPresence } from '../../../machines/presence.ts';
import type { PresenceEvent } from '../../../machines/presence.ts';
import { dispatch, roomEvents, welcomeOf } from '../../../machines/resource/composition.ts';
import { stepRoute } from '../../../machines/route.ts';
import type { RouteEvent } from '../../../machines/route.ts';
import { stepSession } from '../../../machines/session.ts';
import type { SessionEvent } from '../../../machines/session.ts';
import type { TimerEvent } from '../../../machines/step.ts';
import { isOwing, isWithheld, stepVisit } from '../../../machines/visit.ts';
import type { VisitEvent } from '../../../machines/visit.ts';
import type { BareJid, FullJid } from '../../../machines/vocabulary.ts';
import { newRoute, notificationWires } from '../../../machines/wires.ts';
import type { Wiring } from '../../../machines/wires.ts';
import { parseJid } from '../stanzas/jid.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { Resource } from '../state/resources.ts';
import type { Task } from '../store/task.ts';
import { detached } from '../xml/detached.ts';
import { answerOf, isJoin } from './answers.ts';
import { Effects, fixedTimerOf, returnTimerOf } from './effects.ts';
import type { Machines } from './effects.ts';
import type { Environment, ResourcePorts } from './ports.ts';
import { Visits } from './visits.ts';
import type { Visit } from './visits.ts';

/** Steps a route without a transition, for observers. */
const reopen = Object.assign(() => ({ state: stepRoute.initial, effects: [], ignored: false }), stepRoute);

export class ResourceHost implements Machines {
  readonly environment: Environment;
  readonly ports: ResourcePorts;
  readonly visits = new Visits();
  /** Other wires than `wires`, for a core that shows what they would do. No configuration sets them. */
  wiring: Wiring | undefined;

  constructor(environment: Environment, ports: ResourcePorts) {
    this.environment = environment;
    this.ports = ports;
  }

  /** Takes an effect of a resource's stream, which the stream has carried out as far as it concerns only itself. */
  stream(resource: Resource, event: EventObject, effect: Ordered): void {
    dispatch(new Effects(this, resource), { to: 'stream', event }, [effect]);
  }

  session(resource: Resource, event: SessionEvent | TimerEvent): void {
    const { session: before, route } = resource;
    const { state, effects } = this.environment.transit('session', resource.jid, stepSession, before, event);
    resource.session = state;
    if (state.hasTag('ended') && this.#isTerminated(resource, event))
      resource.push?.advance({ type: 'session.terminated' });
    for (const tag of state.tags) {
      const notice = before.tags.has(tag) ? undefined : notificationWires[tag];
      if (notice !== undefined) resource.push?.advance(notice);
    }
    dispatch(new Effects(this, resource, { session: pathOf(state.value) }), { to: 'session', event }, effects);
    if (effects.some(({ type }) => type === 'drainRoute')) this.ports.session.drainBegun(resource);
    // A wrong wiring has closed the route while the session went on; the rest of that is due now.
    if (state.hasTag('ended') && !before.hasTag('ended') && route.hasTag('closed'))
      this.#followRoute(resource, event, [{ type: 'closeRoute' }]);
  }

  /** Whether it is the server that ends a session, while its client may not notice. */
  #isTerminated({ claim }: Resource, { type }: EventObject): boolean {
    if (!this.ports.session.isServing()) return true;
    return claim === undefined && (type === 'session.abandoned' || type === timers.resumptionTimeout.event.type);
  }

  /** Starts the timer of a detached session, or starts it anew: its client has so many milliseconds to come back. */
  awaitReturn(resource: Resource, timeMs = this.ports.session.resumptionTime(resource)): void {
    const { environment } = this;
    environment.cancelTimer(returnTimerOf(resource));
    if (resource.outbox !== undefined) resource.outbox.expiresAt = environment.at + timeMs;
    const expire = (): void => this.session(resource, timers.resumptionTimeout.event);
    environment.startTimer(returnTimerOf(resource), '', expire, timeMs);
  }

  /** Starts timers of a fixed length; without `due`, those of a resource that has just been bound or restored. */
  startTimers(resource: Resource, due = fixedTimersIn(resource)): void {
    for (const { to, timer, event, delayMs } of due)
      this.environment.startTimer(fixedTimerOf(resource, timer), '', () => this[to](resource, event), delayMs);
  }

  /** @param stanza the presence that the client has sent, `from` stamped, without `to` */
  presence(resource: Resource, event: PresenceEvent | TimerEvent, stanza?: Element): void {
    const { presence: ports } = this.ports;
    const { isShown, isAvailable, hasOptedOut, priority, hearsPresence, jid, presence } = resource;
    const { state, effects } = this.environment.transit('presence', jid, stepPresence, presence, event);
    resource.presence = state;
    if (hearsPresence && !resource.hearsPresence) ports.stopHearing(resource);
    const host = new Effects(this, resource, { stanza, wasShown: isShown });
    dispatch(host, { to: 'presence', event }, effects);
    if (!host.isSuperseded) ports.changed(resource, { isShown, isAvailable, hasOptedOut, priority }, event, stanza);
  }

  route(resource: Resource, event: RouteEvent | TimerEvent): void {
    const { state, effects } = this.environment.transit('route', resource.jid, stepRoute, resource.route, event);
    // This effect is carried out in the state before, since nothing can be written to a closed route.
    if (effects[0]?.type === 'flushPresence') this.ports.effects.flushPresence(resource);
    this.#keepRoute(resource, state);
    if (effects.length > 0) this.#followRoute(resource, event, effects);
  }

  openRoute(resource: Resource): void {
    const { jid, route } = resource;
    if (!route.hasTag('closed')) return;
    this.#keepRoute(resource, this.environment.transit('route', jid, reopen, route, newRoute.event as never).state);
  }

  #keepRoute(resource: Resource, state: Resource['route']): void {
    const before = resource.route;
    resource.route = state;
    if (state.value !== before.value) this.ports.session.routeChanged(resource, before);
  }

  #followRoute(resource: Resource, event: EventObject, effects: readonly Ordered[]): void {
    dispatch(new Effects(this, resource), { to: 'route', event }, effects);
    if (effects.at(-1)?.type === 'closeRoute' && resource.hasEnded) this.ports.session.removed(resource);
  }

  /** What a resource tells one address of itself, or what has become of the resource.
   *  @returns a task where that takes another home */
  directed(resource: Resource, address: string, event: DirectedPresenceEvent, stanza: Element): Task | undefined {
    const effects = this.ports.presence.stepDirected(resource, address, event);
    if (effects.length === 0) return undefined;
    const host = new Effects(this, resource, { stanza });
    dispatch(host, { to: 'directed', event, room: address }, effects);
    return host.task;
  }

  /** The room that directed presence concerns. A room is known by the join, or because it owes a goodbye already. */
  roomTold(resource: Resource, address: string, stanza: Element): BareJid | undefined {
    const to = parseJid(address);
    if (to?.resource === undefined) return undefined;
    const known = this.visits.get(resource.jid, to.bare);
    const visit =
      known !== undefined && isOwing(known.state) ? known : isJoin(stanza) && this.#admit(resource, to.bare);
    if (visit === false) return undefined;
    this.ports.rooms.visited(resource, to);
    // An occupant that asks for another nick keeps its own until the room says otherwise (XEP-0045 §7.6).
    if (stanza.attrs.type === undefined && !visit.state.hasTag('inRoom')) visit.nick = detached(to.resource);
    return to.bare;
  }

  /** Takes presence that has come for a full JID, and may be the answer of a room.
   *  @param deliver passes it to the client; it is not called for what the visit withholds
   *  @returns whether its sender is a room that owed a goodbye */
  hear(to: Jid, from: Jid, presence: Element, deliver: () => void): boolean {
    const full = from.resource === undefined ? undefined : to.full;
    const known = full && this.visits.get(full, from.bare);
    const wasOwing = known !== undefined && isOwing(known.state);
    const answer = full && answerOf(presence, from, known?.nick);
    const resource = answer && this.ports.rooms.resourceAt(to);
    if (full === undefined || answer === undefined || (known === undefined && answer.type !== 'room.entered')) {
      if (known === undefined || !isWithheld(known.state.context)) deliver();
    } else if (resource === undefined) {
      if (known !== undefined) this.#step(full, from.bare, known, answer);
      // No route is left whose end would forget the room.
      if (known !== undefined && !isOwing(known.state)) this.#step(full, from.bare, known, roomEvents.closed);
    } else if (answer.type === 'room.entered') {
      this.#welcome(resource, from, deliver);
    } else {
      const isOtherNick = known !== undefined && known.state.hasTag('present') && from.resource !== known.nick;
      this.visit(resource, from.bare, answer, deliver);
      if (answer.type === 'room.refused' && isOtherNick) this.ports.rooms.refused(resource, from);
    }
    return wasOwing;
  }

  #welcome(resource: Resource, occupant: Jid, deliver: () => void): void {
    const { rooms } = this.ports;
    const event = welcomeOf(resource.session.value, rooms.isTold(resource, occupant));
    const visit = this.#welcomed(resource, occupant.bare, event === roomEvents.entered);
    if (visit === undefined) return resource.hasEnded ? undefined : deliver();
    const formerNick = visit.nick;
    visit.nick = detached(occupant.resource ?? '');
    delete visit.unreachableSince;
    this.visit(resource, occupant.bare, event, deliver);
    // What a room says late, of a nick under which the client has left it since, makes nobody believe anew.
    if (isOwing(visit.state)) rooms.visited(resource, occupant, visit.state.hasTag('present') ? formerNick : undefined);
  }

  /** @param deliver for a room's answer: passes it to the client */
  visit(resource: Resource, room: BareJid, event: VisitEvent, deliver?: () => void): void {
    const visit = this.visits.get(resource.jid, room);
    if (visit === undefined) return;
    const wasUnrequested = visit.state.hasTag('unrequested');
    const effects = this.#step(resource.jid, room, visit, event);
    if (effects.length === 0) return;
    dispatch(new Effects(this, resource, { visit, wasUnrequested, deliver }), { to: 'visit', event, room }, effects);
  }

  #step(full: FullJid, room: BareJid, visit: Visit, event: VisitEvent): readonly Ordered[] {
    const { state, effects } = this.environment.transit('visit', `${full} ${room}`, stepVisit, visit.state, event);
    if (state.hasTag('left') && !visit.state.hasTag('left')) visit.leftAt = this.environment.at;
    if (state.context.visits === 0) delete visit.unreachableSince;
    visit.state = state;
    if (state.hasTag('none')) this.visits.delete(full, room);
    return effects;
  }

  /** The visit that a welcome concerns. Anybody can send one unasked, so that displaces no other visit.
   *  @returns undefined if too many have done so */
  #welcomed(resource: Resource, room: BareJid, isTold: boolean): Visit | undefined {
    const [{ visits }, { jid }] = [this, resource];
    this.#expireIfLeft(jid, room);
    const known = visits.get(jid, room);
    if (known !== undefined && (isOwing(known.state) || (!isTold && known.state.hasTag('unrequested')))) return known;
    if (known !== undefined || isTold) return this.#admit(resource, room);
    return visits.countUnrequested(jid) < this.environment.config.directedLimit ? visits.add(jid, room) : undefined;
  }

  #expireIfLeft(full: FullJid, room: BareJid, visit = this.visits.get(full, room)): void {
    const { at, config } = this.environment;
    if (visit === undefined || !visit.state.hasTag('left')) return;
    if (at - (visit.leftAt ?? 0) >= config.delays.drainTimeout) this.#step(full, room, visit, roomEvents.expired);
  }

  /** The visit to a room that may be about to owe a goodbye. A resource keeps at most `directedLimit` of those that owe
   *  one, and as many that have ended. */
  #admit(resource: Resource, room: BareJid): Visit {
    const { jid } = resource;
    for (const [each, visit] of this.visits.of(jid)) this.#expireIfLeft(jid, each, visit);
    if (this.visits.of(jid).size >= this.environment.config.directedLimit) this.#makeRoom(resource, room);
    return this.visits.add(jid, room, this.visits.get(jid, room));
  }

  /** Rooms that the resource is in are among those that it may tell, so only such as never answer a leave can be more.
   *  The first of them is spoken for, as at the end of a drain. */
  #makeRoom(resource: Resource, room: BareJid): void {
    const { directedLimit } = this.environment.config;
    const { visits } = this;
    const owing = visits.owing(resource.jid);
    const [silent] =
      owing.length < directedLimit ? [] : (owing.find(([each]) => !visits.isStaying(resource.jid, each)) ?? []);
    if (silent !== undefined)
      this.visit(
        resource,
        silent,
        visits.current(resource.jid, silent) ? { type: 'room.unreachable' } : roomEvents.expired,
      );
    const ended = visits.ended(resource.jid).filter((each) => each !== room);
    if (ended[0] !== undefined && ended.length >= directedLimit) visits.delete(resource.jid, ended[0]);
  }

  /** A full JID is about to be bound; what rooms owe to it, is owed to a route that is gone. */
  rebind(full: FullJid): void {
    for (const [room, visit] of this.visits.of(full)) this.#step(full, room, visit, roomEvents.rebound);
  }

  /** A route has closed. What rooms may still say is awaited as long as a drain lasts, for whoever binds the full JID
   *  next; a room that lives has answered by then (decision 0011, THEOREMS A4). */
  awaitLateAnswers(full: FullJid): void {
    if (this.visits.of(full).size === 0) return;
    const timer = `farewell ${full}`;
    this.environment.cancelTimer(timer);
    this.environment.startTimer(timer, 'drainTimeout', () => {
      const jid = parseJid(full);
      const isBound = jid !== undefined && this.ports.rooms.resourceAt(jid) !== undefined;
      for (const [room, visit] of this.visits.owing(full)) {
        if (!isBound) this.visits.delete(full, room);
        else if (visit.state.context.former > 0) this.#step(full, room, visit, roomEvents.expired);
      }
    });
  }
}
