/** The model of a user whose contacts are elsewhere: what her sessions and her contacts must read. Spec: RFC 6121 §3,
 *  §4.2 to §4.5, XEP-0191 §3.3, §3.4. Not here: the histories (contacts.ts), the states (subscription.ts). @module */
import { noItem } from '../../presence/people.ts';
import type { Item } from '../../presence/people.ts';
import type { Session } from '../../simulator/client/session.ts';
import { JULIET } from '../cast.ts';
import type { Presence } from '../stanzas.ts';
import { textOf } from './subscription.ts';
import type { Outcome } from './subscription.ts';

export interface Client {
  readonly session: Session;
  readonly isInterested: boolean;
  /** The presence and the roster pushes that it is owed. */
  readonly owed: Presence[];
  readonly pushes: string[];
}

export class User {
  readonly clients: Client[] = [];
  /** The status of each available client, and the requests that wait for an answer. */
  readonly statuses = new Map<Client, string>();
  readonly requests = new Map<string, Presence>();
  readonly items = new Map<string, Item>();
  readonly blocked = new Set<string>();
  /** What the contacts are owed. */
  readonly owed: Presence[] = [];
  /** The last broadcast. Its time is told only if no subscriber was kept from it. */
  left = { at: 0, isSeenByAll: false };

  item(contact: string): Item {
    return this.items.get(contact) ?? noItem;
  }

  /** @param status undefined for unavailable presence */
  broadcast(client: Client, status: string | undefined, now: number): void {
    const isInitial = !this.statuses.has(client);
    if (status === undefined) this.statuses.delete(client);
    else this.statuses.set(client, status);
    const said = { from: client.session.jid, to: JULIET, type: status ? 'available' : 'unavailable', status };
    for (const reader of new Set([client, ...this.statuses.keys()])) reader.owed.push(said);
    const subscribers = [...this.items].flatMap(([contact, { from }]) => (from ? contact : []));
    for (const to of subscribers) if (!this.blocked.has(to)) this.owed.push({ ...said, to });
    this.left = { at: now, isSeenByAll: !subscribers.some((contact) => this.blocked.has(contact)) };
    if (!isInitial) return;
    client.owed.push(...this.presencesTo(JULIET, true).filter(({ from }) => from !== said.from));
    for (const [contact, { to, pendingIn }] of this.items) {
      if (this.blocked.has(contact)) continue;
      if (to) this.owed.push({ from: JULIET, to: contact, type: 'probe' });
      if (pendingIn) client.owed.push(this.requests.get(contact) as Presence);
    }
  }

  /** What the available clients say to somebody who may see them, or may no longer. */
  presencesTo(to: string, isShown: boolean): Presence[] {
    return [...(this.blocked.has(to) ? [] : this.statuses)].map(([{ session }, status]) => {
      return { from: session.jid, to, ...(isShown ? { type: 'available', status } : { type: 'unavailable' }) };
    });
  }

  /** What follows once a change is stored. The contact has been told before if it sees the user no more. */
  commit(contact: string, before: Item, { item, routed, isDelivered }: Outcome, stanza: Partial<Presence>): void {
    const isInbound = stanza.from === contact;
    this.items.set(contact, item);
    for (const type of routed)
      this.owed.push({ from: JULIET, to: contact, type, id: stanza.id, status: isInbound ? undefined : stanza.status });
    if (routed.includes('subscribed')) this.owed.push(...this.presencesTo(contact, true));
    for (const client of this.clients) {
      const isReader = stanza.type === 'subscribe' ? this.statuses.has(client) : client.isInterested;
      if (isDelivered === true && isReader) client.owed.push(stanza as Presence);
      if (client.isInterested && textOf(item) !== textOf(before)) client.pushes.push(`${contact} ${textOf(item)}`);
    }
  }

  /** Blocks a contact, or lets it pass again. */
  toggleBlock(contact: string): void {
    const { to, from } = this.item(contact);
    const wasBlocked = this.blocked.delete(contact);
    if (from) this.owed.push(...this.presencesTo(contact, wasBlocked));
    for (const { session, owed } of to ? this.statuses.keys() : []) {
      if (wasBlocked) this.owed.push({ from: JULIET, to: contact, type: 'probe' });
      else owed.push({ from: contact, to: session.jid, type: 'unavailable' });
    }
    if (!wasBlocked) this.blocked.add(contact);
  }

  /** RFC 6121 §4.3.2. One who has asked is not refused: that would withdraw its request on its side only. */
  answerProbe({ from: prober, to: target }: Presence, contact: string, id: string | undefined): void {
    const { from, pendingIn } = this.item(contact);
    const seen = this.presencesTo(contact, true);
    const nobody = { from: target, to: contact, type: 'unavailable', id };
    if (this.blocked.has(contact) || pendingIn) return;
    if (!from) this.owed.push({ ...nobody, from: JULIET, type: 'unsubscribed' });
    else if (target === JULIET) this.owed.push(...(seen.length > 0 ? seen : [nobody]));
    else if (seen.some((each) => each.from === target)) this.owed.push({ from: target, to: prober, type: 'available' });
    else this.owed.push(nobody);
  }
}
