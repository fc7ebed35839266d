/** The only reasons for which a judge may leave an obligation without a verdict. Each run counts them. Not here: what a
 *  failure excuses (excuses.ts). @module */

export const skips = {
  block: 'one of the two may block the other',
  removal: 'an account is removed, or the operator or a new password ends its sessions',
  'not-accepted': 'the sender has not learned that the server has the message',
  'not-reading': 'a client has stopped reading, or has lost its connection',
  'dead-connection': 'the connection has died under a client that is owed its goodbyes',
  'session-ended': 'the stanza is only for one session, which has ended or has left the room',
  inactive: 'a client has said that nobody looks at it, so presence and chat states wait',
  invisible: 'the client has been invisible',
  'opt-out': 'the reader has had a negative priority',
  limit: 'a limit is lowered, or a flood reaches it',
  granted: 'the room was administered since, so an affiliation may be a new one',
  race: 'a session changes meanwhile, and the judge needs one outcome',
  failure: 'a server, a store or a link fails meanwhile, and the judge needs one outcome',
  healing: 'it is judged again at the next rest, since a failure has yet to heal',
  unspecified: 'the protocol or the stored rosters allow either outcome',
} as const;

export type Skip = keyof typeof skips;

/** A reason holds if its value is truthy. */
export type SkipReasons = Readonly<Partial<Record<Skip, unknown>>>;

export const firstOf = (reasons: SkipReasons): Skip | undefined =>
  (Object.keys(reasons) as Skip[]).find((reason) => reasons[reason]);
