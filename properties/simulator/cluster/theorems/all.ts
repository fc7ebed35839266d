/** T11, as far as it is about failures. Not here: C9 (../../../random/world/homes-apart.ts). @module */
import { accountChanges } from './accounts.ts';
import { inEpochAndOrder, nothingForgotten, oneWriter } from './homes.ts';
import { durableFirst, oneFate, storedBeforeLive } from './messages.ts';
import { oneGoodbye, ownGeneration } from './sessions.ts';
import type { ClusterTheorem } from './theorem.ts';

export const clusterTheorems: readonly ClusterTheorem[] = [
  oneWriter,
  durableFirst,
  inEpochAndOrder,
  nothingForgotten,
  oneFate,
  storedBeforeLive,
  ownGeneration,
  oneGoodbye,
  accountChanges,
];
