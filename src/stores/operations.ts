/** The shape of an implementation of the store: one function for each operation. Shared by every
 *  store; what the operations mean is said in core/store/store.ts. @module */
import type { BareJid } from '../../machines/vocabulary.ts';
import type { NodeRecord } from '../core/store/node-operations.ts';
import type { OfflineMessage, StoreOperation, StoreOperations, StoreReply } from '../core/store/store.ts';

/** A total table of the operations.
 *  @internal */
export type Operations = {
  readonly [O in StoreOperation]: (request: StoreOperations[O]['request']) => StoreReply<O>;
};

/** Those of the operations that begin with a word.
 *  @internal */
export type OperationsOf<Noun extends string> = Pick<Operations, Extract<StoreOperation, `${Noun}.${string}`>>;

/** Carries out one request with the function that the table has for it.
 *  @internal */
export function carryOut<O extends StoreOperation>(
  operations: Operations,
  request: { readonly op: O } & StoreOperations[O]['request'],
): StoreReply<O> {
  return operations[request.op](request);
}

/** Which operations change what is kept.
 *  @internal */
export const isWrite: Readonly<Record<StoreOperation, boolean>> = {
  'account.list': false,
  'account.page': false,
  'account.create': true,
  'account.remove': true,
  'account.read': false,
  'credentials.read': false,
  'credentials.write': true,
  'credentials.survey': false,
  'roster.read': false,
  'roster.write': true,
  'roster.remove': true,
  'offline.append': true,
  'offline.read': false,
  'offline.remove': true,
  'offline.find': false,
  'offline.replace': true,
  'offline.share': true,
  'inbox.load': false,
  'inbox.read': false,
  'inbox.save': true,
  'text.find': false,
  'text.replace': true,
  'document.read': false,
  'document.write': true,
  'privacy.read': false,
  'privacy.write': true,
  'room.list': false,
  'room.read': false,
  'room.find': false,
  'room.count': false,
  'room.page': false,
  'room.tombstones': false,
  'room.knowing': false,
  'room.write': true,
  'room.update': true,
  'room.remove': true,
  'archive.append': true,
  'archive.read': false,
  'archive.replace': true,
  'archive.expire': true,
  'idempotency.claim': true,
  'idempotency.complete': true,
  'conversation.page': false,
  'conversation.find': false,
  'conversation.position': false,
  'conversation.save': true,
  'missed.read': false,
  'missed.write': true,
  'missed.writeAll': true,
  'node.list': false,
  'node.write': true,
  'node.remove': true,
  'item.write': true,
  'item.read': false,
  'item.last': false,
  'item.remove': true,
  'event.append': true,
  'event.read': false,
  'batch.replace': true,
  'batch.list': false,
  'batch.read': false,
  'note.write': true,
  'note.remove': true,
  'note.list': false,
  'note.shards': false,
};

/** The oldest of these messages that fit, and at least one.
 *  @internal */
export function pageOf<T extends OfflineMessage>(
  messages: Iterable<T>,
  maxBytes: number,
): { readonly messages: readonly T[]; readonly more: boolean } {
  const page: T[] = [];
  let bytes = 0;
  for (const message of messages) {
    bytes += message.xml.length;
    if (page.length > 0 && bytes > maxBytes) return { messages: page, more: true };
    page.push(message);
  }
  return { messages: page, more: false };
}

/** As many texts as a page has room for, and at least one unless `limit` is 0; and whether there are others.
 *  @param all from the first that is wanted on; with `isLast` from the last one back. No more of them is read than is needed
 *  @returns them in their order, whichever end they are from
 *  @internal */
export function fitting<T extends { readonly xml: string }>(all: Iterable<T>, { isLast, limit, maxLength }: Room): readonly [page: readonly T[], more: boolean] {
  const page: T[] = [];
  let length = 0;
  let more = false;
  for (const each of all) {
    length += each.xml.length;
    more = page.length >= limit || (page.length > 0 && length > maxLength);
    if (more) break;
    page.push(each);
  }
  return [isLast ? page.reverse() : page, more];
}

/** How much fits on a page, and from which end it is filled.
 *  @internal */
export interface Room {
  readonly isLast: boolean;
  readonly limit: number;
  readonly maxLength: number;
}

/** Whether nodes of this owner are those of an account, which has to be there; a service has a domain alone.
 *  @internal */
export const isAccount = (owner: BareJid): boolean => owner.includes('@');

/** The failure of a write for an account that is not there: a session may outlive its account, and
 *  what it still writes must not bring anything of the account back.
 *  @internal */
export function noAccount(account: BareJid): Error {
  return new Error(`the store has no account ${account}`);
}

/** The failure of an item for a node that is not there.
 *  @internal */
export function noNode(owner: BareJid, node: string): Error {
  return new Error(`${owner} has no node ${JSON.stringify(node)}`);
}

/** The failure of a message that waits in an archive which does not have it.
 *  @internal */
export function notArchived(account: BareJid, id: number): Error {
  return new Error(`the archive of ${account} has no message ${id}`);
}

/** The failure of a request that comes after `close`.
 *  @internal */
export function storeClosed(): Error {
  return new Error('the store is closed');
}

/** What a node says of its people, but for one who is gone. Her ban stays (D32).
 *  @internal */
export function withoutPerson(record: NodeRecord, account: BareJid): NodeRecord {
  const { affiliations, subscriptions } = record;
  const stays = ({ jid, affiliation }: { jid: BareJid; affiliation: string }): boolean =>
    jid !== account || affiliation === 'outcast';
  return {
    ...record,
    ...(affiliations && { affiliations: affiliations.filter(stays) }),
    ...(subscriptions && { subscriptions: subscriptions.filter((address) => address.split('/', 1)[0] !== account) }),
  };
}
