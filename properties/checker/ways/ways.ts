/** Trace validation: whether a real run is one of the ways of the composed system. Each full JID is followed on its
 *  own, since resources meet only where it is decided about a message. Machines that the composed system does not have
 *  are counted. Not here: how one full JID is followed (follower.ts), how a message is decided about (deliveries.ts).
 *  @module */
import { presenceOf } from '../../../src/judges/presence.ts';
import { peek } from '../../random/world/parse.ts';
import type { Transition } from '../../../src/core/kernel/observer.ts';
import type { TraceStep } from '../../../src/core/traces/trace.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import type { Seen } from './acts.ts';
import { judge } from './deliveries.ts';
import { Follower } from './follower.ts';
import type { Count, Refusal, Said } from './follower.ts';
import { isTagged } from '../states.ts';
import { pathOf } from '../../../machines/engine/states.ts';

const isBound = (value: unknown): boolean => isTagged('stream', pathOf(value), 'bound');

/** What came of a run. */
export interface Accepted {
  /** Full JIDs that were bound. */
  readonly resources: number;
  /** Cascades of their machines. */
  readonly cascades: Count;
  /** Decisions about messages. */
  readonly decisions: Count;
  /** Steps of machines that the composed system does not have, by machine; of a stream, those without a session. */
  readonly outside: ReadonlyMap<string, number>;
  /** The first step at which no way is left. */
  readonly refused?: Refusal & { readonly step: number; readonly label: string; readonly of: string };
}

const attributeOf = (xml: string, name: string): string => new RegExp(`^<[^>]* ${name}="([^"]*)"`).exec(xml)?.[1] ?? '';

/** Follows the steps of one core from its start.
 *  @example
 *  const steps: TraceStep[] = [];
 *  const core = recorded(createCore(config, standardFeatures), (step) => steps.push(step) > 0, { keepBodies: true });
 *  core.step({ type: 'server.stopping' }, 0);
 *  accept(steps).refused; // undefined */
export function accept(steps: readonly TraceStep[]): Accepted {
  const run = new Run(steps);
  for (const step of steps) if (!run.follow(step)) break;
  return run.outcome();
}

class Run {
  readonly #followers = new Map<string, Follower>();
  /** By full JID, who was ever told of it: rooms by their bare JIDs, anybody else by the address. */
  readonly #peers = new Map<string, string[]>();
  readonly #rooms = new Set<string>();
  /** By stream, the full JID whose it is. */
  readonly #streams = new Map<string, string>();
  readonly #cascades: Count = { explored: 0, added: 0 };
  readonly #decisions: Count = { explored: 0, added: 0 };
  readonly #outside = new Map<string, number>();
  /** What the machines of each full JID did in this step, as far as it is not explained. */
  #seen = new Map<string, Seen[]>();
  #refused: Omit<NonNullable<Accepted['refused']>, 'step' | 'label'> | undefined;
  #last: TraceStep | undefined;

  constructor(steps: readonly TraceStep[]) {
    const all = steps.flatMap(({ transitions }) => transitions);
    for (const { machine, of } of all) if (machine === 'visit') this.#rooms.add(of.slice(of.lastIndexOf(' ') + 1));
    const jids = new Set(steps.flatMap(boundIn));
    for (const { machine, of } of all) {
      const jid = machine === 'directed-presence' || machine === 'visit' ? ownerIn(of, jids) : undefined;
      if (jid === undefined) continue;
      const peers = this.#peers.get(jid) ?? [];
      const peer = this.#peerOf(of.slice(jid.length + 1));
      if (!peers.includes(peer)) this.#peers.set(jid, [...peers, peer]);
    }
  }

  outcome(): Accepted {
    const { step = 0, label = '' } = this.#last ?? {};
    return {
      resources: this.#followers.size,
      cascades: this.#cascades,
      decisions: this.#decisions,
      outside: this.#outside,
      ...(this.#refused && { refused: { ...this.#refused, step, label } }),
    };
  }

  /** @returns whether a way is left */
  follow(step: TraceStep): boolean {
    this.#last = step;
    for (const follower of this.#followers.values()) follower.begin();
    const streams = new Map(this.#streams);
    this.#forget(step);
    const bound = boundIn(step);
    for (const transition of step.transitions) {
      const isBinding = transition.machine === 'stream' && isBound(transition.to) && !isBound(transition.from);
      if (isBinding) this.#bind(transition, bound.shift());
      else this.#note(transition);
    }
    for (const jid of [...this.#seen.keys()]) this.#explain(jid);
    for (const decision of step.decisions ?? [])
      this.#refuse(decision.to, judge(decision, this.#followers, this.#decisions));
    for (const [stream, jid] of new Map([...streams, ...this.#streams]))
      this.#refuse(jid, this.#followers.get(jid)?.hear(stream, this.#saidTo(step, stream, jid)));
    return this.#refused === undefined;
  }

  #refuse(of: string, refusal: Refusal | undefined): void {
    if (refusal !== undefined) this.#refused ??= { ...refusal, of };
  }

  /** A full JID has a stream, for a new session or for the one that it had. */
  #bind({ of, event }: Transition, jid: string | undefined): void {
    this.#leave('stream');
    if (jid === undefined) return;
    this.#explain(jid);
    const peers = (this.#peers.get(jid) ?? []).map((address) => ({ address, isRoom: this.#rooms.has(address) }));
    const follower = this.#followers.getOrInsertComputed(jid, () => new Follower(peers, this.#cascades));
    for (const [stream, whose] of this.#streams) if (whose === jid) this.#streams.delete(stream);
    this.#streams.set(of, jid);
    if (event.type === 'resume.succeeded') follower.resume(of);
    else this.#refuse(jid, follower.bind(of));
  }

  #note(transition: Transition): void {
    const { machine } = transition;
    const jid = this.#ownerOf(transition);
    if (jid === undefined) return this.#leave(machine);
    const seen = this.#seenOf(transition, jid);
    if (seen !== undefined) this.#seen.set(jid, [...(this.#seen.get(jid) ?? []), seen]);
  }

  #explain(jid: string): void {
    const seen = this.#seen.get(jid) ?? [];
    this.#seen.delete(jid);
    this.#refuse(jid, this.#followers.get(jid)?.follow(seen));
  }

  /** What rooms may still say to a full JID is not awaited for ever (decision 0011). */
  #forget({ input }: TraceStep): void {
    const { type, timer = '' } = (input ?? {}) as { readonly type?: string; readonly timer?: string };
    if (type === 'timer.fired' && timer.startsWith('farewell '))
      this.#followers.get(timer.slice('farewell '.length))?.forget();
  }

  #leave(machine: string): void {
    this.#outside.set(machine, (this.#outside.get(machine) ?? 0) + 1);
  }

  /** The full JID that a machine belongs to; undefined where it is none that is followed. */
  #ownerOf({ machine, of }: Transition): string | undefined {
    if (machine === 'stream') return this.#streams.get(of);
    if (machine === 'session' || machine === 'presence' || machine === 'route')
      return this.#followers.has(of) ? of : undefined;
    return machine === 'visit' || machine === 'directed-presence' ? ownerIn(of, this.#followers) : undefined;
  }

  #peerOf(address: string): string {
    return this.#rooms.has(bareOf(address)) ? bareOf(address) : address;
  }

  #numberOf(jid: string, peer: string): number {
    return this.#peers.get(jid)?.indexOf(peer) ?? -1;
  }

  /** A step as the composed system knows it; undefined where nothing has changed for it. */
  #seenOf({ machine, of, event, from, to, ignored }: Transition, jid: string): Seen | undefined {
    if (machine !== 'visit' && machine !== 'directed-presence')
      return ignored ? undefined : { machine, event, to, ignored };
    const peer = this.#peerOf(of.slice(jid.length + 1));
    const seen = { machine, room: this.#numberOf(jid, peer), event, to, ignored };
    if (machine === 'visit') return ignored ? undefined : seen;
    const isEnded = isTagged(machine, pathOf(from), 'told') && isTagged(machine, pathOf(to), 'untold');
    return event.type.startsWith('directed.') || (isEnded && !this.#rooms.has(peer)) ? seen : undefined;
  }

  /** What the composed system knows of all that a client was sent. */
  #saidTo({ shown }: TraceStep, stream: string, jid: string): Said[] {
    return shown.flatMap(({ to, what }): Said[] => {
      if (to !== stream) return [];
      if (what === 'close') return [{ what }];
      if (what.startsWith('<stream:error')) return [{ what: 'error' }];
      return what.startsWith('<presence') ? this.#presenceIn(what, jid) : [];
    });
  }

  #presenceIn(xml: string, jid: string): Said[] {
    const [from, type] = [attributeOf(xml, 'from'), attributeOf(xml, 'type')];
    if (type !== '' && type !== 'unavailable') return [];
    if (from === jid) return [{ what: type === '' ? 'self available' : 'self unavailable' }];
    const room = this.#rooms.has(bareOf(from)) ? this.#numberOf(jid, bareOf(from)) : -1;
    // The occupant itself (XEP-0045 §7.2.2); a new nick is no goodbye (§7.6).
    const isNamed = xml.includes('<status code="110"/>');
    if (room === -1 || xml.includes('<status code="303"/>') || (!isNamed && type === '')) return [];
    const isSpokenFor = presenceOf(peek(xml)).codes?.includes('333') === true;
    return [{ what: type === '' ? 'welcome' : 'goodbye', room, isSpokenFor, ...(!isNamed && { isPerhaps: true }) }];
  }
}

/** The full JID with which the name of a machine begins; either of the two addresses in it may have a space. */
function ownerIn(of: string, jids: { has(jid: string): boolean }): string | undefined {
  for (let at = of.indexOf(' '); at !== -1; at = of.indexOf(' ', at + 1))
    if (jids.has(of.slice(0, at))) return of.slice(0, at);
  return undefined;
}

/** The full JIDs that were bound in a step, in order. */
function boundIn({ begun = [] }: TraceStep): string[] {
  return begun.filter(({ machine }) => machine === 'session').map(({ of }) => of);
}
