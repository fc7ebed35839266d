/** Follows what a real core does with one full JID in the composed system: each cascade that the core was seen to do
 *  must be the one that the composed system does, machine by machine and in the same order, and what the client is sent
 *  must be what it puts out. Where the composed system leaves a choice, such as whether a room answers at once, the run
 *  decides. Not here: what belongs to whom in a trace (ways.ts). @module */
import { pathOf } from '../../../machines/engine/states.ts';
import { isOwing } from '../../../machines/resource/visit.ts';
import { viewOf } from '../view.ts';
import type { View } from '../view.ts';
import { Generations } from '../generation.ts';
import type { Generation, Output, Taken } from '../generation.ts';
import { acts, take } from './acts.ts';
import type { Seen } from './acts.ts';

/** Something that a client was sent, and that the composed system knows. */
export interface Said {
  readonly what: Output['what'];
  readonly room?: number;
  /** It may be about somebody else. */
  readonly isPerhaps?: boolean;
  /** The server may have said it in the room's name (status code 333). */
  readonly isSpokenFor?: boolean;
}

/** Why no way is left. */
export interface Refusal {
  /** What the core did. */
  readonly did: string;
  /** What the composed system can do there. */
  readonly could: readonly string[];
}

/** Cascades that were followed: of acts that the explorer takes, and of others. */
export interface Count {
  explored: number;
  added: number;
}

/** What a client is sent, of all that the composed system puts out. */
const heard: ReadonlySet<Output['what']> = new Set([
  'self available',
  'self unavailable',
  'welcome',
  'goodbye',
  'error',
  'close',
]);

/** Whom a resource has told is told in any order, and so are the answers; all else has one order. */
const laneOf = ({ machine, room }: { readonly machine: string; readonly room?: number }): string =>
  room === undefined ? 'resource' : `${machine} ${room}`;

/** Somebody who is told of a resource, or answers it. */
export interface Peer {
  readonly address: string;
  readonly isRoom: boolean;
}

/** One full JID, from its first binding on. */
export class Follower {
  readonly #count: Count;
  readonly #peers: readonly Peer[];
  readonly #generations: Generations;
  #at: Generation | undefined;
  /** What the core did in this step, and has not been explained. */
  #left: Seen[] = [];
  /** Whether rooms that answer in this step do so within the cascade that has told them. */
  #answersAtOnce = true;
  /** By stream, what the composed system has put out and the client has not been sent yet. */
  readonly #owed = new Map<string, Said[]>();
  #stream = '';
  /** A resource that is bound in a step had no route when that step began. */
  #views: (View | undefined)[] = [undefined];

  /** @param peers who is ever told of it, by their numbers
   *  @param count where its cascades are counted */
  constructor(peers: readonly Peer[], count: Count) {
    this.#count = count;
    this.#peers = peers;
    this.#generations = new Generations({ remote: peers.length, local: 0 }, {}, undefined, {
      keepsLeft: true,
      rerouted: () => void this.#views.push(this.#view(this.#generations.at)),
      isRoom: (room) => this.#owes(room),
      told: (room) => this.#answer(room),
      isAckOwed: () => this.#left.find(({ machine }) => machine === 'route')?.event.type === 'answer.owed',
    });
  }

  /** The full JID is bound, once more or for the first time. What rooms owe to its former session is settled as owed to
   *  nobody before. */
  bind(stream: string): Refusal | undefined {
    const former = this.#at;
    this.#at = this.#generations.bind(former);
    if (former !== undefined && former.visit.join() !== this.#at.visit.join())
      return {
        did: 'it binds the full JID, and takes what rooms owe to the former session as owed to the newer one',
        could: ['what rooms owe is owed to the former session'],
      };
    this.#stream = stream;
    this.#owed.set(stream, []);
    this.#views.push(this.#view());
    return undefined;
  }

  /** The session goes on over another stream. What comes over it may have come before, so nobody compares it. */
  resume(stream: string): void {
    this.#stream = stream;
    if (this.#at !== undefined) this.#at = { ...this.#at, stream: this.#generations.bind().stream };
  }

  /** The server has waited long enough for what rooms may still say. */
  forget(): void {
    const at = this.#at;
    // With a route, the visits are told so, and that is followed like any other step.
    if (at === undefined || at.isRouted) return;
    const { tables } = this.#generations;
    this.#at = { ...at, visit: at.visit.map((state) => (isOwing(tables.visit.state(state)) ? 0 : state)) };
  }

  /** What a decision about a message may have known of the route at some moment since the step began; undefined while
   *  there is none. */
  get views(): readonly (View | undefined)[] {
    return this.#views;
  }

  begin(): void {
    this.#views = [this.#view()];
  }

  /** Explains what the core did with the resource, cascade by cascade. */
  follow(seen: readonly Seen[]): Refusal | undefined {
    this.#left = [...seen];
    for (let first = this.#left[0]; first !== undefined; first = this.#left[0]) {
      const refusal = this.#explain(first);
      if (refusal !== undefined) return refusal;
    }
    return undefined;
  }

  /** Compares what the client was sent with what the composed system has put out. */
  hear(stream: string, said: readonly Said[]): Refusal | undefined {
    const owed = this.#owed.get(stream);
    if (owed === undefined) return undefined;
    for (const each of said) {
      const expected = owed.findIndex(({ room }) => room === each.room);
      if (owed[expected]?.what !== each.what && (each.isPerhaps === true || this.#isStranger(each))) continue;
      const isRight = owed[expected]?.what === each.what && (each.what !== 'close' || owed.length === 1);
      if (!isRight)
        return {
          did: `it sends the client: ${each.what}${this.#nameOf(each.room)}`,
          could:
            owed.length === 0
              ? ['nothing more to the client']
              : owed.map(({ what, room }) => what + this.#nameOf(room)),
        };
      owed.splice(expected, 1);
      // The composed system has no privacy lists. A new one filters the room's goodbye, and the server says it instead.
      const filtered = each.isPerhaps || each.isSpokenFor ? owed.findIndex(({ room }) => room === each.room) : -1;
      if (owed[filtered]?.what === 'goodbye') owed.splice(filtered, 1);
    }
    return undefined;
  }

  /** A room has something to say to a client that is not in it. */
  #isStranger({ room }: Said): boolean {
    return room !== undefined && this.#generations.tables.visit.state(this.#at?.visit[room] ?? 0).hasTag('none');
  }

  #acknowledges({ session }: Generation): boolean {
    return this.#generations.tables.session.state(session).context.isAcknowledged === true;
  }

  #explain(first: Seen): Refusal | undefined {
    const at = this.#at;
    const act = acts[`${first.machine} ${first.event.type}`];
    const isEarly = act?.needsNoRoute === true && at?.isRouted === true;
    if (act === undefined || at === undefined || isEarly || (act.needsCounts === true && !this.#acknowledges(at)))
      return {
        did: this.#textOf(first),
        could: at === undefined ? ['nothing: the full JID is not bound'] : this.#possible(at),
      };
    // What is ignored, and what a room was told at which of its addresses, is nothing that the composed system tells
    // of.
    const left = this.#isTold(first) ? this.#left : this.#left.slice(1);
    const views = this.#views.length;
    for (const atOnce of [true, false]) {
      this.#views.length = views;
      this.#answersAtOnce = atOnce;
      const rest = this.#try(at, first, left);
      if (rest === undefined) continue;
      this.#left = rest;
      this.#at = this.#generations.at;
      this.#count[act.isExplored ? 'explored' : 'added'] += 1;
      this.#note();
      return undefined;
    }
    return {
      did: this.#left
        .filter(({ ignored }) => !ignored)
        .map((seen) => this.#textOf(seen))
        .join('; '),
      could: [`${act.what}: ${this.#generations.taken.map((taken) => this.#textOf(taken)).join('; ') || 'nothing'}`],
    };
  }

  /** Takes an act in the composed system.
   *  @returns what the core did beside it; undefined when the core did something else */
  #try(at: Generation, first: Seen, left: readonly Seen[]): Seen[] | undefined {
    const generations = this.#generations;
    this.#left = [...left];
    generations.begin(at);
    take(generations, first);
    const rest = [...left];
    for (const taken of generations.taken.filter((each) => this.#isTold(each))) {
      const index = rest.findIndex((seen) => this.#isTold(seen) && laneOf(seen) === laneOf(taken));
      const seen = rest[index];
      if (seen === undefined || this.#textOf(seen) !== this.#textOf(taken)) return undefined;
      rest.splice(index, 1);
    }
    return rest.includes(first) ? undefined : rest;
  }

  #textOf({ machine, room, event, to }: Seen | Taken): string {
    return (
      `${machine}${this.#nameOf(room)}: `
      + `${typeof event === 'string' ? event : event.type} → ${typeof to === 'string' ? to : JSON.stringify(to)}`
    );
  }

  #nameOf(room: number | undefined): string {
    return room === undefined ? '' : ` of ${this.#peers[room]?.address ?? 'somebody'}`;
  }

  #isTold({ machine, room = -1, ignored }: Partial<Omit<Seen, 'event'>>): boolean {
    return ignored !== true && (machine !== 'directed-presence' || this.#peers[room]?.isRoom === false);
  }

  /** A room is known by what the client asks it, or by what it owes already. */
  #owes(room: number): boolean {
    if (this.#generations.isOwing(room)) return true;
    return this.#nextOfVisit(room)?.event.type.startsWith('directed.') === true;
  }

  /** The first step of a room's visit that the core has taken, and the composed system has not. */
  #nextOfVisit(room: number): Seen | undefined {
    const isOfRoom = (step: Seen | Taken): boolean => step.machine === 'visit' && step.room === room;
    const seen = this.#left.filter((step) => isOfRoom(step) && !step.ignored);
    return seen[this.#generations.taken.filter(isOfRoom).length];
  }

  /** What a room says while it is being told something. */
  #answer(room: number): void {
    if (!this.#answersAtOnce) return;
    const { taken } = this.#generations;
    for (;;) {
      const next = this.#nextOfVisit(room);
      if (next === undefined || !next.event.type.startsWith('room.')) return;
      const before = taken.length;
      if (`visit ${next.event.type}` in acts) take(this.#generations, next);
      if (taken.length === before) return;
    }
  }

  #note(): void {
    const said = this.#generations.outputs.filter(({ what }) => heard.has(what));
    this.#owed.get(this.#stream)?.push(...said);
    this.#views.push(this.#view());
  }

  #view(at = this.#at): View | undefined {
    const { tables } = this.#generations;
    if (at?.isRouted !== true) return undefined;
    const {
      value,
      context: { priority },
    } = tables.presence.state(at.presence);
    const route = pathOf(tables.route.state(at.route).value);
    const view = viewOf({ isRouted: true, route, presence: pathOf(value) }, priority);
    return view && { ...view, isDetached: this.#generations.isIn('route', at.route, 'detached') };
  }

  /** What could begin here, in words. */
  #possible(at: Generation): string[] {
    return Object.entries(acts).flatMap(([name, act]) => {
      const [machine = '', type = ''] = name.split(' ');
      this.#generations.begin(at);
      take(this.#generations, { machine, event: { type }, to: undefined, ignored: false, room: 0 });
      return this.#generations.taken.length === 0 ? [] : [act.what];
    });
  }
}
