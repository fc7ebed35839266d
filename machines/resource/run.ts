/** One event of a resource, run to its end on the resource's record. The server, `stepAccount` and `stepResource` all
 *  step session, presence, route and visits here. Spec: DESIGN D1, D5, D18. Not here: which machine hears of an event
 *  first (rules.ts), and what follows in the others (composition.ts). @module */
import type { AnyStateMachine, EventObject } from 'xstate';
import { stepDirectedPresence } from './directed-presence.ts';
import type { Snapshot } from '../engine/interpreter.ts';
import type { Step } from '../engine/step.ts';
import { isOwing } from './visit.ts';
import type { ResourceEffect } from './api.ts';
import { dispatch, roomEvents } from './composition.ts';
import type { Cause, Host } from './composition.ts';
import { directedAt, formerRooms } from './record.ts';
import type { ResourceRecord, Visit } from './record.ts';
import { ignoredIfUnchanged, rebinding, streamRules, trimmed, withheld } from './rules.ts';
import type { Condition, Send, Table } from './rules.ts';
import { isSameState, resolve } from './saved.ts';
import { admit, renew, retain, welcomed } from './visits.ts';

/** An event for one machine. For `directed`, its `room` is an address. */
export interface Sent extends Cause<string> {
  readonly to: Send['to'];
}

/** The parameters that the table reads. */
type Given = EventObject & Readonly<{ room?: string; timer?: string; nick?: string; isJoin?: boolean }>;

export abstract class ResourceRun<R extends ResourceRecord = ResourceRecord> implements Host<string> {
  readonly resource: R;
  /** In milliseconds. */
  readonly at: number;
  /** So far the event has meant nothing. */
  ignored = true;
  readonly #table: Table;
  readonly #isWithholding: boolean;
  #event: Given | undefined;
  /** The rooms that the event concerns, each with the state of its visit before. */
  #touched: Map<string, Visit['state']> | undefined;

  constructor(resource: R, table: Table, at = 0) {
    this.resource = resource;
    this.at = at;
    this.#table = table;
    this.#isWithholding = this.#holds(withheld.if);
  }

  /** Steps a machine, and keeps nothing. */
  protected abstract transit(sent: Sent, state: Snapshot): Step<AnyStateMachine>;
  /** A machine has its new state, and its effects follow. */
  protected abstract moved(sent: Sent, before: Snapshot, after: Snapshot): void;
  /** Takes an effect that leaves the machines. */
  protected abstract emit(effect: ResourceEffect, cause: Cause<string>): void;

  /** @throws TypeError for what the table doesn't know, before anything has changed */
  take(event: Given): void {
    const { type, room, nick = '' } = (this.#event = event);
    const [{ resource }, { entries, occupants }] = [this, this.#table];
    const entry = Object.hasOwn(entries, type) ? entries[type] : undefined;
    if (entry === undefined) throw new TypeError(`A resource has no event of the type '${type}'.`);
    if (typeof room !== 'string' && entry.rules.some(({ send }) => send.some((each) => each.room === 'same')))
      throw new TypeError(`The event '${type}' needs a string as its \`room\`.`);
    if (entry.directed !== undefined && occupants === undefined && resource.visits?.has(room as string) !== true) {
      const assumed = resolve(stepDirectedPresence, { ...stepDirectedPresence.initial, value: entry.directed });
      (resource.directed ??= new Map()).set(room, assumed);
    }
    const rule = entry.rules.find((each) => this.#holds(each.if));
    if (rule === undefined) throw new TypeError(`The event '${type}' needs the \`timer\` that startTimer named.`);
    if (occupants !== undefined && room !== undefined && type === 'room.entered') {
      const visit = welcomed(this, occupants, room, rule.send[0]?.event === roomEvents.entered);
      if (visit !== undefined) visit.nick = nick;
      else if (!resource.hasEnded) this.perform({ type: 'deliverAnswer', room }, { to: 'visit', event, room });
    }
    this.#follow(rule.send, trimmed(event, entry));
  }

  /** Begins a resource with the visits of the last one of its full JID, whose route has closed. */
  succeed({ visits }: ResourceRecord): void {
    this.resource.visits = visits && new Map([...visits].map(([room, visit]) => [room, { ...visit }]));
    this.#follow([rebinding.send], rebinding.send.event);
  }

  #holds({ session, route, directed, timer }: Condition = {}): boolean {
    const { resource } = this;
    return (
      (session === undefined || resource.session.tags.has(session))
      && (route === undefined || resource.route.tags.has(route))
      && (directed === undefined || this.#hasTold(directed))
      && (timer === undefined || timer === this.#event?.timer)
    );
  }

  /** Whether an address in the event's room has a tag. Mostly it is that of the event, which spares a search. */
  #hasTold(tag: string): boolean {
    const { room = '', nick } = this.#event ?? {};
    const hasTag = (address: string): boolean => directedAt(this.resource, address).tags.has(tag);
    return (this.#table.occupants !== undefined && hasTag(`${room}/${nick}`)) || this.addressesIn(room).some(hasTag);
  }

  #follow(sends: readonly Send[], given: EventObject): void {
    for (const { to, event = given, room: which, isMuted } of sends) {
      if (which === undefined) this.send({ to, event });
      else if (which !== 'same')
        for (const room of which === 'each' ? this.visits() : formerRooms(this.resource))
          this.send({ to, event, room });
      else if (isMuted === true) this.#step({ to, event, room: this.#event?.room as string });
      else this.send({ to, event, room: this.#event?.room as string });
    }
    this.#touched?.forEach((before, room) => retain(this, room, before, this.#table.occupants !== undefined));
  }

  send(sent: Sent): void {
    const rules = sent.to === 'stream' ? (streamRules[sent.event.type] ?? []) : undefined;
    const effects = rules === undefined ? this.#step(sent) : rules.find((rule) => this.#holds(rule.if))?.effects;
    if (effects !== undefined) dispatch(this, sent, effects);
  }

  #step(sent: Sent): Step<AnyStateMachine>['effects'] | undefined {
    const [{ resource }, { to, room = '' }] = [this, sent];
    const visit = sent.room === undefined ? undefined : this.#touch(room);
    const name = to as 'session' | 'presence' | 'route';
    const before = to === 'visit' ? visit?.state : to === 'directed' ? directedAt(resource, room) : resource[name];
    if (before === undefined) return undefined;
    const { state, effects, ignored } = this.transit(sent, before);
    if (ignored) return undefined;
    if (to === 'visit' && visit !== undefined) {
      if (state.hasTag('left') && !visit.state.hasTag('left')) visit.leftAt = this.at;
      visit.state = state;
    } else if (to !== 'directed') resource[name] = state as never;
    else if (state.hasTag('untold')) resource.directed?.delete(room);
    else (resource.directed ??= new Map()).set(room, state);
    this.ignored &&= ignoredIfUnchanged.includes(to) && isSameState(before, state);
    this.moved(sent, before, state);
    return effects;
  }

  #touch(room: string): Visit | undefined {
    const { resource } = this;
    const visit = resource.visits?.get(room) ?? (this.#table.occupants ? undefined : renew(resource, room));
    if (visit !== undefined && !(this.#touched ??= new Map()).has(room)) this.#touched.set(room, visit.state);
    return visit;
  }

  perform(effect: ResourceEffect, cause: Cause<string>): void {
    if (this.#isWithholding && withheld.effects.includes(effect.type)) return;
    this.ignored = false;
    this.emit(effect, cause);
  }

  rooms(): readonly string[] {
    return this.#table.occupants === undefined ? this.visits() : [...(this.resource.directed?.keys() ?? [])];
  }

  visits(): readonly string[] {
    return [...(this.resource.visits?.keys() ?? [])];
  }

  addressesIn(room: string): readonly string[] {
    return this.#table.occupants === undefined ? [room] : this.rooms().filter((each) => each.startsWith(`${room}/`));
  }

  /** Among addresses, a room is known by the join, or because it owes a goodbye already. */
  roomAt(address: string): string | undefined {
    const { occupants } = this.#table;
    if (occupants === undefined) return address;
    const end = address.indexOf('/');
    if (end === -1) return undefined;
    const room = address.slice(0, end);
    const known = this.resource.visits?.get(room);
    const said = this.#event?.room === address ? this.#event : undefined;
    const visit = known && isOwing(known.state) ? known : said?.isJoin === true && admit(this, occupants, room);
    if (visit === false) return undefined;
    // An occupant that asks for another nick keeps its own until the room says otherwise (XEP-0045 §7.6).
    if (said?.type === 'directed.available' && !visit.state.hasTag('inRoom')) visit.nick = address.slice(end + 1);
    return room;
  }
}
