/** Tells the requests that set a new message aside for one account. Spec: DESIGN D10. Not here: who asks
 *  (../messages/offline.ts), when a store commits them (src/stores/pace.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Aside, StoreOperations, StoreRequest } from './store.ts';

type Append = { readonly op: 'offline.append' } & StoreOperations['offline.append']['request'];

/** A request that sets a message or a room's event aside from the beginning. */
export type AsideAppend = (Append | StoreRequest<'offline.share'>) & { readonly aside: Aside };

/** Whether a request is such a one, for one account. */
export function isAsideAppend(request: { readonly op: string }): request is AsideAppend {
  if (request.op !== 'offline.append' && request.op !== 'offline.share') return false;
  const append = request as Append | StoreRequest<'offline.share'>;
  return append.aside !== undefined && (append.op === 'offline.append' || append.accounts.length === 1);
}

/** The account that it is for. */
export const accountOf = (request: AsideAppend): BareJid =>
  request.op === 'offline.append' ? request.account : (request.accounts[0] as BareJid);

/** Whether a request only sets aside a message that the archive has. Nothing needs to wait for it: a client has
 *  received the message, and after a crash the note of its inbox has it stored (../messages/unreceived.ts). That note
 *  changes only behind this request. */
export const mayLag = (request: { readonly op: string }): request is AsideAppend & Append & { archived: number } =>
  isAsideAppend(request) && request.op === 'offline.append' && request.archived !== undefined;
