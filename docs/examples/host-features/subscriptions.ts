/** Rosters and subscriptions for a stanza host (RFC 6121 §2, §3). The machine `stepSubscription` makes each decision.
 *  The rosters are in memory, and have no limit. @module */
import { Element } from 'ltx';
import type { StanzaHostContact } from 'waystate/accounts';
import { stepSubscription } from 'waystate/machines';
import type { SubscriptionEvent } from 'waystate/machines';
import { answer, bare, copyOf, errorOf, push } from './stanzas.ts';
import type { Host } from './stanzas.ts';

const ROSTER = 'jabber:iq:roster';

interface Contact {
  state: typeof stepSubscription.initial;
  /** The user's `<item/>`, with its name and groups. Without one, the contact has only asked. */
  item?: Element;
  request?: string;
}

const subscriptionOf = ({ state }: Contact) =>
  /^(none|to|from|both)/.exec(state.value)?.[0] as StanzaHostContact['subscription'];

function itemOf(jid: string, contact: Contact): Element {
  const { value, context } = contact.state;
  const [ask, approved] = [value.includes('Out') ? 'subscribe' : undefined, context.approved ? 'true' : undefined];
  return copyOf(contact.item ?? new Element('item'), { jid, subscription: subscriptionOf(contact), ask, approved });
}

export class Subscriptions {
  readonly #host: () => Host;
  readonly #domain: string;
  readonly #rosters = new Map<string, Map<string, Contact>>();
  readonly #versions = new Map<string, number>();

  constructor(host: () => Host, domain: string) {
    [this.#host, this.#domain] = [host, domain];
  }

  rosterOf(user: string): StanzaHostContact[] {
    return [...(this.#rosters.get(user) ?? [])].map(([jid, contact]) => {
      const { state, request } = contact;
      return { jid, subscription: subscriptionOf(contact), isAsking: state.value.endsWith('In'), request };
    });
  }

  /** Takes a client's stanza about a subscription, or its request about the roster. */
  handle(stanza: Element): boolean {
    const { type = '', from = '', to = from } = stanza.attrs;
    const query = stanza.getChild('query', ROSTER);
    if (stanza.is('presence') && type.includes('subscribe'))
      return (this.#step(bare(from), bare(to), 'outbound', stanza), true);
    if (!stanza.is('iq') || query === undefined || (type !== 'get' && type !== 'set')) return false;
    if (bare(to) !== bare(from)) return answer(this.#host(), stanza, errorOf('auth', 'forbidden'));
    const result = type === 'get' ? this.#list(bare(from), query) : this.#change(bare(from), query.getChildren('item'));
    return answer(this.#host(), stanza, result);
  }

  /** Takes a stanza about a subscription for one of your users. Your links call it in place of `deliver`. */
  receive(stanza: Element): void {
    this.#step(bare(stanza.attrs.to), bare(stanza.attrs.from), 'inbound', stanza);
  }

  /** @param pushes false while the contact is being removed */
  #step(user: string, jid: string, direction: 'inbound' | 'outbound', stanza: Element, pushes = true): void {
    const [host, contact] = [this.#host(), this.#contactOf(user, jid)];
    const event = { type: `${direction}.${stanza.attrs.type}` } as SubscriptionEvent;
    const { state, effects } = stepSubscription(contact.state, event);
    contact.state = state;
    host.rosterChanged(user);
    const shown = host.sessionsOf(user).flatMap(({ presence }) => presence ?? []);
    const sent: Element[] = [];
    for (const { type } of effects) {
      if (type === 'deliverRequest') contact.request = String(stanza);
      if (type === 'deliverRequest' || type === 'deliverStanza') host.deliver(copyOf(stanza, { from: jid, to: user }));
      else if (type === 'routeStanza') sent.push(stanza);
      else if (type === 'replySubscribed') sent.push(new Element('presence', { type: 'subscribed' }));
      else if (type === 'replyUnsubscribed') sent.push(new Element('presence', { type: 'unsubscribed' }));
      else if (type === 'pushItem' && pushes) this.#push(user, (contact.item = itemOf(jid, contact)));
      else if (type === 'sendUnavailable')
        for (const { attrs } of shown)
          host.deliver(new Element('presence', { ...attrs, to: jid, type: 'unavailable' }));
    }
    for (const presence of sent.map((each) => copyOf(each, { from: user, to: jid })))
      if (jid.endsWith(`@${this.#domain}`)) this.receive(presence);
      else host.deliver(presence);
    if (effects.some(({ type }) => type === 'sendAvailable'))
      for (const presence of shown) host.deliver(copyOf(presence, { to: jid }));
    if (contact.item === undefined && contact.state.value === 'none') this.#rosters.get(user)?.delete(jid);
  }

  #contactOf(user: string, jid: string): Contact {
    const roster = this.#rosters.get(user) ?? new Map<string, Contact>();
    const contact = roster.get(jid) ?? { state: stepSubscription.initial };
    this.#rosters.set(user, roster.set(jid, contact));
    return contact;
  }

  #list(user: string, request: Element): Element | undefined {
    const query = new Element('query', { xmlns: ROSTER, ver: String(this.#versions.get(user) ?? 0) });
    for (const [jid, contact] of this.#rosters.get(user) ?? []) if (contact.item) query.cnode(itemOf(jid, contact));
    return request.attrs['ver'] === query.attrs['ver'] ? undefined : query;
  }

  /** @returns an error, if the change is refused */
  #change(user: string, [item, ...others]: Element[]): Element | undefined {
    const [jid, groups] = [bare(item?.attrs['jid']), item?.getChildren('group').map((each) => each.getText()) ?? []];
    if (!item || !jid || others.length > 0 || new Set(groups).size < groups.length)
      return errorOf('modify', 'bad-request');
    if (groups.includes('')) return errorOf('modify', 'not-acceptable');
    if (item.attrs['subscription'] !== 'remove') {
      const contact = Object.assign(this.#contactOf(user, jid), { item });
      return void this.#push(user, itemOf(jid, contact));
    }
    if (this.#rosters.get(user)?.get(jid)?.item === undefined) return errorOf('cancel', 'item-not-found');
    for (const type of ['unsubscribe', 'unsubscribed'])
      this.#step(user, jid, 'outbound', new Element('presence', { type }), false);
    this.#rosters.get(user)?.delete(jid);
    return void this.#push(user, new Element('item', { jid, subscription: 'remove' }));
  }

  #push(user: string, item: Element): void {
    const [host, version] = [this.#host(), (this.#versions.get(user) ?? 0) + 1];
    const query = new Element('query', { xmlns: ROSTER, ver: String(version) }).cnode(copyOf(item)).root();
    this.#versions.set(user, version);
    for (const { jid, isInterested } of host.sessionsOf(user)) if (isInterested) push(host, jid, query);
  }
}
