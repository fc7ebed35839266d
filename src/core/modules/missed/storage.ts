/** Reads and writes the conversations in which an account is behind: a row for each, or one document in a store without
 *  such rows. Not here: when that happens (documents.ts). @module */
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { BatchedRequests } from '../../kernel/batched-requests.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import {
  askConversationStore,
  missedDocument,
  type ConversationOperations,
} from '../../store/conversation-operations.ts';
import type { SharedRequest } from '../../store/shared-operations.ts';
import { ask, StoreFailure, type Task } from '../../store/task.ts';
import { serialize } from '../../xml/writer.ts';
import { Conversation, type StoredConversation } from './conversation.ts';
import { Conversations, MOST_IN_DOCUMENT } from './conversations.ts';

/** So many rows are read or written with one request. */
const BATCH_ROWS = 500;

/** A document replaces the rows: writing rows removes it, so it is newer.
 *  @throws StoreFailure */
export function* load(kernel: Kernel, account: BareJid): Task<Conversations> {
  if (kernel.config.indexesConversations !== true) {
    const xml = yield* ask({ op: 'document.read', account, ...missedDocument });
    return new Conversations(kernel, account, inDocument(account, xml));
  }
  const all: Conversation[] = [];
  for (let range = {}; ; range = { after: all.at(-1)?.key }) {
    const { rows, document } = yield* askConversationStore({ op: 'missed.read', account, ...range, limit: BATCH_ROWS });
    for (const [, state] of rows) all.push(Conversation.restore(JSON.parse(state) as StoredConversation));
    if (rows.length === BATCH_ROWS) continue;
    const kept = document === null ? all : inDocument(account, document);
    const conversations = new Conversations(kernel, account, kept);
    if (kept !== all) for (const { key } of [...kept, ...all]) conversations.unsaved.add(key);
    return conversations;
  }
}

/** After a change of the domain a document names another account, and its addresses are void. */
function inDocument(account: BareJid, xml: string | null): readonly Conversation[] {
  const document = xml === null ? undefined : parse(xml);
  if (document?.attrs['account'] !== account) return [];
  return (JSON.parse(document.getText()) as StoredConversation[]).map((each) => Conversation.restore(each));
}

type Write = ConversationOperations['missed.write']['request'];

/** Writes the rows of one account; false if the store doesn't take rows yet.
 *  @throws StoreFailure */
export type RowWriter = (write: Write) => Task<boolean>;

/** A room's event changes a conversation of each absent subscriber, so these writes share a request if they can. */
export function rowWriterOf(kernel: Kernel): RowWriter {
  const batches = new BatchedRequests<Write, boolean, boolean>(kernel, {
    requestOf: (writes): SharedRequest => ({ op: 'missed.writeAll', writes }),
    settle(_, isWritten) {
      if (isWritten === undefined) throw new StoreFailure();
      return isWritten;
    },
  });
  return (write) =>
    kernel.config.sharesEvents === true ? batches.ask([write]) : askConversationStore({ op: 'missed.write', ...write });
}

/** Writes a batch of changes. What the store doesn't take goes with the next change.
 *  @throws StoreFailure */
export function* save(kernel: Kernel, conversations: Conversations, writeRows: RowWriter): Task {
  const { account } = conversations;
  conversations.isChanged = false;
  if (kernel.config.indexesConversations === true && (yield* saveRows(conversations, writeRows))) return;
  const all = JSON.stringify(conversations.all.slice(-MOST_IN_DOCUMENT));
  const xml = serialize(new Element('missed', { xmlns: missedDocument.space, account }).t(all));
  yield* ask({ op: 'document.write', account, ...missedDocument, xml });
}

/** @returns false if the store doesn't take rows yet */
function* saveRows(conversations: Conversations, writeRows: RowWriter): Task<boolean> {
  const { account, unsaved } = conversations;
  const rows: [string, string | null][] = [];
  for (const key of unsaved) {
    const conversation = conversations.withKey(key);
    unsaved.delete(key);
    if (rows.push([key, conversation ? JSON.stringify(conversation) : null]) === BATCH_ROWS) break;
  }
  const hasMore = unsaved.size > 0;
  let isWritten = false;
  try {
    isWritten = yield* writeRows({ account, rows });
    conversations.isChanged ||= isWritten && hasMore;
    return isWritten;
  } finally {
    if (!isWritten) for (const [key] of rows) unsaved.add(key);
  }
}
