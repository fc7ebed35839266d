/** Presence to subscribers and by name, and probes. Spec: RFC 6121 §4.2 to §4.6, §8.5. Not here: when a session's
 *  presence goes out (machines/presence.ts), and rooms (rooms.ts). @module */
import { stepDirectedPresence } from '../../../machines/resource/directed-presence.ts';
import type { DirectedPresenceEvent } from '../../../machines/resource/directed-presence.ts';
import { hearsPresence } from '../../../machines/resource/recipients.ts';
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import { addressOf, bareOf } from './address.ts';
import type { Address } from './address.ts';
import type { StanzaHostContact } from './api.ts';
import { receiveFromRoom } from './rooms.ts';
import type { Router } from './router.ts';
import { askedAhead } from './sender-queues.ts';
import type { DirectedState, Session } from './session.ts';
import { readElement, serialize, stanza, withAttributes } from './xml.ts';

type Roster = readonly StanzaHostContact[];

const rosterOf = ({ options }: Router, user: string) => options.rosterOf?.(user) ?? [];

const contactsWith = (roster: Roster, direction: 'to' | 'from'): string[] =>
  roster.flatMap(({ jid, subscription }) => (subscription === direction || subscription === 'both' ? bareOf(jid) : []));

/** The sessions that get presence for a user's bare JID. */
const listenersOf = ({ accounts, sessions }: Router, user: string): Session[] =>
  accounts
    .sessionsOf(user)
    .flatMap(({ session, state }) => (hearsPresence(state) && sessions.get(user, session)) || []);

/** Sends presence of a user, behind what she has caused before. Her own sessions get it at once, as they do her
 *  broadcasts, since a route may close in this step. */
export function sendPresence(router: Router, user: string, presence: XmlElement, to: string): void {
  const addressed = withAttributes(presence, { to });
  const own = bareOf(to) === user && addressOf(to);
  if (own) receivePresence(router, addressed, own, user);
  else router.send({ stanza: addressed, sender: user, length: lengthOf(presence) });
}

const lengths = new WeakMap<XmlElement, number>();

function lengthOf(presence: XmlElement): number {
  if (!lengths.has(presence)) lengths.set(presence, serialize(presence).length);
  return lengths.get(presence) as number;
}

export function receivePresence(router: Router, presence: XmlElement, to: Address, sender: string): void {
  const from = addressOf(presence.attrs['from'] ?? router.domain);
  if (from === undefined || receiveFromRoom(router, presence, from, to)) return;
  if (presence.attrs['type'] === 'probe') return receiveProbe(router, sender, from, to, presence);
  for (const session of recipientsOf(router, presence, to)) router.write(session, presence);
}

/** The news of a subscription goes to who has asked for the roster (RFC 6121 §3.1.6, §3.2.3, §3.3.3). */
function recipientsOf(router: Router, { attrs: { type = '' } }: XmlElement, { bare, resource }: Address): Session[] {
  if (resource !== undefined)
    return router.sessions
      .of(bare)
      .filter((each) => each.resource === resource)
      .slice(0, 1);
  if (!['subscribed', 'unsubscribe', 'unsubscribed'].includes(type)) return listenersOf(router, bare);
  return router.sessions.of(bare).filter(({ isInterested }) => isInterested);
}

/** Tells the user's other sessions and her subscribers. A goodbye also ends what the session has told by name.
 *  @param session undefined for one of the last process */
export function broadcast(router: Router, user: string, session: Session | undefined, presence: XmlElement): void {
  const isGoodbye = presence.attrs['type'] === 'unavailable';
  const directed = new Map<string, DirectedState>();
  if (session !== undefined) {
    session.presence = isGoodbye ? undefined : presence;
    const listeners = new Set([user, session.jid, ...listenersOf(router, user).map(({ jid }) => jid)]);
    for (const [address, state] of [...session.directed]) {
      if (!isGoodbye) advanceDirected(session, address, { type: 'resource.available' });
      // Whether another user has had the goodbye is known only with the roster. `endDirected` tells her own sessions.
      else if (bareOf(address) !== user) directed.set(address, state);
      if (directed.has(address) || (isGoodbye && listeners.has(address))) session.directed.delete(address);
    }
  }
  for (const other of listenersOf(router, user)) if (other !== session) router.write(other, presence, user);
  const tell = (subscribers: readonly string[]): void => {
    if (session !== undefined) session.subscribers = subscribers;
    const told = new Set(subscribers.filter((to) => !isGoodbye || directed.get(to)?.hasTag('withdrawn') !== true));
    told.delete(user);
    for (const to of told) sendPresence(router, user, presence, to);
    if (isGoodbye) endDirected(router, user, directed, presence, told);
  };
  router.queues.add(user, {
    length: lengthOf(presence),
    ask: () => rosterOf(router, user),
    use: (roster) => tell(contactsWith(roster, 'from')),
    // Those who have seen the session must not go on seeing it.
    fail: () => isGoodbye && tell(session?.subscribers ?? []),
  });
}

/** Says goodbye to those who were told by name.
 *  @param subscribers those whose bare JID has had it */
export function endDirected(
  router: Router,
  user: string,
  directed: ReadonlyMap<string, DirectedState>,
  goodbye: XmlElement,
  subscribers: ReadonlySet<string> = new Set(),
): void {
  for (const [address, state] of directed) {
    const bare = bareOf(address);
    const broadcast =
      subscribers.has(bare) && (address === bare || listenersOf(router, bare).some(({ jid }) => jid === address));
    const { effects } = stepDirectedPresence(state, { type: 'resource.unavailable', broadcast });
    if (effects.length > 0) sendPresence(router, user, goodbye, address);
  }
}

/** Routes a client's presence for somebody who is not known as a room. */
export function sendDirected(router: Router, session: Session, presence: XmlElement, { jid, bare }: Address): void {
  const { directed, user } = session;
  const isAvailable = presence.attrs['type'] === undefined;
  const isFull = (): boolean => !directed.has(jid) && directed.size >= router.limits.directed;
  if (isFull()) for (const [address, state] of directed) if (state.hasTag('withdrawn')) directed.delete(address);
  if (isAvailable && isFull()) return router.refuse(presence, 'resource-constraint');
  // A withdrawal is worth remembering only where a broadcast may say it again.
  if (!isAvailable && (isFull() || jid !== bare || session.presence === undefined)) directed.delete(jid);
  else advanceDirected(session, jid, { type: isAvailable ? 'directed.available' : 'directed.unavailable' });
  sendPresence(router, user, presence, presence.attrs['to'] ?? jid);
}

function advanceDirected({ directed }: Session, address: string, event: DirectedPresenceEvent): void {
  const { state } = stepDirectedPresence(directed.get(address) ?? stepDirectedPresence.initial, event);
  if (state.hasTag('untold')) directed.delete(address);
  else directed.set(address, state);
}

/** Gets a session the presence of the user's other sessions and of her contacts. */
export function sendProbes(router: Router, session: Session): void {
  const { user, jid } = session;
  for (const other of router.sessions.of(user))
    if (other !== session && other.presence !== undefined) router.write(session, other.presence, user);
  const probe = (to: Address | undefined): void => {
    if (to === undefined || to.bare === user) return;
    if (to.domain !== router.domain)
      sendPresence(router, user, stanza('presence', { from: user, type: 'probe' }), to.bare);
    // A contact of this server who is away stays silent (RFC 6121 §4.3.2).
    else if (router.sessions.of(to.bare).some(({ presence }) => presence !== undefined))
      receiveProbe(router, user, addressOf(jid) as Address, to);
  };
  const use = (roster: Roster): void => contactsWith(roster, 'to').map(addressOf).forEach(probe);
  router.queues.add(user, { ask: () => rosterOf(router, user), use });
}

/** Sends a session the requests for a subscription that wait for the user's answer (RFC 6121 §3.1.3). */
export function deliverRequests(router: Router, session: Session): void {
  const [{ user }, { options, limits }] = [session, router];
  const use = (roster: Roster): void => {
    for (const { jid: from, isAsking, request } of session.ending === undefined ? roster : []) {
      if (isAsking !== true) continue;
      const [kept] = request === undefined ? [stanza('presence', {})] : readElement(options.parse(request), limits);
      router.write(session, withAttributes(kept, { from, type: 'subscribe' }), user);
    }
  };
  router.queues.add(user, { ask: () => rosterOf(router, user), use });
}

/** Answers a subscriber, or one whom a session has told by name. Others learn nothing.
 *  @param probe undefined if the server asks for a session of its own */
function receiveProbe(router: Router, sender: string, from: Address, to: Address, probe?: XmlElement): void {
  const user = to.bare;
  const reply = (presence: XmlElement): void => {
    const asker = from.domain === router.domain && router.sessions.at(from.bare, from.resource ?? '');
    if (asker) router.write(asker, presence, from.bare);
    // In the user's own queue, her later broadcasts can't overtake it.
    else if (!router.queues.isFull(user)) sendPresence(router, user, presence, from.bare);
  };
  const use = (roster: Roster): void => {
    const mayKnow = from.bare === user || contactsWith(roster, 'from').includes(from.bare);
    const answers = router.sessions.of(user).flatMap(({ jid, presence, directed }) => {
      if (to.resource === undefined) return (mayKnow && presence) || [];
      const isTold = [from.jid, from.bare].some((each) => directed.get(each)?.hasTag('told') === true);
      return jid === to.jid && (isTold || (mayKnow && presence)) ? stanza('presence', { from: jid }) : [];
    });
    answers.forEach(reply);
    if (answers.length === 0 && mayKnow && probe !== undefined)
      reply(stanza('presence', { id: probe.attrs['id'], from: to.jid, type: 'unavailable' }));
  };
  router.queues.add(sender, { ask: askedAhead(() => rosterOf(router, user)), use });
}
