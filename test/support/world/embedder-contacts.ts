/** Subscriptions as an embedder of a stanza host has them, so that scenarios can make contacts. Its rosters can be
 *  read, and change only by subscriptions. @module */
import { Element, parse } from 'ltx';
import { stepSubscription } from '../../../machines/index.ts';
import type { StanzaHost, StanzaHostContact, SubscriptionEvent } from '../../../machines/index.ts';
import { bareOf } from '../../../src/account-host/stanzas/address.ts';

type State = typeof stepSubscription.initial;

const ROSTER = 'jabber:iq:roster';

const subscriptionOf = ({ value }: State) =>
  /^(none|to|from|both)/.exec(value)?.[0] as StanzaHostContact['subscription'];

export class Contacts {
  readonly #hostOf: (jid: string) => StanzaHost<Element>;
  readonly #rosters = new Map<string, Map<string, State>>();
  /** The XML of each last request, by user and contact. */
  readonly #requests = new Map<string, string>();

  constructor(hostOf: (jid: string) => StanzaHost<Element>) {
    this.#hostOf = hostOf;
  }

  rosterOf(user: string): StanzaHostContact[] {
    return [...(this.#rosters.get(user) ?? [])].map(([jid, state]) => {
      return {
        jid,
        subscription: subscriptionOf(state),
        isAsking: state.value.endsWith('In'),
        request: this.#requests.get(`${user} ${jid}`),
      };
    });
  }

  handle(stanza: Element): boolean {
    const { id, type, from = '', to = '' } = stanza.attrs;
    if (stanza.is('presence')) return (this.#step(bareOf(from), bareOf(to), 'outbound', stanza), true);
    if (type !== 'get' || stanza.getChild('query', ROSTER) === undefined) return false;
    const query = new Element('iq', { id, type: 'result', to: from }).c('query', ROSTER);
    for (const [jid, state] of this.#rosters.get(bareOf(from)) ?? [])
      if (state.context.approved || !/^none(PendingIn)?$/.test(state.value)) query.cnode(itemOf(jid, state));
    return this.#hostOf(from).deliver(query.root());
  }

  #step(user: string, contact: string, direction: 'inbound' | 'outbound', stanza: Element): void {
    const host = this.#hostOf(user);
    const roster = this.#rosters.get(user) ?? new Map<string, State>();
    const event = { type: `${direction}.${stanza.attrs.type}` } as SubscriptionEvent;
    const { state, effects } = stepSubscription(roster.get(contact) ?? stepSubscription.initial, event);
    this.#rosters.set(user, roster.set(contact, state));
    const copy = (source: Element, attrs: object) =>
      Object.assign(parse(`${source}`), { attrs: { ...source.attrs, ...attrs } });
    const interested = host.sessionsOf(user).filter(({ isInterested }) => isInterested);
    const shown = host.sessionsOf(user).flatMap(({ presence }) => presence ?? []);
    const routed: Element[] = [];
    const seen: Element[] = [];
    for (const { type } of effects) {
      if (type === 'routeStanza') routed.push(stanza);
      else if (type === 'replySubscribed') routed.push(new Element('presence', { type: 'subscribed' }));
      else if (type === 'replyUnsubscribed') routed.push(new Element('presence', { type: 'unsubscribed' }));
      else if (type === 'deliverRequest' || type === 'deliverStanza')
        host.deliver(copy(stanza, { from: contact, to: user }));
      else if (type === 'sendAvailable') seen.push(...shown);
      else if (type === 'sendUnavailable')
        for (const { attrs } of shown)
          host.deliver(new Element('presence', { from: attrs.from, to: contact, type: 'unavailable' }));
      else if (type === 'pushItem')
        for (const { jid: to } of interested)
          host.deliver(
            new Element('iq', { id: 'push', type: 'set', to }).c('query', ROSTER).cnode(itemOf(contact, state)).root(),
          );
    }
    if (effects.some(({ type }) => type === 'deliverRequest')) this.#requests.set(`${user} ${contact}`, `${stanza}`);
    for (const each of routed) this.#step(contact, user, 'inbound', each);
    for (const presence of seen) host.deliver(copy(presence, { to: contact }));
  }
}

function itemOf(jid: string, state: State): Element {
  const ask = state.value.includes('Out') ? 'subscribe' : undefined;
  const approved = state.context.approved ? 'true' : undefined;
  return new Element('item', { jid, subscription: subscriptionOf(state), ask, approved });
}
