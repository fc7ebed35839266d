/** Every model that `npm run properties` plays. @module */
import type { Model } from './model.ts';

export const models: readonly Model[] = [
  // Stored messages

  // Slow readers

  // Delivery

  // Presence

  // Sessions

  // Push

  // Links

  // Homes
];
