/** Starts a world in which the accounts and rooms are spread over homes, for models that hold there as in one core.
 *  Not here: homes that move (moved.ts). @module */
import type { Settings } from '../../simulator/generator/settings.ts';
import type { World, Wrappers } from '../../simulator/world.ts';
import type { ModelRun } from '../run.ts';
import { SingleNode } from './single-node.ts';

/** With two shards Juliet is alone at her home. With three she shares it with the nurse, and the hall has its own. */
export const someHomes = (run: ModelRun): SingleNode => new SingleNode(run.random.pick([2, 3]));

/** @param node undefined for one core */
export async function startOn(
  run: ModelRun,
  node: SingleNode | undefined,
  settings: Partial<Settings>,
  wrappers: Wrappers = {},
): Promise<World> {
  if (node === undefined) return run.start(settings, wrappers);
  const world = await run.start(settings, { ...wrappers, wrapCore: node.wrapCore });
  run.say(`${node.shards} shards`);
  node.join(world);
  await run.rest();
  return world;
}
