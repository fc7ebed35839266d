/** The handoff barrier brings a home that moves to rest, however much is sent to it. Requests of other homes are left
 *  for its successor. Those of homes that move themselves are taken until it writes its handoff state: otherwise two
 *  homes would wait for each other's answers. Not here: the home's states (machines/server/home.ts), what it hands over
 *  (src/core/homes/handoff-state.ts). @module */
import type { FromHome } from './envelope.ts';

type Arrival = Extract<FromHome, { type: 'errand' }>;

export class HandoffBarrier {
  readonly #take: (node: string, arrival: Arrival) => void;
  /** By shard, the epoch of the last home that has said that it moves. */
  readonly #moving = new Map<number, number>();
  readonly #waiting: (readonly [string, Arrival])[] = [];

  constructor(take: (node: string, arrival: Arrival) => void) {
    this.#take = take;
  }

  /** Takes or holds a request that arrives while the home settles. A survey of rooms is taken: it changes nothing, and
   *  a room that this home has written to may wait for it. */
  receive(node: string, arrival: Arrival): void {
    const {
      errand: request,
      from: [shard, epoch],
    } = arrival;
    if (request.type !== 'rooms.survey' && this.#moving.get(shard) !== epoch) this.#waiting.push([node, arrival]);
    else this.#take(node, arrival);
  }

  /** Notes that another home is moving, and takes its held requests. */
  noteMoving([shard, epoch]: Arrival['from']): void {
    this.#moving.set(shard, epoch);
    for (const [node, arrival] of this.#waiting.splice(0)) this.receive(node, arrival);
  }

  /** Takes all held requests, since one of them may be what keeps the home from coming to rest. */
  takeAll(): void {
    for (const [node, arrival] of this.#waiting.splice(0)) this.#take(node, arrival);
  }
}
