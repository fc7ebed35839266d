/** Presence to subscribers, and probes. What a failed callback has left undone is tried again. Spec: RFC 6121 §4.2 to
 *  §4.5, §8.5. Not here: when a session's presence goes out (machines/presence.ts), presence by name (directed.ts).
 *  @module */
import { isOwedGoodbye, isTold, isWithdrawn } from '../../../machines/resource/addresses.ts';
import { isHearing } from '../../../machines/resource/view.ts';
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import { isSubscriptionType } from '../../../machines/stanzas/errors.ts';
import { probeAnswerOf } from '../../../machines/stanzas/presence.ts';
import type { Farewell } from './account.ts';
import { addressOf, bareOf } from './address.ts';
import type { Address } from './address.ts';
import { admit } from './admission.ts';
import type { Envelope } from './envelope.ts';
import { contactIn, contactsWith, isSubscriber } from './rosters.ts';
import type { Roster } from './rosters.ts';
import type { Router } from './router.ts';
import { askedAhead } from './sender-queues.ts';
import type { Session } from './session.ts';
import { readElement, serialize, stanza, withAttributes } from './xml.ts';

/** Who speaks: a session, or one of the last process, of which only the address is known. */
export interface Speaker {
  readonly user: string;
  readonly resource: string;
  readonly session: Session | undefined;
}

function hearsPresence(router: Router, session: Session): boolean {
  const record = router.recordOf(session);
  return record !== undefined && isHearing(record.presence.value);
}

/** The sessions that get presence for a user's bare JID. */
export const listenersOf = (router: Router, user: string): Session[] =>
  router.sessions.of(user).filter((session) => hearsPresence(router, session));

const lengths = new WeakMap<XmlElement, number>();

function lengthOf(presence: XmlElement): number {
  if (!lengths.has(presence)) lengths.set(presence, serialize(presence).length);
  return lengths.get(presence) as number;
}

/** Sends presence in a user's name, behind what she has caused before.
 *  @param isDue whether it is still true, should the hook have to be asked again */
export function sendPresence(
  router: Router,
  { user, session }: Omit<Speaker, 'resource'>,
  presence: XmlElement,
  to: Address,
  isDue: () => boolean,
  onSent?: () => void,
): void {
  const addressed = withAttributes(presence, { to: to.jid });
  const envelope: Envelope = { stanza: addressed, sender: user, source: 'host', session, length: lengthOf(presence) };
  let attempts = 0;
  // Each answer of the hook comes in the user's turn, but a repeated one comes behind her later presence.
  const send = (admitted: Envelope): void => {
    if (attempts > 1 && !isDue()) return;
    onSent?.();
    router.send(admitted, to);
  };
  router.retries.run((retry) => ((attempts += 1), admit(router, envelope, to, send, retry)), isDue);
}

/** Whether a goodbye still holds: the address has not been shown the same full JID since. */
export function isStillGone(router: Router, { user, resource }: Speaker, to: Address, isSubscribed: boolean): boolean {
  const session = router.sessions.at(user, resource);
  const record = session && router.recordOf(session);
  if (session === undefined || record === undefined) return true;
  const isSeen = isSubscribed && session.presence !== undefined && session.subscribers.has(to.bare);
  return !isSeen && !isOwedGoodbye(record, to.jid);
}

/** Writes presence to the sessions that it is for. The news of a subscription goes to who has asked for the roster, and
 *  so does its error (RFC 6121 §3.1.2, §3.1.6, §3.2.3, §3.3.3). */
export function writePresence(router: Router, presence: XmlElement, { bare, resource }: Address): void {
  const { type } = presence.attrs;
  const isNews = isSubscriptionType(type) && type !== 'subscribe';
  for (const session of router.sessions.of(bare)) {
    const isTold = session.isInterested === true && (isNews || (type === 'error' && session.ending === undefined));
    if (resource === undefined && (isTold || (!isNews && hearsPresence(router, session))))
      router.write(session, presence);
    else if (resource === session.resource) return router.write(session, presence);
  }
}

/** Uses a user's roster in a sender's turn. */
function withRoster(router: Router, sender: string, user: string, use: (roster: Roster) => void, isDue: () => boolean) {
  const lookUp = () => router.rosters.of(user);
  // The lookups of many contacts go on together.
  const askOf = () => (sender === user ? lookUp : askedAhead(lookUp));
  router.retries.run((fail) => router.queues.add(sender, { ask: askOf(), use, fail }), isDue);
}

/** Tells the user's other sessions and her subscribers that a session is available. */
export function broadcastAvailable(router: Router, session: Session, presence: XmlElement): void {
  const { user } = session;
  session.presence = presence;
  for (const other of listenersOf(router, user)) if (other !== session) router.write(other, presence, user);
  const isDue = (): boolean => session.presence === presence;
  const isDueFor = ({ bare }: Address): boolean => isDue() && isShownTo(router, session, bare);
  let attempts = 0;
  const use = (roster: Roster): void => {
    const subscribers = contactsWith(roster, 'from').filter((each) => each !== user);
    if (attempts > 1 && !isDue()) return;
    const told = subscribers.flatMap((each) => addressOf(each) ?? []).filter((to) => attempts === 1 || isDueFor(to));
    // One who is no subscriber any more must not hear when she leaves.
    session.subscribers = new Set(subscribers.filter((each) => session.subscribers.has(each)));
    for (const to of told) {
      const onSent = (): unknown => session.subscribers.add(to.bare);
      sendPresence(router, { user, session }, presence, to, () => isDueFor(to), onSent);
    }
    session.audience = { presence, subscribers: new Set(subscribers) };
  };
  const job = { length: lengthOf(presence), ask: () => router.rosters.of(user), use };
  router.retries.run((fail) => ((attempts += 1), router.queues.add(user, { ...job, fail })), isDue);
}

/** Tells them that it is not. Those who have seen it must not go on seeing it, even if the roster is not to be had. */
export function broadcastGoodbye(router: Router, speaker: Speaker, goodbye: XmlElement, farewell: Farewell): void {
  const { user, resource, session } = speaker;
  if (session !== undefined) session.presence = undefined;
  for (const other of listenersOf(router, user)) if (other !== session) router.write(other, goodbye, user);
  const tell = (subscribers: Iterable<string>): void => {
    for (const bare of subscribers) {
      const to = bare === user || farewell.withdrawn.has(bare) || farewell.told.has(bare) ? undefined : addressOf(bare);
      farewell.told.add(to?.bare ?? user);
      if (to !== undefined) sendPresence(router, speaker, goodbye, to, () => isStillGone(router, speaker, to, true));
    }
  };
  const isDue = (): boolean => router.sessions.at(user, resource)?.presence === undefined;
  let attempts = 0;
  const use = (roster: Roster): void => {
    if (attempts === 1 || isDue()) tell(contactsWith(roster, 'from'));
    if (session?.isRemoved === true) tell(session.subscribers);
  };
  const attempt = (retry: () => void): void => {
    const fail = (): void => (session === undefined ? retry() : tell(session.subscribers));
    attempts += 1;
    router.queues.add(user, { length: lengthOf(goodbye), ask: () => router.rosters.of(user), use, fail });
  };
  router.retries.run(attempt, isDue);
}

function isShownTo(router: Router, session: Session, subscriber: string): boolean {
  const record = router.recordOf(session);
  return session.presence !== undefined && record !== undefined && !isWithdrawn(record, subscriber);
}

/** Gets a session the presence of the user's other sessions and of her contacts. */
export function sendProbes(router: Router, session: Session): void {
  const { user, jid } = session;
  for (const other of router.sessions.of(user))
    if (other !== session && other.presence !== undefined) router.write(session, other.presence, user);
  const isDue = (): boolean => hearsPresence(router, session);
  const [asker, probe] = [addressOf(jid) as Address, stanza('presence', { from: user, type: 'probe' })];
  const ask = (to: Address | undefined): void => {
    if (to === undefined || to.bare === user) return;
    if (to.domain !== router.domain) sendPresence(router, { user, session }, probe, to, isDue);
    // A contact of this server who is away stays silent (RFC 6121 §4.3.2).
    else if (isShown(router, to.bare)) receiveProbe(router, user, asker, to);
  };
  withRoster(router, user, user, (roster) => contactsWith(roster, 'to').map(addressOf).forEach(ask), isDue);
}

const isShown = (router: Router, user: string): boolean =>
  router.sessions.of(user).some(({ presence }) => presence !== undefined);

/** Sends a session the requests for a subscription that wait for the user's answer (RFC 6121 §3.1.3). */
export function deliverRequests(router: Router, session: Session): void {
  const [{ user }, { options, limits }] = [session, router];
  const isDue = (): boolean => session.ending === undefined;
  const use = (roster: Roster): void => {
    for (const { jid: from, isAsking, request } of isDue() ? roster : []) {
      if (isAsking !== true) continue;
      const kept = request && router.guarded(() => readElement(options.parse(request), limits).element);
      const asking = withAttributes(kept || stanza('presence', {}), { from, to: user, type: 'subscribe' });
      const write = (admitted: Envelope): void => void (isDue() && router.write(session, admitted.stanza));
      const envelope: Envelope = { stanza: asking, sender: user, source: 'host' };
      router.retries.run((retry) => admit(router, envelope, addressOf(user) as Address, write, retry), isDue);
    }
  };
  withRoster(router, user, user, use, isDue);
}

/** Answers a subscriber, or one whom a session has told by name.
 *  @param probe undefined if the server asks for a session of its own */
export function receiveProbe(router: Router, sender: string, from: Address, to: Address, probe?: XmlElement): void {
  const user = to.bare;
  const asker = from.domain === router.domain ? router.sessions.at(from.bare, from.resource ?? '') : undefined;
  const reply = (presence: XmlElement, address: Address, isDue: () => boolean, session?: Session): void => {
    const onSent = (): unknown => presence === session?.presence && session.subscribers.add(from.bare);
    // In the user's own queue, her later broadcasts can't overtake it.
    if (asker === undefined)
      return void (
        router.queues.isFull(user) || sendPresence(router, { user, session }, presence, address, isDue, onSent)
      );
    const envelope: Envelope = { stanza: withAttributes(presence, { to: address.jid }), sender, source: 'host' };
    // A session that doesn't listen by now would miss the goodbye. It is asked for anew when it begins to listen.
    const isWanted = (): boolean => probe !== undefined || hearsPresence(router, asker);
    const write = (admitted: Envelope): void =>
      void (isDue() && isWanted() && (onSent(), router.write(asker, admitted.stanza)));
    router.retries.run((retry) => admit(router, envelope, from, write, retry), isDue);
  };
  const use = (roster: Roster): void => {
    const [contact, bare] = [contactIn(roster, from.bare), addressOf(from.bare) as Address];
    const mayKnow = from.bare === user || isSubscriber(contact);
    const seen = (): Session[] =>
      router.sessions
        .of(user)
        .filter((each) => (to.full ?? each.jid) === each.jid && isShownTo(router, each, from.bare));
    const named = router.sessions.at(user, to.resource ?? '');
    const isKnown = (): boolean => {
      const record = named && router.recordOf(named);
      return record !== undefined && isTold(record, from);
    };
    const answer = probeAnswerOf({ mayKnow, isTold: isKnown(), hasAsked: contact?.isAsking === true });
    const shown = answer === 'presence' ? seen() : [];
    const own = (type: string, jid: string) => stanza('presence', { id: probe?.attrs['id'], from: jid, type });
    if (answer === 'resource' || (to.resource !== undefined && shown.length > 0))
      reply(stanza('presence', { from: to.jid }), from, () => isKnown() || seen().length > 0, named);
    else if (answer === 'presence' && shown.length === 0 && probe !== undefined)
      reply(own('unavailable', to.jid), bare, () => seen().length === 0);
    // The subscriptions of this domain's users are the embedder's, and without `rosterOf` so are all.
    else if (answer === 'unsubscribed' && from.domain !== router.domain && router.options.rosterOf !== undefined)
      reply(own('unsubscribed', user), bare, () => false);
    else
      for (const each of shown) {
        const presence = each.presence as XmlElement;
        reply(presence, bare, () => each.presence === presence && isShownTo(router, each, from.bare), each);
      }
  };
  const isDue = (): boolean => isShown(router, user) && asker?.ending === undefined;
  withRoster(router, sender, user, use, isDue);
}

/** Follows what the embedder tells others in a session's name, as at the begin and the end of a subscription.
 *  @returns false for a goodbye that the session's client has already said to that contact */
export function noteSpokenFor(router: Router, presence: XmlElement, to: Address): boolean {
  const { from = '', type } = presence.attrs;
  const session = router.sessions.of(bareOf(from)).find(({ jid }) => jid === from);
  const record = session && router.recordOf(session);
  if (session === undefined || record === undefined) return true;
  if (type === undefined && to.resource === undefined) session.subscribers.add(to.bare);
  if (type !== 'unavailable') return true;
  session.subscribers.delete(to.jid);
  const isSaid = to.resource === undefined && isWithdrawn(record, to.bare);
  // A goodbye to a bare JID also reaches that user's sessions which were told by name.
  const listeners = to.resource === undefined && !isSaid ? listenersOf(router, to.bare) : [];
  for (const { jid } of [to, ...listeners])
    if (isSaid || isOwedGoodbye(record, jid))
      router.accountOf(session.user)?.tell(record, { type: 'directed.forgotten', room: jid });
  return !isSaid;
}

/** Those who were sent a session's presence, and no goodbye since. */
export function addressesSeeing(router: Router, session: Session): string[] {
  const record = router.recordOf(session);
  const told = [...(record?.directed?.keys() ?? [])].filter((each) => record && isOwedGoodbye(record, each));
  return [...new Set([...[...session.subscribers].filter((each) => isShownTo(router, session, each)), ...told])];
}
