/** Every theorem of the simulation that one run can show. @module */
import type { Theorem } from '../theorem.ts';
import { archives, privateCopies, retention } from './archives.ts';
import { conservation, programs, promptness, setAside } from './conservation.ts';
import { explanations } from './explanations.ts';
import { followUps, refusals } from './follow-ups.ts';
import { foreignServers } from './foreign.ts';
import { boundedDrain, echo, goodbye } from './goodbyes.ts';
import { integrity } from './integrity.ts';
import { operationsAnswered } from './operations.ts';
import { order } from './order.ts';
import { authenticity, beliefs, blocking, strangers, toldOnce } from './presence.ts';
import { discreet, notWoken } from './push-restraint.ts';
import { woken } from './push.ts';
import { choice, coming, copies, reach } from './reach.ts';
import { once } from './repetitions.ts';
import { monitors, noErrors, nothingLeft, nothingStranded } from './resources.ts';
import { survival } from './restarts.ts';
import { answers, continuity, liveness, resumption } from './sessions.ts';
import { lasting, notHidden, wokenAtEnd } from './sleeping.ts';
import { specified } from './specified.ts';
import { occupants, roomMessages, rosters } from './views.ts';

/** The two guarantees first, then by number. At a rest they are judged in this order. */
export const theorems: readonly Theorem[] = [
  ...specified,
  reach,
  choice,
  coming,
  goodbye,
  echo,
  boundedDrain,
  conservation,
  promptness,
  once,
  setAside,
  programs,
  nothingStranded,
  answers,
  operationsAnswered,
  foreignServers,
  order,
  roomMessages,
  strangers,
  authenticity,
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
  copies,
  archives,
  privateCopies,
  retention,
  integrity,
  woken,
  notWoken,
  discreet,
  lasting,
  wokenAtEnd,
  notHidden,
  survival,
  // Last: where a server is wrong, the theorem about what clients read names the fault better.
  explanations,
  refusals,
  followUps,
];
