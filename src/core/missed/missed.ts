/** Who has missed what: joins the sources of the events of machines/account/missed.ts for the rest of the core. Spec:
 *  THEOREMS T16; decision 0047. @module */
import type { Kernel } from '../kernel/kernel.ts';
import type { Missed } from '../kernel/missed.ts';
import { Chats } from './chats.ts';
import { Documents } from './documents.ts';
import { Followed } from './followed.ts';
import { GroupReceipts } from './group-receipts.ts';
import { Groups } from './group-messages.ts';
import { Positions } from './positions.ts';
import { SessionEnds } from './session-ends.ts';
import { unreadOf } from './unread.ts';

export function missedOf(kernel: Kernel): Missed {
  const documents = new Documents(kernel);
  const receipts = new GroupReceipts(kernel, documents);
  const chats = new Chats(kernel, documents);
  const followed = new Followed(kernel);
  const positions = new Positions(kernel, documents, receipts, followed);
  const groups = new Groups(kernel, documents, receipts, positions, followed);
  const ends = new SessionEnds(kernel, chats, receipts);
  return {
    chats,
    groups,
    positions,
    unreadOf: (message, account) => unreadOf(kernel, message, account),
    isToldAfterCrash: (account) => kernel.config.keepsMissed === true && documents.mayMatter(account),
    requesting: (account, iq, to) => followed.requesting(account, iq, to),
    miss(account, message, entry) {
      if (entry !== undefined) ends.miss(entry, message);
      chats.miss(account, message, entry);
    },
    receivedStored(account) {
      ends.receivedStored(account);
      chats.receivedStored(account.jid);
    },
    bound(session) {
      followed.bound(session);
      ends.flush(session.account.jid);
      chats.bound(session);
    },
    losing(session) {
      groups.losing(session);
      ends.losing(session);
    },
    ended(session) {
      ends.ended(session);
      followed.ended(session);
    },
    recoverGroup: (account, room) => receipts.lose(account, { type: 'groupchat', conversation: room }),
    withCount: (account, use) =>
      documents.use(account, (all) => use(all === documents.cached(account) ? all?.count : undefined)),
    forget(account) {
      documents.forget(account);
      followed.forget(account);
      receipts.cancel(account);
      ends.flush(account);
    },
  };
}
