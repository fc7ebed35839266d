/** The remote server of the composed system: its rooms, the two links to it, and whether it lives. A model,
 *  written for the checker; its states are numbered like those of a resource. @module */
import { Numbering } from './numbering.ts';
import { nameOf } from './scope.ts';
import type { Scope } from './scope.ts';
import type { Answer, RoomStanza } from './stanzas.ts';

/** A stanza between the servers, and the resource that it is from or for. */
export interface Item<What = RoomStanza['what']> extends RoomStanza<What> {
  readonly resource: number;
}

/** A move that only a scope with `mishaps` has. */
export interface Mishap {
  readonly label: string;
  readonly next: number;
}

/** A state of the remote server and of its links. */
export interface RemoteState {
  readonly isAlive: boolean;
  /** Transports of clients that have died, and messages that were sent: kept here, since they belong to no
   *  one resource. */
  readonly drops: number;
  readonly messages: number;
  /** By room and resource: the generation that is an occupant, or -1. */
  readonly occupants: readonly (readonly number[])[];
  readonly toRemote: readonly Item[];
  readonly fromRemote: readonly Item<Answer>[];
  /** How many there have been. */
  readonly refusals: number;
  readonly kicks: number;
  /** By room. */
  readonly hasVanished: readonly boolean[];
}

/** All states of it that are reached, by number; 0 is the first. */
export class Remote extends Numbering<RemoteState> {
  readonly #scope: Scope;
  readonly #sent = new Map<number, number>();
  readonly #mishaps: (readonly Mishap[] | undefined)[] = [];
  readonly #changed = new Map<string, number[]>();

  constructor(scope: Scope) {
    super();
    this.#scope = scope;
    const nobody = Array.from({ length: scope.users * scope.resourcesPerUser }, () => -1);
    const occupants = Array.from({ length: scope.rooms.remote }, () => nobody);
    const hasVanished = occupants.map(() => false);
    const unused = { drops: 0, messages: 0, refusals: 0, kicks: 0 };
    this.numberOf({ isAlive: true, ...unused, occupants, hasVanished, toRemote: [], fromRemote: [] });
  }

  /** Stanzas go on their way; -1 when the link has no room for them. What is sent to a dead server is lost.
   *  @param sendsNumber the same for the same stanzas */
  send(number: number, resource: number, sends: readonly RoomStanza[], sendsNumber: number): number {
    const key = (number * 256 + sendsNumber) * 16 + resource;
    const known = this.#sent.get(key);
    if (known !== undefined) return known;
    const state = this.state(number);
    const toRemote = [...state.toRemote, ...sends.map((send) => ({ ...send, resource }))];
    const next = !state.isAlive ? number : toRemote.length > this.#scope.link ? -1 : this.numberOf({ ...state, toRemote });
    this.#sent.set(key, next);
    return next;
  }

  /** A room takes the first stanza, and answers it: a welcome to whoever comes, a goodbye to an occupant
   *  that goes. Presence to a room that has vanished comes back as an error. */
  take(number: number): number {
    return this.#once('take', number, (state) => {
      const [item, ...toRemote] = state.toRemote;
      if (item === undefined) return -1;
      const { room, resource, generation, what } = item;
      const taken = { ...state, toRemote };
      const was = state.occupants[room]?.[resource] ?? -1;
      if (what === 'ping') return this.#answer(taken, { ...item, what: was === -1 ? 'denial' : 'pong' });
      if (state.hasVanished[room] === true) return this.#answer(taken, { ...item, what: 'error' });
      if (what === 'join') return this.#answer(seated(taken, item, generation), { ...item, what: 'welcome' });
      if (was === -1) return this.numberOf(taken);
      return this.#answer(seated(taken, item, -1), { ...item, generation: was, what: 'goodbye' });
    });
  }

  /** What else the rooms can do, within the scope. */
  mishaps(number: number): readonly Mishap[] {
    return (this.#mishaps[number] ??= [...this.#mishapsOf(this.state(number))].filter(({ next }) => next !== -1));
  }

  *#mishapsOf(state: RemoteState): Generator<Mishap> {
    const { refusals = 0, kicks = 0, vanishings = 0 } = this.#scope.mishaps ?? {};
    const { hasVanished, occupants, toRemote: [item, ...toRemote] } = state;
    if (item !== undefined && item.what !== 'ping') {
      const [room, stanza] = [`room ${item.room + 1}`, `${nameOf(this.#scope, item.resource)}'s ${item.what}`];
      if (hasVanished[item.room] === true) {
        const next = this.#answer({ ...state, toRemote }, { ...item, what: 'timeout' });
        yield { label: `${stanza} to ${room} times out`, next };
      } else if (item.what === 'join' && state.refusals < refusals) {
        const next = this.#answer({ ...state, toRemote, refusals: state.refusals + 1 }, { ...item, what: 'refusal' });
        yield { label: `${room} refuses ${stanza}`, next };
      }
    }
    for (const [room, seats] of occupants.entries()) {
      for (const [resource, generation] of seats.entries()) {
        if (generation === -1 || state.kicks >= kicks) continue;
        const goodbye = { room, generation, what: 'goodbye', resource } as const;
        const next = this.#answer({ ...seated(state, goodbye, -1), kicks: state.kicks + 1 }, goodbye);
        yield { label: `room ${room + 1} removes ${nameOf(this.#scope, resource)}`, next };
      }
      if (hasVanished[room] === true || hasVanished.filter(Boolean).length >= vanishings) continue;
      const gone = { occupants: occupants.with(room, seats.map(() => -1)), hasVanished: hasVanished.with(room, true) };
      yield { label: `room ${room + 1} vanishes`, next: this.numberOf({ ...state, ...gone }) };
    }
  }

  /** An answer goes on its way; -1 when the link has no room for it. */
  #answer(state: RemoteState, answer: Item<Answer>): number {
    const fromRemote = [...state.fromRemote, answer];
    return fromRemote.length > this.#scope.link ? -1 : this.numberOf({ ...state, fromRemote });
  }

  /** The server takes the first stanza that has come. */
  deliver(number: number): number {
    return this.#once('deliver', number, (state) => this.numberOf({ ...state, fromRemote: state.fromRemote.slice(1) }));
  }

  /** It dies, with everything that is on its way. */
  die(number: number): number {
    return this.#once('die', number, (state) => {
      const occupants = state.occupants.map((each) => each.map(() => -1));
      return this.numberOf({ ...state, isAlive: false, occupants, toRemote: [], fromRemote: [] });
    });
  }

  /** A client's transport dies. */
  drop(number: number): number {
    return this.#once('drop', number, (state) => this.numberOf({ ...state, drops: state.drops + 1 }));
  }

  /** A message is sent. */
  note(number: number): number {
    return this.#once('message', number, (state) => this.numberOf({ ...state, messages: state.messages + 1 }));
  }

  /** The same with other names for the resources: what was `r` is `names[r]`.
   *  @param key the same for the same names */
  renamed(number: number, names: readonly number[], key: string): number {
    return this.#once(key, number, (state) => {
      const rename = <What>(item: Item<What>): Item<What> => ({ ...item, resource: names[item.resource] ?? 0 });
      const occupants = state.occupants.map((each) => each.reduce<number[]>((renamed, generation, resource) => renamed.with(names[resource] ?? 0, generation), each.map(() => -1)));
      return this.numberOf({ ...state, occupants, toRemote: state.toRemote.map(rename), fromRemote: state.fromRemote.map(rename) });
    });
  }

  #once(change: string, number: number, next: (state: RemoteState) => number): number {
    const known = this.#changed.getOrInsert(change, []);
    return (known[number] ??= next(this.state(number)));
  }
}

/** The state in which a room has this generation of a resource for its occupant; -1 for none. */
function seated(state: RemoteState, { room, resource }: Item<unknown>, generation: number): RemoteState {
  return { ...state, occupants: state.occupants.with(room, (state.occupants[room] ?? []).with(resource, generation)) };
}
