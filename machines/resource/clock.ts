/** What the hub and a resource's actor both know of timers. Not here: the real clock (hub/platform.ts). @module */

/** The platform's timers fire at once if the delay is longer than this (24.8 days). */
export const MAX_DELAY_MS = 2 ** 31 - 1;

/** A clock whose timers never expire. */
export const stoppedClock = { setTimeout: (): number => 0, clearTimeout(): void {} };

/** How long a store that has failed is left alone, in milliseconds. */
export const STORE_RETRY_MS = 10_000;
