/** Reads and rewrites the messages that wait for an account with a text of their own. Any other refers to the archive
 *  for its text. Not here: which are erased (chat.ts, room-events.ts). @module */
import { parse, type Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { askOfflineStore, type OfflineKey, type OfflineScope } from '../store/offline-operations.ts';
import { askSharingStore } from '../store/shared-operations.ts';
import type { OfflineMessage } from '../store/store.ts';
import { ask, type Task } from '../store/task.ts';
import { serialize } from '../xml/writer.ts';

/** So many stored messages are in memory at a time. */
const BATCH = 64;

/** Takes a message and the time of its acceptance, and returns its new children; undefined leaves it as it is. */
export type Visitor = (message: Element, at: number) => Element['children'] | undefined;

/** Visits the messages in an account's inbox whose XML contains `part`. The copies that sessions have stay. */
export function visitInInbox(kernel: Kernel, account: BareJid, part: string, visit: Visitor): void {
  for (const entry of kernel.accounts.get(account)?.inbox.entries() ?? []) {
    if (entry.isArchived || !entry.xml.includes(part)) continue;
    // A held message is delivered from its parsed form, so that must change too.
    const message = entry.pending?.message ?? parse(entry.xml);
    const children = visit(message, entry.at);
    if (children === undefined) continue;
    entry.xml = serialize(Object.assign(message, { children }));
    delete entry.event?.sharedText;
  }
}

/** Visits the stored messages whose XML contains `part`, if the store can find them.
 *  @throws StoreFailure */
export function* visitInStore(kernel: Kernel, scope: OfflineScope, part: string, visit: Visitor): Task {
  const isOfAll = scope.room !== undefined && scope.account === undefined;
  if (isOfAll && kernel.config.sharesEvents === true) yield* visitTexts(scope.room, part, visit);
  if (kernel.config.indexesOffline !== true) return;
  const keys = yield* askOfflineStore({ op: 'offline.find', ...scope, part });
  function* visitOne(key: OfflineKey): Task {
    const stored = yield* read(key);
    if (stored === undefined) return;
    const message = parse(stored.xml);
    const children = visit(message, stored.at);
    if (children === undefined) return;
    yield* askOfflineStore({ op: 'offline.replace', ...key, xml: serialize(Object.assign(message, { children })) });
  }
  for (let from = 0; from < keys.length; from += BATCH) yield* kernel.all(keys.slice(from, from + BATCH).map(visitOne));
}

/** Visits the texts that the subscribers of a room share. */
function* visitTexts(room: BareJid, part: string, visit: Visitor): Task {
  for (const { name, at, xml } of yield* askSharingStore({ op: 'text.find', room, part })) {
    const event = parse(xml);
    const children = visit(event, at);
    if (children === undefined) continue;
    yield* askSharingStore({ op: 'text.replace', room, name, xml: serialize(Object.assign(event, { children })) });
  }
}

/** @returns undefined if a client has received the message meanwhile */
function* read({ account, sequence }: OfflineKey): Task<OfflineMessage | undefined> {
  const { messages } = yield* ask({ op: 'offline.read', account, after: sequence - 1, maxBytes: 1 });
  return messages.find((each) => each.sequence === sequence);
}
