/** The bounds that the theorems of the simulation state, beside those of the configuration. The reference prints them
 *  from here. @module */
import { defaultDelays } from '../../src/core/config/config.ts';

const { linkTimeout, returnTimeout, ackDelay } = defaultDelays;

/** Each bound, with what it means. */
export const bounds = {
  restMs: {
    value: ackDelay + 200,
    about:
      'A world is at rest after so long without I/O. That is longer than a server waits to ask for acknowledgements.',
  },
  storeRecoveryMs: {
    value: 15_000,
    about: 'What a refused request to the store has held up is due so long after the last refusal.',
  },
  linkRecoveryMs: {
    value: linkTimeout + returnTimeout + 5_000,
    about: 'What is owed across two servers is due so long after their connection works again, or both run again.',
  },
  livenessSlackMs: {
    value: 20_000,
    about: 'A silent client may be given up so long after its limits: the server looks at connections at intervals.',
  },
  timerSlackMs: {
    value: 1_000,
    about: 'A notification may be so late, and a session may stop being resumable so early.',
  },
  retryMs: {
    value: 90_000_000,
    about: 'A server may keep trying for so long to reach a server or a push service that never comes.',
  },
  pushRecoveryMs: {
    value: 600_000,
    about: 'A history with push waits so long after its failures have healed. Then each notification is due.',
  },
  pushBurst: {
    value: 5,
    about: 'A device gets so many notifications at once. Calls don’t count.',
  },
  pushSpacingMs: {
    value: 5_000,
    about: 'After a burst, a device’s notification may wait so long, and then stands for all messages since the last.',
  },
  pushDelayMs: {
    value: 15_000,
    about: 'A device whose connection seems to work has so long to acknowledge a message, before it is woken.',
  },
  pushReminderMs: {
    value: 3_600_000,
    about: 'After so long, a group may again wake a device that has not entered it since its last notification.',
  },
} as const;

/** A message that the server writes so long after its acceptance must say since when it has waited (XEP-0203). */
export const LATE_MS = 10_000;
