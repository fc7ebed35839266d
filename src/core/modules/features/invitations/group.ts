/** Brings an invitee into the group of her invitation, and into its room. Groups belong to the program around the core,
 *  so this asks for its operation. Not here: how bookmarks are converted (../pep/bookmarks.ts). @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { operationNodePrefix, type OperationReply, type OperationRequest } from '../../../application/operation.ts';
import { formElement } from '../../../stanzas/forms.ts';
import type { StoreRequest } from '../../../store/store.ts';
import { ask, type Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';
import { serialize } from '../../../xml/writer.ts';

const name = 'groups.addMember';

/** @returns whether she has joined */
export function* joinGroup(account: BareJid, group: string): Task<boolean> {
  const fields = Object.entries({ group, account }).map(([key, value]) => ({
    var: key,
    type: 'text-single',
    values: [value],
  }));
  const xml = serialize(formElement('result', operationNodePrefix + name, fields));
  const request: OperationRequest = { op: 'operation.perform', name, by: 'an invitation', origin: undefined, xml };
  const reply = (yield request as unknown as StoreRequest) as unknown as OperationReply;
  if ('condition' in reply) return false;
  if (reply.room !== undefined) yield* bookmark(account, reply.room, group);
  return true;
}

/** Makes her clients enter the room. A new account has no list to lose, and newer clients get this one converted. */
function* bookmark(account: BareJid, room: string, title: string): Task {
  const storage = new Element('storage', { xmlns: NS.bookmarkStorage });
  storage.c('conference', { jid: room, name: title, autojoin: 'true' });
  const key = `${NS.bookmarkStorage} storage`;
  yield* ask({ op: 'document.write', account, space: NS.private, key, xml: serialize(storage) });
}
