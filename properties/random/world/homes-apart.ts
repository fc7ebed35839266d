/** C9: two nodes that look like one core, for the theorems over random histories. Each account has a home of its own,
 *  and sockets go to the nodes in turn. Nothing fails, and frames and notes take no time. Spec: THEOREMS T11.
 *  @module */
import { Node } from '../../../src/cluster/node/node.ts';
import type { NodeOrder } from '../../../src/cluster/node/node.ts';
import type { Effect } from '../../../src/core/effect.ts';
import { standardFeatures } from '../../../src/core/modules/features/all.ts';
import type { AnyOrder, Input, StreamId } from '../../../src/core/input.ts';
import type { ShardRequest } from '../../../src/core/kernel/shard-request.ts';
import { unpack } from '../../../src/core/xml/packed.ts';
import { tell } from '../../../src/core/traces/recording.ts';
import { createCore } from '../../../src/core/server.ts';
import type { Census, Core } from '../../../src/core/server.ts';
import { shardOf } from '../../../src/core/store/shards.ts';
import type { StoreReply } from '../../../src/core/store/store.ts';
import { NAMES } from '../arbitrary/history.ts';
import type { HandoverObserver } from './node-watch.ts';
import { historyConfig, type CoreMaker, type Wanted } from './world.ts';
import { Notes, isForNotes } from './notes.ts';

type Name = 'a' | 'b';
type Addressed = readonly [Name, Input | AnyOrder | NodeOrder];

const DOMAIN = 'localhost';
const names = ['a', 'b'] as const;
const nameAt = (turn: number): Name => (turn % 2 === 0 ? 'a' : 'b');
const fewestShards = (shards: number): number =>
  new Set(NAMES.map((name) => shardOf(`${name}@${DOMAIN}`, shards))).size === NAMES.length
    ? shards
    : fewestShards(shards + 1);
const shards = fewestShards(1);

class Pair {
  readonly nodes: Readonly<Record<Name, Node>>;
  readonly observers = new Set<HandoverObserver>();
  readonly #notes = new Notes();
  readonly #edges = new Map<StreamId, Name>();
  readonly #requests: (readonly [Name, number])[] = [];
  readonly #timers = new Map<string, Addressed>();
  readonly #waiting: Addressed[] = [];

  constructor(wanted: Wanted) {
    const node = (): Node =>
      new Node({
        shards,
        coreOf: (home) => this.#watched(createCore({ ...historyConfig, ...wanted, home }, standardFeatures)),
      });
    this.nodes = { a: node(), b: node() };
    for (const name of names)
      this.#waiting.push([name, { type: 'node.joined', name }], [name, { type: 'nodes.met', names }]);
    for (let shard = 0; shard < shards; shard += 1)
      this.#waiting.push([nameAt(shard), { type: 'shard.taken', shard, epoch: 1 }]);
  }

  step(input: Input | AnyOrder, at: number): readonly Effect[] {
    const effects: Effect[] = [];
    this.#waiting.push(this.#addressed(input));
    // Each node reads the configuration.
    if (input.type === 'groups.changed') this.#waiting.push(['b', input]);
    for (const [name, told] of this.#waiting) {
      for (const effect of this.nodes[name].step(told, at)) effects.push(...this.#outside(name, effect));
      for (const { to, frame } of this.nodes[name].frames())
        this.#waiting.push([to as Name, { type: 'frame.received', from: name, frame }]);
    }
    this.#waiting.length = 0;
    return effects;
  }

  /** The same core, with each stanza that another home brings it told to the observers. */
  #watched(core: Core): Core {
    const step = (input: Input | AnyOrder, at: number): readonly Effect[] => {
      const request = input.type === 'errand.arrived' ? (input.errand as ShardRequest) : undefined;
      if (request !== undefined && 'stanza' in request) {
        const xml = request.type === 'headline.deliver' ? request.xml : unpack(request.stanza).toString();
        for (const to of 'recipients' in request ? request.recipients : 'to' in request ? [request.to] : [])
          for (const observer of this.observers) observer.onHandover?.(to, xml);
      }
      return tell(core, input, at);
    };
    return { ...core, step, order: step };
  }

  #addressed(input: Input | AnyOrder): Addressed {
    if (input.type === 'stream.opened') this.#edges.set(input.stream, nameAt(this.#edges.size));
    if ('stream' in input) return [this.#edges.get(input.stream) ?? 'a', input];
    if (!('request' in input)) return ('timer' in input ? this.#timers.get(input.timer) : undefined) ?? ['a', input];
    const [name = 'a', request = 0] = this.#requests[input.request] ?? [];
    return [name, { ...input, request }];
  }

  #outside(name: Name, effect: Effect): readonly Effect[] {
    if (effect.type === 'disconnect') this.#waiting.push([name, { type: 'stream.lost', stream: effect.stream }]);
    if ('timer' in effect) {
      // The timer's name begins as it does in one core, without the shard.
      const timer = `${effect.timer.replace(/^(\S+) (.*)/s, '$2 $1')} ${name}`;
      this.#timers.set(timer, [name, { type: 'timer.fired', timer: effect.timer }]);
      return [{ ...effect, timer }];
    }
    if (!('request' in effect)) return [effect];
    const operation = effect.type === 'store' ? (effect.operation as { readonly op: string }) : undefined;
    if (operation === undefined || !isForNotes(operation))
      return [{ ...effect, request: this.#requests.push([name, effect.request]) - 1 }];
    this.#waiting.push([
      name,
      { type: 'store.replied', request: effect.request, reply: this.#notes.perform(operation) as StoreReply },
    ]);
    return [];
  }
}

export const homesApart: CoreMaker = (wanted = {}) => {
  const pair = new Pair(wanted);
  const { a, b } = pair.nodes;
  return {
    step: (input, at) => pair.step(input, at),
    order: (order, at) => pair.step(order, at),
    observe(observer) {
      const stops = [a.observe(observer), b.observe(observer), () => pair.observers.delete(observer)];
      pair.observers.add(observer);
      return () => stops.forEach((stop) => stop());
    },
    census() {
      const [sum, other] = [{ ...a.census() }, b.census()];
      for (const key of Object.keys(sum) as (keyof Census)[]) sum[key] = (sum[key] ?? 0) + (other[key] ?? 0);
      return sum;
    },
    standing: (stream) => [...a.standing(stream), ...b.standing(stream)],
    places: () => [...a.places(), ...b.places()],
    waiting: () => [...a.waiting(), ...b.waiting()],
    waitingMessages: () => [...a.waitingMessages(), ...b.waitingMessages()],
    sessions: (account) => [...a.sessions(account), ...b.sessions(account)],
    links: () => [...a.links(), ...b.links()],
    sight: (watcher, contact) => a.sight(watcher, contact),
  };
};
