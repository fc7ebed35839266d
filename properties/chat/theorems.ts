/** What `checkChat` judges. Not here: how (messages.ts, presence.ts, goodbye.ts). @module */

/** The name of a theorem of `checkChat`. */
export type ChatTheoremName =
  | 'delivery whatever the status'
  | 'goodbye before close'
  | 'no loss'
  | 'no duplicates'
  | 'order'
  | 'no stale presence'
  | 'hidden stays hidden'
  | 'no errors';

/** The statement of each theorem, by name. */
export const statements: Readonly<Record<ChatTheoremName, string>> = {
  'delivery whatever the status': 'A user who is connected gets a message at once, whatever their status.',
  'goodbye before close':
    'A connection ends only when its user logs out, and only after the client was told that it left its rooms.',
  'no loss': 'A message reaches its recipient or the members of its room, or else its sender is told.',
  'no duplicates': 'No client shows a message twice.',
  order: 'A client shows the messages of one sender in the order in which they were sent.',
  'no stale presence': 'Each connected client shows the current status of every other user.',
  'hidden stays hidden': 'No client shows a hidden user as present, not even for a moment.',
  'no errors': 'Neither the server nor a client throws an error.',
};
