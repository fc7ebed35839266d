/** Carries out an act, at once or at the step of a core at which it is aimed. @module */
import type { Act, Kind } from '../generator/acts.ts';
import type { World } from '../world.ts';
import { deviceOf, homeOf, serverOf } from './cast.ts';
import type { Performers } from './cast.ts';
import { claims } from './claims.ts';
import { byClients } from './clients.ts';
import { inConversations } from './conversations.ts';
import { injected } from './injected.ts';
import { byOperator } from './operator.ts';
import { bySubscribers } from './subscriptions.ts';

const performers: Performers<Kind> = {
  ...byClients,
  ...injected,
  ...byOperator,
  ...claims,
  ...inConversations,
  ...bySubscribers,
};

/** @param number the place of the act in its history */
export function perform(world: World, act: Act, number: number): void {
  const performer = performers[act.do] as (world: World, act: Act, id: string) => void;
  const run = (): void => performer(world, act, `m${number}`);
  if (!('step' in act) || !act.step) return run();
  const site = 'by' in act ? homeOf(world, deviceOf(world, act.by)) : serverOf(world, act.server ?? 0);
  site.before(act.step, act.isAtStore === true, run);
}
