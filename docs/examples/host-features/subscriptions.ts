/** Subscriptions (RFC 6121 §3). The machine `stepSubscription` makes each decision. @module */
import { Element } from 'ltx';
import type { StanzaSource } from 'waystate/accounts';
import { stepSubscription, subscriptionMachine } from 'waystate/machines';
import type { SubscriptionEvent } from 'waystate/machines';
import type { rostersOn } from './rosters.ts';
import { bare, copyOf, errorOf, replyTo } from './stanzas.ts';
import type { Host } from './stanzas.ts';

const presenceOf = (type: string): Element => new Element('presence', { type });

export function subscriptionsOn(host: () => Host, domain: string, rosters: ReturnType<typeof rostersOn>) {
  /** Takes a stanza for one of your users, whoever has sent it. The host asks `admit`, and then calls `handle`. */
  const receive = (stanza: Element) => host().receive(stanza);

  /** @param pushes false while the contact is being removed */
  function step(user: string, jid: string, direction: 'inbound' | 'outbound', stanza: Element, pushes = true): void {
    const contact = rosters.contactOf(user, jid);
    const before = subscriptionMachine.resolveState({
      value: contact.state,
      context: { approved: !!contact.approved },
    });
    const event = { type: `${direction}.${stanza.attrs.type}` } as SubscriptionEvent;
    const { state, effects } = stepSubscription(before, event);
    const has = (effect: string) => effects.some(({ type }) => type === effect);
    if (has('deliverRequest')) contact.request = String(stanza);
    if (has('pushItem')) contact.item ??= '<item/>';
    const changed = { ...contact, state: state.value, approved: Number(state.context.approved) };
    const shown = host()
      .sessionsOf(user)
      .flatMap(({ presence }) => presence ?? []);
    const send = (presence: Element, from = user) =>
      (jid.endsWith(`@${domain}`) ? receive : host().deliver)(copyOf(presence, { from, to: jid }));
    if (has('deliverRequest') || has('deliverStanza')) host().deliver(copyOf(stanza, { from: jid, to: user }));
    rosters.save(user, changed, has('pushItem') && pushes ? 'item' : undefined);
    if (has('sendUnavailable')) for (const { attrs } of shown) send(presenceOf('unavailable'), attrs.from);
    if (has('routeStanza')) send(stanza);
    if (has('replySubscribed')) send(presenceOf('subscribed'));
    if (has('replyUnsubscribed')) send(presenceOf('unsubscribed'));
    if (has('sendAvailable')) for (const presence of shown) send(presence, presence.attrs.from);
  }

  function handle(stanza: Element, source: StanzaSource): boolean {
    const [from, to] = [bare(stanza.attrs.from), bare(stanza.attrs.to)];
    if (!stanza.is('presence') || !stanza.attrs.type?.includes('subscribe')) return false;
    if (from === to) host().deliver(replyTo(stanza, errorOf('modify', 'bad-request')));
    else if (source === 'client') step(from, to, 'outbound', stanza);
    else step(to, from, 'inbound', stanza);
    return true;
  }

  function cancel(user: string, jid: string): void {
    for (const type of ['unsubscribe', 'unsubscribed']) step(user, jid, 'outbound', presenceOf(type), false);
  }

  return { receive, handle, cancel };
}
