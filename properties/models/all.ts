/** Every model that `npm run properties` plays. @module */
import { filterKeepsOut } from './authority/filtered.ts';
import { wordsPassTheGate } from './authority/gate.ts';
import { tokensEnd } from './authority/logins.ts';
import { privilegesAsGranted } from './authority/privileges.ts';
import { namesAreKept } from './authority/names.ts';
import { nothingInherited } from './authority/removal.ts';
import { rightsOfHolders } from './authority/rights.ts';
import { siblingsForget } from './authority/siblings.ts';
import { nobodyLeftBelieving } from './beliefs/told.ts';
import { boshRequests } from './bosh/requests.ts';
import { decisions } from './decisions/all.ts';
import { takenBack } from './erasure/taken-back.ts';
import { homesLookLikeOneCore, restartChangesNothing } from './homes/moved.ts';
import { goodbyesAfterRestart } from './homes/recovered.ts';
import { requestsInOrder } from './homes/requests.ts';
import { answeredAgain, sightBetweenHomes } from './homes/sight.ts';
import { inboxIsLog } from './inbox/model.ts';
import { adoptedStreams } from './links/adoption.ts';
import { inputOfLinks } from './links/input.ts';
import { lostStreams } from './links/losses.ts';
import { linkSetup } from './links/setup.ts';
import { idleLinks, silentLinks } from './links/time.ts';
import { slowStoreChangesNothing } from './delivery/bursts.ts';
import { archivedOnce } from './delivery/rooms.ts';
import { followsTheTables } from './delivery/tables.ts';
import type { Model } from './model.ts';
import { operationsTakeEffect } from './operations/operations.ts';
import { eventsArrive } from './operations/webhooks.ts';
import { contactsElsewhere } from './presence/contacts.ts';
import { groupMembers } from './presence/groups.ts';
import { limitedPlaces } from './presence/places.ts';
import { lateRooms } from './presence/visits.ts';
import { worthwhile } from './push/contents.ts';
import { delayed } from './push/delays.ts';
import { wokenAtEnd } from './push/endings.ts';
import { refusals } from './push/refusals.ts';
import { registrations } from './push/registrations.ts';
import { sleeping } from './push/sleeping.ts';
import { timely } from './push/timing.ts';
import { answerToBinding } from './sessions/bound.ts';
import { drainsInTime } from './sessions/draining.ts';
import { placesOfResources } from './sessions/places.ts';
import { rememberedCounts } from './sessions/remembered.ts';
import { replacedInOrder } from './sessions/replacement.ts';
import { resumedOnce } from './sessions/resumption.ts';
import { reportedFates } from './slow-readers/fates.ts';
import { firstPresence } from './slow-readers/first-presence.ts';
import { fullSocket } from './slow-readers/full-socket.ts';
import { accountLimit, serverLimit } from './slow-readers/limits.ts';
import { expiry } from './stored/expiry.ts';
import { guests, guestsLeaveNothing } from './stored/guests.ts';
import { fetchedMessages } from './stored/retrieval.ts';
import { returnedErrors } from './stored/returned.ts';
import { unreceivedMessages } from './stored/unreceived.ts';
import { waitingInAll } from './sessions/waiting.ts';
import { shortCounts } from './stored/short-counts.ts';

export const models: readonly Model[] = [
  // Stored messages
  unreceivedMessages,
  expiry,
  returnedErrors,
  guests,
  shortCounts,
  fetchedMessages,
  takenBack,

  // Slow readers
  fullSocket,
  firstPresence,
  accountLimit,
  serverLimit,
  reportedFates,

  // Delivery
  followsTheTables,
  slowStoreChangesNothing,
  archivedOnce,
  inboxIsLog,

  // Presence
  lateRooms,
  limitedPlaces,
  contactsElsewhere,
  groupMembers,
  sightBetweenHomes,
  answeredAgain,

  // Sessions
  placesOfResources,
  answerToBinding,
  replacedInOrder,
  resumedOnce,
  waitingInAll,
  rememberedCounts,
  drainsInTime,

  // Authority
  rightsOfHolders,
  nothingInherited,
  siblingsForget,
  namesAreKept,
  guestsLeaveNothing,
  tokensEnd,
  privilegesAsGranted,
  filterKeepsOut,
  wordsPassTheGate,

  // Operations
  operationsTakeEffect,
  eventsArrive,

  // BOSH
  boshRequests,

  // Push
  registrations,
  refusals,
  worthwhile,
  timely,
  delayed,
  sleeping,
  wokenAtEnd,

  // Links
  linkSetup,
  lostStreams,
  inputOfLinks,
  adoptedStreams,
  idleLinks,
  silentLinks,
  nobodyLeftBelieving,

  // Homes
  restartChangesNothing,
  homesLookLikeOneCore,
  goodbyesAfterRestart,
  requestsInOrder,

  // The functions that programs embed
  ...decisions,
];
