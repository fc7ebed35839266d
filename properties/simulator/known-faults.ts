/** Faults of the server that the judges find and that are not mended yet. A run counts them apart from the excuses, and
 *  goes on. Like an excuse, each must cite the failure that has touched the obligation. Whoever mends one deletes its
 *  entry, and this file with the last. @module */

/** By name: what goes wrong. */
export const knownFaults = {
  'stale-presence':
    'After a restart or a failed link, a client believes what is no longer true of a contact on another server.',
  'stale-group': 'A saved session still believes in the members of a shared group that has gone during the stop.',
  'stale-room': 'After a restart or a failed link, a client and a room on another server disagree about who is in it.',
} as const;

export type KnownFault = keyof typeof knownFaults;
