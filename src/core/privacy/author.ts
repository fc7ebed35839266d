/** The user behind a message that a room or a node relays. A block of that user covers such a message too, or any room
 *  would be a way round it. Spec: XEP-0191 §3.3, XEP-0045 §7.5, §7.8.2, §8.6, XEP-0060 §8.6. Not here: the decision
 *  (filter.ts). @module */
import type { Element } from 'ltx';
import { formIn } from '../stanzas/forms.ts';
import { parseJid } from '../stanzas/jid.ts';
import type { Jid } from '../stanzas/jid.ts';
import { childIn, ownChildren, ownText } from '../stanzas/stanza.ts';
import { NS } from '../xml/namespaces.ts';

/** The authors that a message names: of an invitation, a declined invitation, a private message, a request for voice,
 *  or a subscription to a node. Messages to all occupants have none, since a conversation with gaps misleads. */
export function relayedAuthorsOf(message: Element): readonly Jid[] {
  const { type, from = '' } = message.attrs;
  if (message.name !== 'message' || type === 'groupchat' || type === 'error') return [];
  const x = childIn(message, 'x', NS.mucUser);
  const named = (name: string, attribute: string): readonly (string | undefined)[] =>
    x === undefined ? [] : ownChildren(x, name).map(({ attrs }) => attrs[attribute]);
  // In a message of the room itself an item is whom the message is about, not its author.
  const sender = from.includes('/') ? named('item', 'jid') : [];
  const subscriber = childIn(message, 'event', NS.pubsubEvent)?.getChild('subscription')?.attrs.jid;
  const requesters = [requesterOf(message), subscriber];
  const addresses = [...named('invite', 'from'), ...named('decline', 'from'), ...sender, ...requesters];
  return addresses.flatMap((address) => (address === undefined ? [] : (parseJid(address) ?? [])));
}

function requesterOf(message: Element): string | undefined {
  const form = formIn(message);
  const valueOf = (name: string): string | undefined => {
    const field = form && ownChildren(form, 'field').find(({ attrs }) => attrs.var === name);
    return field && ownText(field, 'value');
  };
  const type = valueOf('FORM_TYPE');
  if (type === NS.mucRequest) return valueOf('muc#jid');
  return type === `${NS.pubsub}#subscribe_authorization` ? valueOf('pubsub#subscriber_jid') : undefined;
}
