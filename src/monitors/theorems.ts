/** The theorems that a running core is held against (THEOREMS T1 to T8), each as far as it can be seen from one process without keeping what people write.
 *  Not here: the same over all histories (properties/), who watches (monitors.ts). @module */
import { hasties } from '../../machines/watch.ts';
import type { Effect } from '../core/effect.ts';
import type { ShardRequest } from '../core/shard-request.ts';
import type { Input, Order } from '../core/input.ts';
import type { Decision, Fate, Transition } from '../core/observer.ts';
import type { Core } from '../core/server.ts';
import { messageOfRequest } from './arrival.ts';
import type { Fault, Monitor, Watch } from './monitor.ts';
import { Newest } from '../judges/newest.ts';
import { InOrder } from './order.ts';

const attributeOf = (xml: string, name: string): string => new RegExp(`^<[^>]* ${name}="([^"]*)"`).exec(xml)?.[1] ?? '';
const bareOf = (jid: string): string => jid.split('/', 1)[0] ?? jid;

/** Whether `from` and `to` begin alike: most presence goes to others, and is told apart without a copy of any text. */
function isOfOneAccount(xml: string): boolean {
  let from = xml.indexOf(' from="') + 7;
  let to = xml.indexOf(' to="') + 5;
  for (; xml[from] === xml[to]; from += 1, to += 1) if (xml[from] === '/' || xml[from] === '"') return true;
  // A bare JID beside a full one.
  return '/"'.includes(xml[from] ?? '') && '/"'.includes(xml[to] ?? '');
}

/** T2.b, T2.d. */
class Goodbye implements Watch {
  premises = 0;
  readonly #core: Pick<Core, 'standing'>;
  readonly #available = new Map<string, string>();
  readonly #closed = new Set<string>();

  constructor(core: Pick<Core, 'standing'>) {
    this.#core = core;
  }

  /** The session goes on over another stream, and this one ends with an error (XEP-0198 §5). */
  moved({ machine, of, event }: Transition): void {
    if (machine === 'stream' && event.type === 'session.taken') this.#available.delete(of);
  }

  stepped(input: Input | Order, effects: readonly Effect[]): Fault | undefined {
    let fault: Fault | undefined;
    for (const effect of effects) fault ??= this.#judge(effect);
    if (input.type === 'stream.lost') {
      this.#available.delete(input.stream);
      this.#closed.delete(input.stream);
    }
    return fault;
  }

  #judge(effect: Effect): Fault | undefined {
    if (effect.type !== 'send' && effect.type !== 'close') return undefined;
    const { stream } = effect;
    if (this.#closed.size > 0 && this.#closed.has(stream)) return { sentence: `${stream} is sent something after its closing tag`, of: stream };
    if (effect.type === 'send') return void (effect.xml.startsWith('<presence') && isOfOneAccount(effect.xml) && this.#note(stream, effect.xml));
    this.#closed.add(stream);
    const jid = this.#available.get(stream);
    if (jid !== undefined) this.premises += 1;
    return jid === undefined || jid === '' ? undefined : { sentence: `${jid} is closed and was not told that it is unavailable`, of: jid };
  }

  /** Its own presence, as its server shows it to a resource (RFC 6121 §4.2.2, §4.5.2). */
  #note(stream: string, xml: string): void {
    const from = attributeOf(xml, 'from');
    if (bareOf(from) !== bareOf(attributeOf(xml, 'to'))) return;
    const isAvailable = attributeOf(xml, 'type') === '';
    // Who has become available is looked up once; another resource of the account is somebody else.
    if (isAvailable && this.#core.standing(stream)[0]?.jid === from) this.#available.set(stream, from);
    else if (!isAvailable && this.#available.get(stream) === from) this.#available.set(stream, '');
  }
}

/** T2.a. */
class RouteStays implements Watch {
  premises = 0;
  /** Full JIDs whose sessions are connected. */
  readonly #connected = new Set<string>();
  #left: string[] = [];

  moved({ machine, of, from, to }: Transition): void {
    if (machine === 'session') {
      if (to === 'connected' || to === 'resumable') this.#connected.add(of);
      else this.#connected.delete(of);
    }
    if (machine === 'presence' && from !== to) this.premises += 1;
    // A route whose stream is lost is kept, too, until its session ends.
    if (machine === 'route' && from === 'open' && (to === 'closed' || to === 'draining')) this.#left.push(of);
  }

  stepped(): Fault | undefined {
    if (this.#left.length === 0) return undefined;
    const jid = this.#left.find((each) => this.#connected.has(each));
    this.#left = [];
    return jid === undefined ? undefined : { sentence: `the route of ${jid} is closed while its session goes on`, of: jid };
  }
}

/** T2.c. */
class RoomsAnswer implements Watch {
  premises = 0;
  /** By full JID that has asked rooms to let it in, those that owe an answer to its present session; gone with its route. */
  readonly #owed = new Map<string, Set<string>>();
  /** Sessions that have ended in order in this step: their routes have all the time that there is. */
  readonly #ended = new Set<string>();
  #fault: Fault | undefined;

  moved({ machine, of, event, from, to, effects }: Transition): void {
    if (machine === 'farewell') this.#note(of, event.type === 'session.replaced' || to === 'none' ? 'settleAnswer' : effects.find(({ type }) => type === 'oweAnswer')?.type);
    if (machine === 'session' && from !== to && to === 'ended' && event.type === 'stream.ended') this.#ended.add(of);
    if (machine !== 'route' || from === to) return;
    const rooms = this.#owed.get(of);
    if (to !== 'closed' || rooms === undefined) return;
    this.premises += 1;
    this.#owed.delete(of);
    const [room] = rooms;
    if (room !== undefined && (!hasties.has(event.type) || this.#ended.has(of))) this.#fault ??= { sentence: `the route of ${of} is closed, and ${room} has not said goodbye`, of };
  }

  stepped(): Fault | undefined {
    if (this.#ended.size > 0) this.#ended.clear();
    if (this.#fault === undefined) return undefined;
    const fault = this.#fault;
    this.#fault = undefined;
    return fault;
  }

  #note(of: string, what: string | undefined): void {
    if (what === undefined) return;
    const at = of.lastIndexOf(' ');
    const [full, room] = [of.slice(0, at), of.slice(at + 1)];
    if (what === 'oweAnswer') this.#owed.set(full, (this.#owed.get(full) ?? new Set()).add(room));
    else this.#owed.get(full)?.delete(room);
  }
}

/** T1.a. */
class Reached implements Watch {
  premises = 0;

  decision({ type, to, isToFull, routes, reach }: Decision): Fault | undefined {
    if (type !== 'chat' && type !== 'normal') return undefined;
    const open = routes.filter(({ isDraining }) => !isDraining);
    const isThere = isToFull && open.some(({ jid }) => jid === to);
    if (!isThere && (isToFull || !open.some(({ hasOptedOut }) => !hasOptedOut))) return undefined;
    this.premises += 1;
    // What a privacy list denies is answered or dropped, and never stored (XEP-0016 §2.14).
    return reach === 'store' ? { sentence: `a message to ${to} is stored although a connected resource takes it`, of: to } : undefined;
  }
}

/** How often a message has come, and how many fates there were. */
interface Come {
  readonly id: string;
  readonly from: string;
  come: number;
  settled: number;
}

/** T3, for messages that have an id. */
class OneFate implements Watch {
  premises = 0;
  /** By who has sent it and its id; the oldest give way. */
  #messages = new Newest<Come>(10_000);
  /** By id, messages that wait for their turn: until then nobody says whose they are. */
  #waiting = new Newest<number>(10_000);
  #touched: Fate[] = [];

  fate(fate: Fate): undefined {
    const { type, id, from } = fate;
    if (id !== undefined && from !== undefined && type !== 'groupchat' && type !== 'error') this.#touched.push(fate);
  }

  paused(): void {
    this.#messages = new Newest(10_000);
    this.#waiting = new Newest(10_000);
    this.#touched = [];
  }

  /** A fate may be told in the same step in which the message has come. */
  stepped(input: Input | Order): Fault | undefined {
    // What has not left is decided about once more, though it counted as delivered.
    if (input.type === 'stream.unsent') this.#messages = new Newest(10_000);
    const attrs = input.type === 'stream.element' && input.element.name === 'message' ? input.element.attrs : messageOfRequest(input);
    const come = attrs && this.#note(attrs);
    if (this.#touched.length === 0) return undefined;
    let fault: Fault | undefined;
    for (const { id = '', from = '', to, fate } of this.#touched) {
      const message = come?.id === id && come.from === from ? come : this.#messages.get(`${from} ${id}`);
      if (message === undefined) continue;
      this.premises += 1;
      message.settled += 1;
      if (message.settled > message.come && this.#hasWaited(id)) message.come += 1;
      if (message.settled > message.come) fault ??= { sentence: `message ${id} to ${to} is ${fate}, and had a fate already`, of: from };
    }
    this.#touched = [];
    return fault;
  }

  #note({ id, from, type }: Readonly<Record<string, string | undefined>>): Come | undefined {
    if (id === undefined || type === 'groupchat' || type === 'error') return undefined;
    if (from === undefined) return void this.#waiting.set(id, (this.#waiting.get(id) ?? 0) + 1);
    const name = `${from} ${id}`;
    let message = this.#messages.get(name);
    if (message === undefined) this.#messages.set(name, message = { id, from, come: 0, settled: 0 });
    message.come += 1;
    return message;
  }

  #hasWaited(id: string): boolean {
    const count = this.#waiting.get(id) ?? 0;
    if (count > 0) this.#waiting.set(id, count - 1);
    return count > 0;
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

  stepped(input: Input | Order, effects: readonly Effect[]): Fault | undefined {
    if (input.type === 'stream.opened') this.#isDue = this.#streams.add(input.stream).size > 0;
    if (input.type === 'errand.arrived' && input.errand.type === 'stream.admit') this.#isDue = this.#streams.add((input.errand as ShardRequest<'stream.admit'>).stream).size > 0;
    if (input.type === 'stream.lost') this.#streams.delete(input.stream);
    for (const effect of effects) if (effect.type === 'disconnect') this.#streams.delete(effect.stream);
    if (this.#streams.size > 0 || !this.#isDue) return undefined;
    const { streams, resources, requests, farewells, timers } = this.#core.census();
    // What is still under way is nothing that is left.
    if (streams > 0 || requests > 0 || farewells > 0 || timers > 0) return undefined;
    this.#isDue = false;
    this.premises += 1;
    return resources === 0 ? undefined : { sentence: `every stream has ended, and ${resources} resources are left`, of: '' };
  }
}

/** All of them.
 *  @public
 *  @example
 *  watchedTheorems.map(({ name }) => name).includes('presence never closes a route'); // true */
export const watchedTheorems: readonly Monitor[] = [
  {
    name: 'presence never closes a route', statement: 'The route of a connected resource stays open, whatever presence it sends.',
    spec: ['THEOREMS T2.a', 'RFC 6121 §8.5.3.1'], begin: () => new RouteStays(),
  },
  {
    name: 'a connected resource is reached', statement: 'A message for a connected resource that takes messages is not stored instead.',
    spec: ['THEOREMS T1.a', 'RFC 6121 §8.5'], begin: () => new Reached(),
  },
  {
    name: 'a stream ends with the resource\'s own goodbye', statement: 'A resource that was available hears that it is not before its stream is closed, and nothing after the closing tag.',
    spec: ['THEOREMS T2.b', 'RFC 6121 §4.5.2', 'RFC 6120 §4.4'], begin: (core) => new Goodbye(core),
  },
  {
    name: 'a route waits for its rooms', statement: 'The route of a resource stays until each of its rooms has said goodbye, or until the time is over or the connection is lost.',
    spec: ['THEOREMS T2.c', 'XEP-0045 §7.14', 'DESIGN D5'], begin: () => new RoomsAnswer(),
  },
  {
    name: 'what one sends to another arrives in order', statement: 'Messages of one stream that nobody has stored come out of another in the order in which they were sent.',
    spec: ['THEOREMS T4', 'RFC 6120 §10.1'], begin: () => new InOrder(),
  },
  {
    name: 'every message has one fate', statement: 'A message of a client is delivered, stored, bounced, routed or dropped by a rule; one of these, and once.',
    spec: ['THEOREMS T3', 'DESIGN D7'], begin: () => new OneFate(),
  },
  {
    name: 'nothing is left of those who have gone', statement: 'Once every stream has ended and nothing is under way, no resource is left in memory.',
    spec: ['THEOREMS T8', 'DESIGN D1'], begin: (core) => new NothingLeft(core),
  },
];
