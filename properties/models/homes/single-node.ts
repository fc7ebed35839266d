/** One node with a home for each shard in a model's world, which moves and kills these homes.
 *  Spec: src/cluster/node/cluster.ts. Not here: several nodes, frames and leases (../../simulator/cluster). @module */
import type { NodeOrder } from '../../../src/cluster/node/node.ts';
import type { Feature } from '../../../src/core/kernel/feature.ts';
import { shardOf } from '../../../src/core/store/shards.ts';
import { reshardNotes } from '../../../src/stores/reshard.ts';
import { nodeWrapper, tellNode } from '../../simulator/cluster/node.ts';
import type { CoreWrapper } from '../../simulator/environment/server.ts';
import { serverOf } from '../../simulator/perform/cast.ts';
import type { World } from '../../simulator/world.ts';
import type { ModelRun } from '../run.ts';

const tell = (world: World, order: NodeOrder): void => tellNode(serverOf(world, 0).server, order);

/** How long each phase of a move is given, in milliseconds: longer than a home waits for other servers. */
const PHASE_MS = 1_500;

export class SingleNode {
  readonly shards: number;
  readonly wrapCore: CoreWrapper;
  #epoch = 0;
  /** By shard, how many more steps its home makes before it hangs. */
  readonly #stepsLeft = new Map<number, number>();

  constructor(shards: number, extensions?: readonly Feature[]) {
    this.shards = shards;
    const betweenOf: Parameters<typeof nodeWrapper>[1] =
      ({ shard }) =>
      (told, step) => {
        const left = this.#stepsLeft.get(shard) ?? Infinity;
        this.#stepsLeft.set(shard, left - 1);
        return left > 0 ? step(told) : [];
      };
    this.wrapCore = nodeWrapper(shards, betweenOf, undefined, extensions);
  }

  shardOf(bare: string): number {
    return shardOf(bare, this.shards);
  }

  /** Opens all homes. */
  join(world: World): void {
    tell(world, { type: 'node.joined', name: 'a' });
    for (let shard = 0; shard < this.shards; shard += 1) this.open(world, shard);
  }

  /** Gives a shard a new home. One that it still has ends without a word.
   *  @param steps after how many steps the new home hangs */
  open(world: World, shard: number, steps = Infinity): void {
    this.hang(shard, steps);
    tell(world, { type: 'shard.taken', shard, epoch: (this.#epoch += 1) });
  }

  /** The home of a shard does nothing more after so many steps. */
  hang(shard: number, steps: number): void {
    this.#stepsLeft.set(shard, steps);
  }

  /** Ends all homes, and opens them again.
   *  @param isInOrder they hand their state over; otherwise they are killed
   *  @param whileDown work on the store, which takes no simulated time */
  async restart(world: World, isInOrder: boolean, whileDown: () => Promise<void>): Promise<void> {
    const shards = [...Array(this.shards).keys()];
    for (const shard of shards) {
      if (isInOrder) tell(world, { type: 'shard.draining', shard, isMoving: true });
      else this.hang(shard, 0);
    }
    await world.loop.pass(PHASE_MS);
    for (const shard of isInOrder ? shards : []) tell(world, { type: 'shard.closing', shard });
    await world.loop.pass(PHASE_MS);
    await whileDown();
    const { direct } = serverOf(world, 0).disk;
    await reshardNotes(direct, this.shards);
    for (const shard of shards) this.open(world, shard);
  }

  /** Moves a shard in order. It has its next home after three seconds. */
  async move(world: World, shard: number): Promise<void> {
    tell(world, { type: 'shard.draining', shard, isMoving: true });
    await world.loop.pass(PHASE_MS);
    tell(world, { type: 'shard.closing', shard });
    await world.loop.pass(PHASE_MS);
    this.open(world, shard);
  }
}

/** With two shards Juliet is alone at her home. With three she shares it with the nurse, and the hall has its own. */
export const someHomes = (run: ModelRun, extensions?: readonly Feature[]): SingleNode =>
  new SingleNode(run.random.pick([2, 3]), extensions);
