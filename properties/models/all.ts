/** Every model that `npm run properties` plays. @module */
import { adoptedStreams } from './links/adoption.ts';
import { inputOfLinks } from './links/input.ts';
import { lostStreams } from './links/losses.ts';
import { linkSetup } from './links/setup.ts';
import { idleLinks, silentLinks } from './links/time.ts';
import type { Model } from './model.ts';
import { accountsEnd } from './sessions/accounts.ts';
import { answerToBinding } from './sessions/bound.ts';
import { drainsInTime } from './sessions/draining.ts';
import { placesOfResources } from './sessions/places.ts';
import { rememberedCounts } from './sessions/remembered.ts';
import { replacedInOrder } from './sessions/replacement.ts';
import { resumedOnce } from './sessions/resumption.ts';

export const models: readonly Model[] = [
  // Stored messages

  // Slow readers

  // Delivery

  // Presence

  // Sessions
  placesOfResources,
  answerToBinding,
  replacedInOrder,
  resumedOnce,
  rememberedCounts,
  drainsInTime,
  accountsEnd,

  // Push

  // Links
  linkSetup,
  lostStreams,
  inputOfLinks,
  adoptedStreams,
  idleLinks,
  silentLinks,

  // Homes
];
