/** The theorems that a running core is held against (THEOREMS T1 to T8), each as far as it can be seen from one process
 *  without keeping what people write. Not here: the same over all histories (properties/), who watches (monitors.ts).
 *  @module */
import type { Effect } from '../core/effect.ts';
import type { ShardRequest } from '../core/kernel/shard-request.ts';
import type { AnyOrder, Input } from '../core/input.ts';
import type { Decision, Transition } from '../core/kernel/observer.ts';
import type { Core } from '../core/server.ts';
import { OwnGoodbye, RoomGoodbyes } from './goodbyes.ts';
import { messagesOf } from './messages.ts';
import type { Messages } from './messages.ts';
import type { Verdict } from './message-memory.ts';
import type { Fault, Monitor, Watch } from './monitor.ts';
import { sessionsOf } from './sessions.ts';
import type { Sessions } from './sessions.ts';
import { StoredArrive } from './stored.ts';
import { isRoute, isSession } from './tags.ts';

/** Milliseconds between two looks at what is held, and one more for each session, since a census visits them all. */
const CENSUS_INTERVAL_MS = 100;

/** T2.a. A route is not written anywhere, so this judges transitions; T1.a judges what follows for messages. */
class RouteStays implements Watch {
  premises = 0;
  /** Full JIDs whose sessions are connected. */
  readonly #connected = new Set<string>();
  #left: string[] = [];

  moved({ machine, of, from, to }: Transition): void {
    if (machine === 'session') {
      if (isSession(to, 'connected', 'resumable')) this.#connected.add(of);
      else this.#connected.delete(of);
    }
    if (machine === 'presence' && from !== to) this.premises += 1;
    // A route whose stream is lost is kept, too, until its session ends.
    const isLeft = machine === 'route' && isRoute(from, 'open') && isRoute(to, 'closed', 'draining');
    // A session that is connected only later in the step is a successor with the same full JID.
    if (isLeft && this.#connected.has(of)) this.#left.push(of);
  }

  stepped(): Fault | undefined {
    if (this.#left.length === 0) return undefined;
    const jid = this.#left.find((each) => this.#connected.has(each));
    this.#left = [];
    return jid === undefined
      ? undefined
      : { sentence: `the route of ${jid} is closed while its session goes on`, of: jid };
  }
}

/** T1.a, T3 or T4: one of the verdicts that `Messages` comes to. */
class OfMessages implements Watch {
  readonly #sessions: Sessions;
  readonly #messages: Messages;
  readonly #verdict: Verdict;

  constructor(core: Pick<Core, 'standing'>, theorem: 'reach' | 'order' | 'fate') {
    this.#sessions = sessionsOf(core);
    this.#messages = messagesOf(this.#sessions);
    this.#verdict = this.#messages[theorem];
  }

  get premises(): number {
    return this.#verdict.premises;
  }

  moved(transition: Transition): void {
    this.#sessions.moved(transition);
  }

  decision(decision: Decision): undefined {
    this.#messages.decision(decision);
  }

  paused(): void {
    this.#messages.paused();
  }

  stepped(input: Input | AnyOrder, effects: readonly Effect[]): Fault | undefined {
    this.#messages.stepped(input, effects);
    return this.#verdict.fault;
  }
}

/** T3, for what is held in memory: only an answer of the store, or a session that is awaited, can release it. */
class NothingStranded implements Watch {
  premises = 0;
  readonly #core: Pick<Core, 'standing' | 'census'>;
  readonly #sessions: Sessions;
  #lookedAt = -Infinity;
  /** So many stanzas have been reported already. */
  #stranded = 0;

  constructor(core: Pick<Core, 'standing' | 'census'>) {
    this.#core = core;
    this.#sessions = sessionsOf(core);
  }

  moved(transition: Transition): void {
    this.#sessions.moved(transition);
  }

  stepped(input: Input | AnyOrder, effects: readonly Effect[], at?: number): Fault | undefined {
    const sessions = this.#sessions;
    sessions.stepped(input, effects);
    if (at !== undefined && Math.abs(at - this.#lookedAt) < CENSUS_INTERVAL_MS + sessions.size) return undefined;
    if (!sessions.isAtRest) return undefined;
    this.#lookedAt = at ?? 0;
    if (sessions.isAnyAwaited()) return undefined;
    const { held = 0 } = this.#core.census();
    this.premises += 1;
    if (held > this.#stranded) sessions.adopt();
    const isNew = held > this.#stranded && !sessions.isAnyAwaited();
    this.#stranded = isNew ? held : Math.min(held, this.#stranded);
    if (!isNew) return undefined;
    return { sentence: `${held} stanzas are held, and nothing is under way that releases them`, of: '' };
  }
}

/** T8. */
class NothingLeft implements Watch {
  premises = 0;
  readonly #core: Pick<Core, 'census'>;
  readonly #streams = new Set<string>();
  /** Nobody has a stream any more, and it has not been looked at yet what is left. */
  #isDue = false;

  constructor(core: Pick<Core, 'census'>) {
    this.#core = core;
  }

  stepped(input: Input | AnyOrder, effects: readonly Effect[]): Fault | undefined {
    if (input.type === 'stream.opened') this.#isDue = this.#streams.add(input.stream).size > 0;
    if (input.type === 'errand.arrived' && input.errand.type === 'stream.admit')
      this.#isDue = this.#streams.add((input.errand as ShardRequest<'stream.admit'>).stream).size > 0;
    if (input.type === 'stream.lost') this.#streams.delete(input.stream);
    for (const effect of effects) if (effect.type === 'disconnect') this.#streams.delete(effect.stream);
    if (this.#streams.size > 0 || !this.#isDue) return undefined;
    const { streams, resources, requests, farewells, timers } = this.#core.census();
    // What is still under way is nothing that is left.
    if (streams > 0 || requests > 0 || farewells > 0 || timers > 0) return undefined;
    this.#isDue = false;
    this.premises += 1;
    return resources === 0
      ? undefined
      : { sentence: `every stream has ended, and ${resources} resources are left`, of: '' };
  }
}

/** All of them.
 *  @public
 *  @example
 *  watchedTheorems.map(({ name }) => name).includes('presence never closes a route'); // true */
export const watchedTheorems: readonly Monitor[] = [
  {
    name: 'presence never closes a route',
    statement: 'The route of a connected resource stays open, whatever presence it sends.',
    spec: ['THEOREMS T2.a', 'RFC 6121 §8.5.3.1'],
    begin: () => new RouteStays(),
  },
  {
    name: 'a connected resource is reached',
    statement: 'A message for a connected resource that takes messages is written to a client of its account.',
    spec: ['THEOREMS T1.a', 'RFC 6121 §8.5'],
    begin: (core) => new OfMessages(core, 'reach'),
  },
  {
    name: 'stored messages need no presence',
    statement: 'A resource that takes messages is sent the stored ones, or a timer runs at whose end it is.',
    spec: ['THEOREMS T1.e', 'DESIGN D17'],
    begin: (core) => new StoredArrive(core),
  },
  {
    name: "a stream ends with the resource's own goodbye",
    statement:
      'A resource that was available hears that it is not before its stream is closed, '
      + 'and nothing after the closing tag.',
    spec: ['THEOREMS T2.b', 'RFC 6121 §4.5.2', 'RFC 6120 §4.4'],
    begin: (core) => new OwnGoodbye(sessionsOf(core)),
  },
  {
    name: 'a route waits for its rooms',
    statement: 'A session is told that it has left each of its rooms before its stream is closed.',
    spec: ['THEOREMS T2.c', 'XEP-0045 §7.14', 'DESIGN D5'],
    begin: (core) => new RoomGoodbyes(sessionsOf(core)),
  },
  {
    name: 'what one sends to another arrives in order',
    statement:
      'Messages of one stream that nobody has stored come out of another in the order in which they were sent.',
    spec: ['THEOREMS T4', 'RFC 6120 §10.1'],
    begin: (core) => new OfMessages(core, 'order'),
  },
  {
    name: 'every message has one fate',
    statement: 'A message is written to a client, stored or bounced; it is not both read and bounced, or read twice.',
    spec: ['THEOREMS T3', 'DESIGN D7'],
    begin: (core) => new OfMessages(core, 'fate'),
  },
  {
    name: 'nothing is left of those who have gone',
    statement: 'Once every stream has ended and nothing is under way, no resource is left in memory.',
    spec: ['THEOREMS T8', 'DESIGN D1'],
    begin: (core) => new NothingLeft(core),
  },
  {
    name: 'no message is stranded',
    statement: 'Nothing is held in memory unless the store or a client is about to release it.',
    spec: ['THEOREMS T3', 'DESIGN D7'],
    begin: (core) => new NothingStranded(core),
  },
];
