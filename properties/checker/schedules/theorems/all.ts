/** The theorems by which schedules are judged. @module */
import { everyDevice } from './archive.ts';
import { aboutPeople, unblocked, undisturbed } from './evidence.ts';
import { boundedDrain, orderAtTheEnd, ownGeneration, roomBeforeClose, roomsAreHeard, toldAcross } from './farewells.ts';
import { presenceDecidesNothing } from './messages.ts';
import { mayAct, noLeak, nothingBroken, nothingLeft, noTrace, oneGoodbye, reachesWhoComes } from './presence.ts';
import { blockedIsSilent } from './privacy.ts';
import { acknowledgedIsReceived, goesOn, nobodyIsTold, fatesFirst, oneOwner } from './returns.ts';
import {
  goodbyeFirst,
  inOrder,
  keptForShown,
  nothingLost,
  reachesEligible,
  storedNeedNoPresence,
} from './specified.ts';
import type { ScheduleTheorem } from './theorem.ts';

/** What is judged of each schedule of one server. */
export const localTheorems: readonly ScheduleTheorem[] = [
  reachesEligible,
  presenceDecidesNothing,
  mayAct,
  storedNeedNoPresence,
  reachesWhoComes,
  goodbyeFirst,
  nothingLost,
  keptForShown,
  inOrder,
  noLeak,
  noTrace,
  oneGoodbye,
  nothingLeft,
  nothingBroken,
  everyDevice,
  acknowledgedIsReceived,
  goesOn,
  nobodyIsTold,
  fatesFirst,
  oneOwner,
];

/** What is judged of each schedule of two servers. */
export const federatedTheorems: readonly ScheduleTheorem[] = [
  reachesEligible,
  undisturbed(presenceDecidesNothing),
  undisturbed(unblocked(mayAct)),
  goodbyeFirst,
  roomBeforeClose,
  roomsAreHeard,
  orderAtTheEnd,
  boundedDrain,
  unblocked(ownGeneration),
  nothingLost,
  inOrder,
  aboutPeople(noLeak),
  undisturbed(noTrace),
  undisturbed(aboutPeople(oneGoodbye)),
  toldAcross,
  blockedIsSilent,
  nothingLeft,
  nothingBroken,
];
