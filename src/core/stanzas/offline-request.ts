/** How a member asks a room for its messages while she is not in it: with her registration. Spec: XEP-0045 §7.10,
 *  XEP-0077 §3.2. Not here: what a room of this server does with it (rooms/use-cases/registration.ts). @module */
import type { Element } from 'ltx';
import { NS } from '../xml/namespaces.ts';
import { booleanOf, formIn } from './forms.ts';
import { childIn, ownChildren, ownText } from './stanza.ts';

/** No XEP has this field. Siskin sends it, and Tigase and Prosody's `mod_muc_offline_delivery` take it. */
export const offlineField = '{http://tigase.org/protocol/muc}offline';

/** Whether a request asks for that; undefined if it neither makes nor cancels a registration. */
export function offlineRequestIn(iq: Element): boolean | undefined {
  const query = iq.attrs.type === 'set' ? childIn(iq, 'query', NS.register) : undefined;
  if (query === undefined) return undefined;
  if (ownChildren(query, 'remove').length > 0) return false;
  const form = formIn(query);
  if (form?.attrs.type !== 'submit') return undefined;
  const field = ownChildren(form, 'field').findLast(({ attrs }) => attrs.var === offlineField);
  return field !== undefined && booleanOf(ownText(field, 'value')) === true;
}
