/** Where errands come in. Those for one bare JID are done in their order, as the stanzas of a stream are: messages for the store may follow each other, and
 *  anything else waits for what came before. Spec: RFC 6120 §10.1. Not here: what is done (errands.ts). @module */
import type { Errand } from '../errand.ts';
import type { Home } from '../home.ts';
import type { Input, Order } from '../input.ts';
import type { Kernel } from '../kernel.ts';
import { isForStore } from '../messages/deliver.ts';
import { DOOR, FIRST_SHARD, shardOf } from '../shards.ts';
import { parseJid } from '../stanzas/jid.ts';
import { isTask } from '../task.ts';
import type { Task } from '../task.ts';
import { pack, unpack } from '../xml/packed.ts';
import { errands } from './errands.ts';
import { passOn } from './newcomers.ts';

interface Arrival {
  readonly id: number;
  readonly errand: Errand;
}

interface Lane {
  readonly waiting: Arrival[];
  tasks: number;
  isStoring: boolean;
  isProceeding: boolean;
}

export class Desk {
  readonly #kernel: Kernel;
  readonly #home: Home;
  readonly #lanes = new Map<string, Lane>();

  constructor(kernel: Kernel, home: Home) {
    this.#kernel = kernel;
    this.#home = home;
  }

  /** @returns false for what any core does by itself */
  take(told: Input | Order): boolean {
    if (told.type !== 'errand.arrived') return this.#home.config.shard === DOOR && this.#passOn(told);
    const arrival = told as Arrival;
    if (!('to' in arrival.errand)) this.#begin(arrival, () => {});
    else {
      const [name = ''] = arrival.errand.to.split('/', 1);
      const lane = this.#lanes.get(name) ?? { waiting: [], tasks: 0, isStoring: false, isProceeding: false };
      this.#lanes.set(name, lane);
      lane.waiting.push(arrival);
      this.#proceed(name, lane);
    }
    return true;
  }

  /** What concerns an account goes from the door to its home. */
  #passOn(told: Input | Order): boolean {
    const [kernel, home] = [this.#kernel, this.#home];
    const { shards } = home.config;
    if (told.type === 'sasl.succeeded') {
      const stream = kernel.streams.get(told.stream);
      if (stream !== undefined) passOn(kernel, home, stream, told);
    } else if (told.type === 'account.removing') {
      const { account } = told;
      const removal = home.ask(shardOf(account, shards), { type: 'account.remove', account });
      kernel.run(removal, (isRemoved) => kernel.onRemoval?.({ account, outcome: isRemoved ? 'removed' : 'unknown' }), () => kernel.onRemoval?.({ account, outcome: 'failed' }));
    } else if (told.type === 'password.changed') kernel.run(home.ask(shardOf(told.account, shards), { type: 'account.bar', account: told.account }));
    else if (told.type === 'stanza.submitted') {
      const from = parseJid(told.element.attrs.from ?? '');
      kernel.run(home.ask(from === undefined || home.has(from) ? FIRST_SHARD : home.shardOf(from), { type: 'stanza.submit', stanza: pack(told.element) }));
    } else return false;
    return true;
  }

  #proceed(name: string, lane: Lane): void {
    if (lane.isProceeding) return;
    lane.isProceeding = true;
    const done = (): void => {
      lane.tasks -= 1;
      this.#proceed(name, lane);
    };
    for (let next = lane.waiting[0]; next !== undefined && (lane.tasks === 0 || (lane.isStoring && this.#isForStore(next))); next = lane.waiting[0]) {
      lane.waiting.shift();
      const isFirst = (lane.tasks += 1) === 1;
      this.#begin(next, done);
      if (isFirst && lane.tasks > 0) lane.isStoring = this.#isForStore(next);
    }
    lane.isProceeding = false;
    if (lane.tasks === 0) this.#lanes.delete(name);
  }

  #isForStore({ errand }: Arrival): boolean {
    return errand.type === 'stanza.route' && errand.doubtedSince === undefined && isForStore(this.#kernel, unpack(errand.stanza));
  }

  /** An errand at which an invariant breaks has failed, as has one that only a later release knows; the others go on. */
  #begin({ id, errand }: Arrival, done: () => void): void {
    const [kernel, home] = [this.#kernel, this.#home];
    let isAnswered = false;
    const answer = (reply?: unknown): void => {
      if (isAnswered) return;
      isAnswered = true;
      home.tell({ op: 'home.answer', errand: id, reply });
      done();
    };
    const work = errands[errand.type] as ((kernel: Kernel, errand: Errand, home: Home) => unknown) | undefined;
    if (work === undefined) return answer();
    try {
      const result = work(kernel, errand, home);
      if (isTask(result)) kernel.run(result as Task<unknown>, (reply) => answer(reply ?? null), answer);
      else answer(result ?? null);
    } catch (error) {
      kernel.effects.push({ type: 'report', stream: undefined, error });
      answer();
    }
  }
}
