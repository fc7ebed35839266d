/** Every theorem of the simulation that one run can show. @module */
import type { Theorem } from '../theorem.ts';
import { absentMembers } from './absent-members.ts';
import { application } from './application.ts';
import { archives, privateCopies, retention } from './archives.ts';
import { explanations } from './explanations.ts';
import { followUps, refusals } from './follow-ups.ts';
import { foreignServers } from './foreign.ts';
import { integrity } from './integrity.ts';
import { operationsAnswered } from './operations.ts';
import { beliefs, blocking, strangers, toldOnce } from './presence.ts';
import { discreet, notWoken } from './push-restraint.ts';
import { wokenAcrossRestarts } from './push-restarts.ts';
import { woken } from './push.ts';
import { monitors, noErrors, nothingLeft, nothingStranded } from './resources.ts';
import { answers, continuity, liveness, resumption } from './sessions.ts';
import { specified } from './specified.ts';
import { occupants, roomMessages, rosters } from './views.ts';
import { subscribers } from './subscribers.ts';

/** The specification first, then the other judges by number. At a rest they are judged in this order. */
export const theorems: readonly Theorem[] = [
  ...specified,
  subscribers,
  nothingStranded,
  answers,
  operationsAnswered,
  foreignServers,
  roomMessages,
  strangers,
  beliefs,
  toldOnce,
  occupants,
  rosters,
  continuity,
  liveness,
  nothingLeft,
  resumption,
  blocking,
  noErrors,
  monitors,
  archives,
  privateCopies,
  retention,
  integrity,
  woken,
  wokenAcrossRestarts,
  absentMembers,
  application,
  notWoken,
  discreet,
  // Last: where a server is wrong, the theorem about what clients read names the fault better.
  explanations,
  refusals,
  followUps,
];
