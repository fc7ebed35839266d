/** The operation that moves a user's read position. Not here: how it is published
 *  (src/core/modules/backend/read-position.ts). @module */
import { ArchiveIds } from '../../core/archive/ids.ts';
import { BackendError } from '../calls/backend-error.ts';
import { inTime } from '../calls/deadline.ts';
import { entryAt, numberOf, scan, type Archives, type Conversation } from '../conversations/archived.ts';
import { accountIn, accountName } from './addresses.ts';
import { archivesOf, peerIn } from './archives.ts';
import { conversationIn } from './conversations.ts';
import { operation } from './operation.ts';
import { object, text } from '../calls/schema.ts';

/** An archived message, by its stanza id and its number. */
interface Position {
  readonly archiveId: string;
  readonly number: number;
}

export const markRead = operation({
  title: 'Mark a conversation as read',
  description:
    "Moves an account's read position forward, as her clients do (XEP-0490). Her other clients are told, and the "
    + 'other side is not.',
  scope: 'conversations',
  writes: true,
  input: object(
    {
      account: accountName,
      with: text('The other user or @domain; or the whole address of a room.', { minLength: 1 }),
    },
    {
      archiveId: text('The last message that she has seen, from her history or list; the newest unless given.', {
        minLength: 1,
      }),
    },
  ),
  output: object({}),
  async run(context, { archiveId, ...input }) {
    const [server, { domain, pubsub }] = [archivesOf(context), context.config()];
    if (pubsub?.enabled !== true)
      throw new BackendError('feature-not-implemented', 'Read positions need the key pubsub.enabled.');
    const address = accountIn(context, input.account, 'account');
    const peer = peerIn(input.with, domain, 'with');
    const conversation = await conversationIn(context, input.account, input.with);
    const position = await (archiveId === undefined
      ? newestIn(server, conversation)
      : positionIn(server, conversation, archiveId));
    if (position === undefined) return {};
    const { owner } = conversation;
    await inTime(context.calls.make({ type: 'position.publish', address, with: peer, owner, ...position }));
    return {};
  },
});

/** Clients don't find a marker or a receipt among their messages, so none is a position. */
async function newestIn({ store, secret }: Archives, conversation: Conversation): Promise<Position | undefined> {
  for await (const { kind, archived } of scan(store, conversation)) {
    if (kind === 'marker' || kind === 'other') continue;
    return { archiveId: new ArchiveIds(secret, conversation.owner).idOfMessage(archived), number: archived.id };
  }
  return undefined;
}

async function positionIn(archives: Archives, conversation: Conversation, archiveId: string): Promise<Position> {
  const number = await numberOf(archives, conversation.owner, archiveId);
  if (number !== undefined && (await entryAt(archives.store, conversation, number))) return { archiveId, number };
  throw new BackendError('item-not-found', '"archiveId" names no message of this conversation in her history.');
}
