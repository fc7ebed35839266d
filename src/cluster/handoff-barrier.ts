/** Brings a home that moves to rest, however much is sent to it. Errands of other homes are left for its successor. Those of homes that move themselves are
 *  taken until it packs: two would wait for each other's answers. Not here: its states (machines/home.ts), what it takes along (src/core/homes/handoff-state.ts). @module */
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

  /** An errand comes while the home settles. A survey changes nothing, and a room that this home has written to may wait for it. */
  receive(node: string, arrival: Arrival): void {
    const { errand: request, from: [shard, epoch] } = arrival;
    if (request.type !== 'rooms.survey' && this.#moving.get(shard) !== epoch) this.#waiting.push([node, arrival]);
    else this.#take(node, arrival);
  }

  /** Another home settles. */
  noteMoving([shard, epoch]: Arrival['from']): void {
    this.#moving.set(shard, epoch);
    for (const [node, arrival] of this.#waiting.splice(0)) this.receive(node, arrival);
  }

  /** Rest does not come, perhaps because of something that waits here. */
  takeAll(): void {
    for (const [node, arrival] of this.#waiting.splice(0)) this.#take(node, arrival);
  }
}
