/** Faults of the server that the judges find and that are not mended yet. A run counts them apart from the excuses, and
 *  goes on. Like an excuse, each must cite the failure that has touched the obligation. Whoever mends one deletes its
 *  entry, and this file with the last. @module */

/** By name: what goes wrong. */
export const knownFaults = {
  'kept-by-a-sleeping-session':
    'A message waits in the session of a client that does not read, and one that logs in meanwhile does not get it. '
    + 'Later messages of its sender wait behind it, and wake no device.',
  'repeated-behind-a-sleeping-session':
    'A message that one client has confirmed comes again, after a crash or when a session that did not read it ends.',
  'not-set-aside-by-a-saved-session':
    'A message that only a client without presence has received is not set aside, if a stop saves a '
    + 'session that has a copy.',
  'repeated-private-message':
    'A room sends a private message to each session under a nickname. The copy for one that has gone goes to another.',
  'stale-presence':
    'After a restart or a failed link, a client believes what is no longer true of a contact on another server.',
  'stale-group': 'A saved session still believes in the members of a shared group that has gone during the stop.',
  'stale-room': 'After a restart or a failed link, a client and a room on another server disagree about who is in it.',
} as const;

export type KnownFault = keyof typeof knownFaults;
