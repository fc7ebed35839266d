/** The composed system: clients, their server, and a remote server with rooms, of the real machines and
 *  the real delivery decision, joined by the wires that the core uses. One move is one atomic step: a client
 *  sends, the server takes one stanza out of one queue, the remote server takes one, a timer runs out,
 *  something fails. Clients and rooms are models. What must hold is said in monitors.ts. @module */
import type { MessageType } from '../../machines/vocabulary.ts';
import { whetherToBare, whetherToFull } from '../../machines/whether.ts';
import type { Reach } from '../../machines/whether.ts';
import { chosenIn } from '../../machines/which.ts';
import type { Substitutes } from './check.ts';
import type { Move, System } from './explore.ts';
import type { Variant } from './generation.ts';
import { brokenAtRest, brokenByMessage, isClosed } from './monitors.ts';
import type { Observed } from './monitors.ts';
import { Numbering } from './numbering.ts';
import { Remote } from './remote.ts';
import type { RemoteState } from './remote.ts';
import { Resources } from './resource.ts';
import type { ResourceMove } from './resource.ts';
import { nameOf } from './scope.ts';
import type { Scope } from './scope.ts';
import { copy } from './state-set.ts';
import { namings } from './symmetry.ts';
import type { Naming } from './symmetry.ts';
import { viewOf } from './view.ts';
import type { View } from './view.ts';

/** A resource as a recipient: all that a decision, and its judge, look at. */
interface Standing {
  readonly view: View | undefined;
  readonly observed: Observed;
}

/** What a decision puts out, and breaks. */
interface Decision {
  times: number;
  readonly shown: string;
  readonly broken: readonly string[];
}

/** The decision about a message to a user, as the composed system takes it.
 *  @param addressed the route that was addressed, if it is there; `bare` when none was */
export function decided<R extends View>(type: MessageType, routes: readonly R[], addressed: R | 'bare' | undefined): { readonly reach: Reach<R>['reach']; readonly chosen: readonly R[] } {
  const reach = addressed === 'bare' ? whetherToBare(type, routes) : whetherToFull(type, addressed, routes);
  return { reach: reach.reach, chosen: chosenIn(type, reach) };
}

const NOTHING: readonly never[] = [];
/** Bytes of a resource's number, and of the remote server's. */
const WIDTH = 2;
const REMOTE_WIDTH = 3;

/** The system, within a scope. */
export class Composed implements System {
  readonly scope: Scope;
  readonly initial: Uint8Array;
  readonly resources: Resources;
  readonly remote: Remote;
  readonly canonical?: (state: Uint8Array) => void;
  readonly #variant: Variant;
  readonly #count: number;
  readonly #scratch: Uint8Array;
  readonly #renaming: Uint8Array;
  readonly #names: readonly string[];
  readonly #namings: readonly Naming[];
  readonly #standings = new Numbering<Standing>();
  readonly #standingOf: number[] = [];
  readonly #decisions = new Map<number, Decision>();

  constructor(scope: Scope, variant: Variant = {}, substitutes?: Substitutes) {
    this.scope = scope;
    this.#variant = variant;
    this.#count = scope.users * scope.resourcesPerUser;
    this.resources = new Resources(scope, variant, substitutes);
    this.remote = new Remote(scope);
    this.#names = Array.from({ length: this.#count }, (_, r) => nameOf(scope, r));
    this.#namings = namings(scope);
    this.initial = new Uint8Array(this.#count * WIDTH + REMOTE_WIDTH);
    this.#scratch = this.initial.slice();
    this.#renaming = this.initial.slice();
    if (scope.symmetry) this.canonical = (state) => this.#toCanonical(state);
  }

  moves(state: Uint8Array, visit: (move: Move) => void): void {
    const remote = this.#remoteOf(state);
    const { isAlive, drops, messages, toRemote, fromRemote } = this.remote.state(remote);
    for (let r = 0; r < this.#count; r += 1) {
      for (const move of this.resources.moves(resourceOf(state, r))) {
        if ((move.kind === 'drop' && drops >= this.scope.drops) || (move.kind === 'message' && messages >= this.scope.messages)) continue;
        if (move.message === undefined) this.#visit(state, r, move, visit, move.labels[r] ?? '', move.shown, move.broken);
        else this.#decide(state, r, move, visit);
      }
    }
    if (isAlive) {
      const [item] = toRemote;
      const taken = item === undefined ? -1 : this.remote.take(remote);
      if (item !== undefined && taken !== -1) this.#visitRemote(state, taken, visit, `room ${item.room + 1} takes ${this.#names[item.resource]}'s ${item.what}`);
      if (this.scope.mishaps !== undefined)
        for (const { label, next } of this.remote.mishaps(remote)) this.#visitRemote(state, next, visit, label);
      if (this.scope.remoteMayDie) this.#visitRemote(state, this.remote.die(remote), visit, 'remote server dies');
    }
    const [item] = fromRemote;
    if (item !== undefined) {
      const move = this.resources.hears(resourceOf(state, item.resource), item);
      this.#visit(state, item.resource, move, visit, `server takes room ${item.room + 1}'s ${item.what} to ${this.#names[item.resource]}`, move.shown, move.broken, this.remote.deliver(remote));
    }
  }

  atRest(state: Uint8Array): readonly string[] {
    const { occupants } = this.remote.state(this.#remoteOf(state));
    return Array.from({ length: this.#count }, (_, r) => {
      const number = resourceOf(state, r);
      const { generation } = this.resources.state(number);
      return brokenAtRest(this.resources.observed(number), [...occupants.map((each) => each[r] !== -1), ...(generation?.occupies ?? [])]);
    }).flat();
  }

  /** How often each thing that a statement is about has happened. */
  seen(): ReadonlyMap<string, number> {
    const seen = new Map<string, number>();
    const note = (what: string, times: number): void => {
      if (times > 0) seen.set(what, (seen.get(what) ?? 0) + times);
    };
    for (const { outputs, kind, times } of this.resources.known()) {
      for (const { what } of outputs) note(what, times);
      if (kind === 'deadline') note('drain timed out', times);
    }
    for (const { shown, times } of this.#decisions.values()) note(shown === 'store' ? 'stored' : 'delivered', times);
    return seen;
  }

  /** The remote server, and what is on the links to it. */
  remoteOf(state: Uint8Array): RemoteState {
    return this.remote.state(this.#remoteOf(state));
  }

  /** How many states differ from a canonical one in names only, itself included. */
  orbit(state: Uint8Array): number {
    return new Set(this.#namings.map((naming) => this.#renamed(state, naming).join())).size;
  }

  /** A message of one resource: to the next user's bare JID, or to any of its full JIDs. */
  #decide(state: Uint8Array, sender: number, move: ResourceMove, visit: (move: Move) => void): void {
    const { users, resourcesPerUser } = this.scope;
    const first = ((Math.floor(sender / resourcesPerUser) + 1) % users) * resourcesPerUser;
    for (let addressed = move.message === 'bare' ? -1 : 0; addressed < (move.message === 'bare' ? 0 : resourcesPerUser); addressed += 1) {
      const decision = this.#decision(state, first, addressed);
      decision.times += 1;
      const { shown, broken } = decision;
      const to = addressed === -1 ? '' : ` ${this.#names[first + addressed] ?? ''}`;
      this.#visit(state, sender, move, visit, `${move.labels[sender] ?? ''}${to}`, `message: ${shown}`, move.broken.length === 0 ? broken : [...move.broken, ...broken]);
    }
  }

  #decision(state: Uint8Array, first: number, addressed: number): Decision {
    const { resourcesPerUser } = this.scope;
    let key = addressed + 1;
    for (let index = 0; index < resourcesPerUser; index += 1) key = key * 4096 + this.#standing(resourceOf(state, first + index));
    const known = this.#decisions.get(key);
    if (known !== undefined) return known;
    const standings = Array.from({ length: resourcesPerUser }, (_, index) => this.#standings.state(this.#standing(resourceOf(state, first + index))));
    const routes = standings.flatMap(({ view }, index) => (view === undefined ? [] : [{ ...view, index }]));
    const { reach, chosen } = decided('chat', routes, addressed === -1 ? 'bare' : routes.find(({ index }) => index === addressed));
    const isReached = (index: number): boolean => chosen.some((route) => route.index === index);
    const isComparable = this.scope.budget.negative === 0 && this.scope.further === undefined;
    const broken: string[] = brokenByMessage(standings.map(({ observed }, index) => ({ observed, isReached: isReached(index), isAddressed: index === addressed })), isComparable);
    if (standings.some(({ observed }, index) => isReached(index) && isClosed(observed))) broken.push('T2.d');
    const decision: Decision = { times: 0, shown: chosen.length === 0 ? reach : chosen.map(({ index }) => index + 1).join(' '), broken };
    this.#decisions.set(key, decision);
    return decision;
  }

  /** The number of a resource's standing, which many of its states share. */
  #standing(resource: number): number {
    const known = this.#standingOf[resource];
    if (known !== undefined) return known;
    const observed = this.resources.observed(resource);
    const priority = this.#priorityOf(resource);
    const view = viewOf(observed, priority, this.#variant.eligible);
    const standing: Standing = { view, observed: { ...observed, told: [], isThere: [], believes: [], hasTimer: false } };
    return (this.#standingOf[resource] = this.#standings.numberOf(standing));
  }

  #priorityOf(resource: number): number {
    const { generation } = this.resources.state(resource);
    return generation === null ? 0 : this.resources.generations.tables.presence.state(generation.presence).context.priority;
  }

  /** Calls back with a move of a resource, unless what it sends finds no room on the link. */
  #visit(state: Uint8Array, r: number, move: ResourceMove, visit: (move: Move) => void, label: string, shown: string, broken: readonly string[], from = this.#remoteOf(state)): void {
    let remote = move.sendsNumber === 0 ? from : this.remote.send(from, r, move.sends, move.sendsNumber);
    if (remote === -1) return;
    if (move.kind === 'drop') remote = this.remote.drop(remote);
    else if (move.kind === 'message') remote = this.remote.note(remote);
    move.times += 1;
    const next = copy(state, this.#scratch);
    writeNumber(next, r * WIDTH, WIDTH, move.next);
    writeNumber(next, this.#count * WIDTH, REMOTE_WIDTH, remote);
    visit({ label, state: next, shown, broken });
  }

  #visitRemote(state: Uint8Array, remote: number, visit: (move: Move) => void, label: string): void {
    const next = copy(state, this.#scratch);
    writeNumber(next, this.#count * WIDTH, REMOTE_WIDTH, remote);
    visit({ label, state: next, shown: '', broken: NOTHING });
  }

  #remoteOf(state: Uint8Array): number {
    const at = this.#count * WIDTH;
    return (state[at] ?? 0) | ((state[at + 1] ?? 0) << 8) | ((state[at + 2] ?? 0) << 16);
  }

  /** The least of all states that differ in names only: by the resources first, which is quickly seen. */
  #toCanonical(state: Uint8Array): void {
    const remote = this.#remoteOf(state);
    let least = this.#namings[0];
    let leastRemote = remote;
    for (const naming of this.#namings) {
      if (least === undefined || naming === this.#namings[0]) continue;
      let difference = 0;
      for (let at = 0; at < this.#count && difference === 0; at += 1) difference = resourceOf(state, naming.former[at] ?? 0) - resourceOf(state, least.former[at] ?? 0);
      if (difference > 0) continue;
      const renamed = this.remote.renamed(remote, naming.names, naming.key);
      if (difference === 0 && renamed >= leastRemote) continue;
      least = naming;
      leastRemote = renamed;
    }
    if (least !== undefined && least !== this.#namings[0]) copy(this.#renamed(state, least), state);
  }

  /** Good until the next call. */
  #renamed(state: Uint8Array, { names, key }: Naming): Uint8Array {
    const renamed = this.#renaming;
    names.forEach((name, r) => writeNumber(renamed, name * WIDTH, WIDTH, resourceOf(state, r)));
    writeNumber(renamed, this.#count * WIDTH, REMOTE_WIDTH, this.remote.renamed(this.#remoteOf(state), names, key));
    return renamed;
  }
}

/** The number of a resource's state, in a state of the system. */
export function resourceOf(state: Uint8Array, r: number): number {
  return (state[r * WIDTH] ?? 0) | ((state[r * WIDTH + 1] ?? 0) << 8);
}

function writeNumber(state: Uint8Array, at: number, width: number, number: number): void {
  if (number >= 1 << (8 * width)) throw new RangeError(`${number} states of one part are more than fit into ${width} bytes`);
  for (let i = 0; i < width; i += 1) state[at + i] = number >>> (8 * i);
}
