/** Every model that `npm run properties` plays. @module */
import { adoptedStreams } from './links/adoption.ts';
import { inputOfLinks } from './links/input.ts';
import { lostStreams } from './links/losses.ts';
import { linkSetup } from './links/setup.ts';
import { idleLinks, silentLinks } from './links/time.ts';
import type { Model } from './model.ts';

export const models: readonly Model[] = [
  // Stored messages

  // Slow readers

  // Delivery

  // Presence

  // Sessions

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
