/** What `checkChat` judges. Not here: how (the files that judges.ts joins). @module */

/** The name of a theorem of `checkChat`. */
export type ChatTheoremName =
  | 'delivery whatever the status'
  | 'goodbye before close'
  | 'no loss'
  | 'no duplicates'
  | 'order'
  | 'no stale presence'
  | 'hidden stays hidden'
  | 'only addressees'
  | 'requests succeed'
  | 'answers are true'
  | 'no reading after removal'
  | 'no errors';

/** The statement of each theorem, by name. */
export const statements: Readonly<Record<ChatTheoremName, string>> = {
  'delivery whatever the status': 'A user who is connected gets a message at once, whatever their status.',
  'goodbye before close':
    'A connection ends only when its user logs out, and only after the client was told that it left its rooms.',
  'no loss': 'A message reaches its recipient or the members of its room, or else its sender is told.',
  'no duplicates': 'No client shows a message twice, no login repeats what was read, and no request is handled twice.',
  order: 'A client shows the messages of one sender in the order in which they were sent.',
  'no stale presence': 'Each connected client shows the current status of every other user.',
  'hidden stays hidden': 'No client shows a hidden user as present, not even for a moment.',
  'only addressees': 'A message is shown only to its recipient, the members of its room, and its sender.',
  'requests succeed': 'A message between connected users, or of a member to its room, is not refused.',
  'answers are true': 'A message whose promise resolves arrives, and one that is refused does not.',
  'no reading after removal': 'Nobody gets a later message after the program has ended their session or their visit.',
  'no errors': 'Neither the server nor a client throws an error.',
};
