/** The models of the functions of `waystate/machines`. test/properties/models/decisions.long.test.ts fails for a
 *  function that has none, or whose model refutes no wrong variant of it. @module */
import { accountWalks } from './account.ts';
import { accountsStoresAgree, streamManagementCounts } from './accounts-parts.ts';
import { accountsSurviveCrashes } from './accounts.ts';
import { actorsLikeSteps, watchedActors } from './actors.ts';
import { connectionLosesNothing, hubKeepsItsTheorems } from './chat.ts';
import type { Decision } from './decision.ts';
import { possibleCounts, stepsOfMachines } from './machines.ts';
import { recipientsOfResources, tablesOfDelivery } from './recipients.ts';
import { resourceSaysGoodbye } from './resource.ts';

export const decisions: readonly Decision[] = [
  tablesOfDelivery,
  recipientsOfResources,
  resourceSaysGoodbye,
  accountWalks,
  accountsSurviveCrashes,
  accountsStoresAgree,
  streamManagementCounts,
  actorsLikeSteps,
  watchedActors,
  stepsOfMachines,
  possibleCounts,
  connectionLosesNothing,
  hubKeepsItsTheorems,
];
