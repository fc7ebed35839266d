/** The table of all operations, by subject and verb. The name of an operation is both, such as `accounts.list`.
 *  @module */
import { accountOperations } from './accounts.ts';
import { contactOperations } from './contacts.ts';
import { conversationOperations, history } from './conversations.ts';
import { createConversation } from './create-conversation.ts';
import { deviceOperations } from './devices.ts';
import { editOperations } from './edits.ts';
import { erase } from './erase.ts';
import { fileOperations } from './files.ts';
import { find } from './find-account.ts';
import { groupOperations } from './groups.ts';
import { invitationOperations } from './invitations.ts';
import { linkOperations } from './links.ts';
import { addMany } from './many-accounts.ts';
import { markRead } from './mark-read.ts';
import { messageOperations } from './messages.ts';
import { noticeOperations } from './notices.ts';
import type { Operation } from './operation.ts';
import { passwordLinkOperations } from './password-link.ts';
import { roomOperations } from './rooms.ts';
import { send } from './send.ts';
import { serverOperations } from './server.ts';
import { sessionOperations } from './sessions.ts';
import { subscriptionOperations } from './subscriptions.ts';
import { tokenOperations } from './tokens.ts';
import { waiting } from './waiting.ts';

export const operations = {
  accounts: { ...accountOperations, addMany, find, waiting, ...passwordLinkOperations },
  groups: groupOperations,
  sessions: sessionOperations,
  devices: deviceOperations,
  invitations: invitationOperations,
  rooms: { ...roomOperations, ...subscriptionOperations },
  links: linkOperations,
  messages: { ...messageOperations, send, ...editOperations, erase, history },
  conversations: { ...conversationOperations, create: createConversation, markRead },
  files: fileOperations,
  contacts: contactOperations,
  server: { ...serverOperations, ...noticeOperations },
  tokens: tokenOperations,
};

/** All operations, by their names. */
export const operationsByName: ReadonlyMap<string, Operation> = new Map(
  Object.entries(operations).flatMap(([subject, verbs]) =>
    Object.entries<Operation>(verbs).map(([verb, each]) => [`${subject}.${verb}`, each] as const),
  ),
);
