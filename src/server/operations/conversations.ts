/** The operations that read messages: a history, and a list of conversations. Not here: how they follow from the
 *  archives (../conversations). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { ArchiveIds } from '../../core/archive/ids.ts';
import type { Profile } from '../../core/kernel/shard-request.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import { ownChildren } from '../../core/stanzas/stanza.ts';
import type { FullStore } from '../../core/store/operations.ts';
import { BackendError } from '../calls/backend-error.ts';
import { inTime } from '../calls/deadline.ts';
import { userOf } from '../control/addresses.ts';
import { noRoom } from '../control/rooms.ts';
import { entriesOf, entryOf, mostScanned, type Conversation, type Entry } from '../conversations/entries.ts';
import { conversationsOf, isRoom, mostChats, roomFor, type ArchiveServer } from '../conversations/list.ts';
import { mostUnread, type Summary } from '../conversations/summary.ts';
import { accountIn, accountName, addressIn, existingAccountIn, noAccount } from './addresses.ts';
import { timeText } from './nodes.ts';
import { operation, type Context } from './operation.ts';
import { cutPage, defaultPageLength, pageOf, paging } from './page.ts';
import { boolean, integer, listOf, object, oneOf, text, time, type ValueOf } from './schema.ts';

/** A page of a history ends once its stanzas have so many characters. */
const mostCharacters = 1_000_000;

const message = object(
  {
    archiveId: text('Its stanza id in this archive (XEP-0359).'),
    at: time('When the server accepted it.'),
    from: text('The bare address of its sender, also in a room that hides addresses.'),
    to: text('The bare address of its recipient or room.'),
    xml: text('The whole stanza.'),
  },
  {
    id: text('The id that its sender gave it.'),
    body: text('Its text. That of an encrypted message is missing, or a placeholder.'),
    nick: text('In a room, the name that it appeared under.'),
    replaces: text('For a correction, the id of the message that it corrects.'),
    retracts: text('For a retraction, the id of the message that it takes back; in a room, its archiveId.'),
  },
);

type Message = ValueOf<typeof message>;

function messageOf({ archived, stanza, author, kind, target }: Entry, owner: BareJid, ids: ArchiveIds): Message {
  const { id, type, from = '', to = '' } = stanza.attrs;
  const body = kind === 'retraction' ? undefined : ownChildren(stanza, 'body')[0]?.getText();
  const nick = type === 'groupchat' ? parseJid(from)?.resource : undefined;
  return {
    archiveId: ids.idOfMessage(archived),
    at: timeText(archived.at),
    from: author,
    to: parseJid(to)?.bare ?? owner,
    ...(id !== undefined && { id }),
    ...(nick !== undefined && { nick }),
    ...(body !== undefined && { body }),
    ...(kind === 'correction' && { replaces: target }),
    ...(kind === 'retraction' && { retracts: target }),
    xml: archived.xml,
  };
}

function archivesOf({ store, secret, config, log }: Context): ArchiveServer {
  const { archive } = config();
  if (secret === undefined || !('keepsArchives' in store) || !(archive?.accounts || archive?.rooms))
    throw new BackendError('feature-not-implemented', 'Archives are off.');
  return { store: store as FullStore, secret, config, log };
}

async function joinedRoomsOf({ calls }: Context, address: BareJid): Promise<readonly string[]> {
  const profile = await inTime(calls.make<Profile | null>({ type: 'account.describe', address, withContacts: false }));
  if (profile === null) throw noAccount(address);
  return profile.rooms ?? [];
}

/** The server itself, or a gateway, can be the other side too. */
function peerIn(name: string, domain: string): BareJid {
  const service = name === domain || name.startsWith('@') ? parseJid(name.replace(/^@/, '')) : undefined;
  return service?.bare ?? addressIn(() => userOf(name, domain));
}

async function conversationIn(context: Context, name?: string, other?: string): Promise<Conversation> {
  const account = name === undefined ? undefined : await existingAccountIn(context, name);
  const peer = other === undefined ? undefined : peerIn(other, context.config().domain);
  if (peer === undefined || !isRoom(context.config(), peer)) {
    if (account !== undefined) return { owner: account, ...(peer !== undefined && { with: peer }) };
    throw new BackendError('bad-request', 'Give an "account", or the address of a room in "with".');
  }
  const record = await context.store.perform({ op: 'room.read', room: peer });
  if (record === null) throw noRoom(peer);
  if (account && !roomFor(archivesOf(context), account, record, await joinedRoomsOf(context, account)).isReadable)
    throw new BackendError('forbidden', `${account} may not read the archive of ${peer}.`);
  return { owner: peer };
}

export const history = operation({
  title: 'Read messages',
  description:
    'Lists the archived messages of an account or a room, newest first, with corrections and retractions, and '
    + 'without receipts, markers and reactions. Reading marks nothing as read or delivered.',
  scope: 'messages:read',
  input: object(
    {},
    {
      account: text('Whose messages. With a room, the request is refused unless this account may read it.'),
      with: text('Only the conversation with this user or @domain; or the whole address of a room.'),
      ...paging,
    },
  ),
  output: object(
    { items: listOf('The messages of this page. It may have fewer than "limit", and still a next one.', message) },
    { next: text('The value of "after" for the next, older page. The last page has none.') },
  ),
  async run(context, { account, with: other, after, limit = defaultPageLength }) {
    const { store, secret } = archivesOf(context);
    const conversation = await conversationIn(context, account, other);
    const ids = new ArchiveIds(secret, conversation.owner);
    const before = after === undefined ? undefined : ids.numberOf(after);
    if (after !== undefined && before === undefined)
      throw new BackendError('bad-request', '"after" is not the "next" of a page of this archive.');
    const items: Message[] = [];
    let [scanned, length, previous] = [0, 0, 0];
    for await (const entry of entriesOf(store, { ...conversation, ...(before !== undefined && { before }) })) {
      const isListed = entry.kind !== 'marker' && entry.kind !== 'other';
      const isFull = isListed && (items.length >= limit || length >= mostCharacters);
      if (isFull || (scanned += 1) > mostScanned) return { items, next: ids.idOf(previous) };
      previous = entry.archived.id;
      if (!isListed) continue;
      items.push(messageOf(entry, conversation.owner, ids));
      length += entry.archived.xml.length;
    }
    return { items };
  },
});

type Last = NonNullable<Summary['last']>;

/** @returns undefined if the message has just expired */
async function lastMessageOf(store: FullStore, owner: BareJid, ids: ArchiveIds, { id, correction = id }: Last) {
  const wanted = { ids: [id, correction], isLast: false, limit: 2, maxLength: Number.MAX_SAFE_INTEGER };
  const page = await store.perform({ op: 'archive.read', owner, ...wanted });
  const [original, corrected] = page?.messages.map((each) => messageOf(entryOf(each, owner), owner, ids)) ?? [];
  return original && corrected ? { ...original, body: corrected.body, xml: corrected.xml } : original;
}

/** Sorts the newest first. The numbers of imported messages don't follow their times. */
const keyOf = ({ at, id }: Last): string =>
  [at, id].map((number) => (Number.MAX_SAFE_INTEGER - number).toString(36).padStart(11, '0')).join('-');

export const conversationOperations = {
  list: operation({
    title: 'List conversations',
    description:
      `Lists the last ${mostChats} chats of an account, and the rooms that it belongs to, has bookmarked or is in, `
      + 'by their last message, newest first. Unread are the messages of others behind its last read marker.',
    scope: 'messages:read',
    input: object({ account: accountName }, paging),
    output: pageOf(
      object(
        {
          with: text('The bare address of the other user, or of the room.'),
          type: oneOf('Whether it is with one user or in a room.', ['chat', 'room']),
          unread: integer(`How many messages are unread, up to ${mostUnread}.`),
          isCapped: boolean('True if more messages may be unread than were counted.'),
          last: { ...message, description: 'The last message that is not retracted, with its corrected text.' },
        },
        { name: text('The name of the room, if it has one.') },
      ),
    ),
    async run(context, input) {
      const [server, account] = [archivesOf(context), accountIn(context, input.account)];
      if (server.store.servesBackends !== true)
        throw new BackendError('feature-not-implemented', "The program's own store can't list conversations.");
      const all = await conversationsOf(server, account, await joinedRoomsOf(context, account));
      const withMessage = all.flatMap((each) => (each.summary.last ? { ...each, newest: each.summary.last } : []));
      const page = cutPage(withMessage, ({ newest }) => keyOf(newest), input);
      const ownIds = new ArchiveIds(server.secret, account);
      const items = page.items.map(async ({ address, type, name, newest, summary: { unread, isCapped } }) => {
        const [owner, ids] = type === 'room' ? [address, new ArchiveIds(server.secret, address)] : [account, ownIds];
        const last = await lastMessageOf(server.store, owner, ids, newest);
        return last === undefined ? [] : { with: address, type, ...(name && { name }), unread, isCapped, last };
      });
      return { ...page, items: (await Promise.all(items)).flat() };
    },
  }),
};
