/** Watches the cores of a cluster from outside: which home a request to the store comes from, and what becomes of each
 *  request. A request carries its number in a field of its own. @module */
import type { Effect } from '../../../src/core/effect.ts';
import type { HomeRequest, HomeNotice } from '../../../src/core/kernel/shard-request.ts';
import type { HomeConfig } from '../../../src/core/store/shards.ts';
import type { StoreRequest } from '../../../src/core/store/store.ts';
import { nameOf } from './event.ts';
import type { Asked, Request } from './event.ts';
import type { Between } from './node.ts';
import type { Simulation } from './simulation.ts';

type Operation = Request | HomeRequest | HomeNotice;

export const operationOf = (effect: Effect): Operation | undefined =>
  effect.type === 'store' ? effect.operation : undefined;

export const asking = (request: number, operation: Operation): Effect => ({
  type: 'store',
  request,
  operation: operation as StoreRequest,
});

export class Tap {
  readonly requests: Asked[] = [];
  readonly homeOf = new WeakMap<object, HomeConfig>();
  readonly #simulation: Simulation;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  /** @param inner stands between the tap and the core */
  at(home: HomeConfig, inner: Between = (told, step) => step(told)): Between {
    const open = new Map<number, Asked>();
    return (told, step) => {
      const arrived =
        told.type === 'errand.arrived' && 'tapped' in told.errand
          ? this.requests[Number(told.errand.tapped)]
          : undefined;
      if (arrived !== undefined) this.#simulation.tell({ type: 'arrived', asked: arrived, home });
      const answered = told.type === 'store.replied' ? open.get(told.request) : undefined;
      if (answered !== undefined) {
        answered.isAnswered = true;
        this.#simulation.tell({ type: 'answered', asked: answered });
      }
      return inner(told, step).map((effect) => {
        if (effect.type === 'send' || effect.type === 'close')
          this.#simulation.tell({
            type: 'written',
            stream: `${effect.stream} of ${nameOf(home)}`,
            xml: 'xml' in effect ? effect.xml : undefined,
          });
        if (effect.type !== 'store') return effect;
        this.homeOf.set(effect.operation, home);
        const operation = operationOf(effect);
        if (operation?.op !== 'home.ask') return effect;
        const request = { ...operation.errand, tapped: this.requests.length };
        const asked = { number: request.tapped, by: home, shard: operation.shard, request, isAnswered: false };
        this.requests.push(asked);
        open.set(effect.request, asked);
        this.#simulation.tell({ type: 'asked', asked });
        return asking(effect.request, { ...operation, errand: request });
      });
    };
  }
}
