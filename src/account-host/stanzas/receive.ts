/** The stanzas of a bound client, as events and as stanzas to route. Spec: RFC 6120 §8, RFC 6121 §4.7, XEP-0186 §3,
 *  XEP-0280 §4. @module */
import { CARBONS } from '../../../machines/stanzas/carbons.ts';
import { childIn } from '../../../machines/stanzas/element.ts';
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import { isAnswer, isSubscriptionType } from '../../../machines/stanzas/errors.ts';
import { priorityOf } from '../../../machines/stanzas/presence.ts';
import { isBindRequest, requestKeyOf } from '../../../machines/stanzas/requests.ts';
import type { StanzaErrorCondition } from '../../../machines/vocabulary.ts';
import { addressOf } from './address.ts';
import type { Address } from './address.ts';
import { admit, submit } from './admission.ts';
import { sendDirected } from './directed.ts';
import type { Envelope } from './envelope.ts';
import { withoutStanzaIds } from './messages.ts';
import type { Router } from './router.ts';
import type { Session } from './session.ts';
import type { Throttle } from './throttle.ts';
import { PING, ROSTER, faultOf, resultOf, withAttributes } from './xml.ts';
import type { ReadElement } from './xml.ts';

const INVISIBLE = 'urn:xmpp:invisible:1';

const isSessionRequest = (stanza: XmlElement): boolean =>
  stanza.name === 'iq'
  && stanza.attrs['type'] === 'set'
  && childIn(stanza, 'session', 'urn:ietf:params:xml:ns:xmpp-session') !== undefined;

type Received = Envelope & { readonly session: Session };

export function receiveStanza(router: Router, session: Session, read: ReadElement, throttle?: Throttle): void {
  const [{ user, jid, stream }, { element, length }] = [session, read];
  const to = addressOf(element.attrs['to'] ?? user);
  const recipient = to?.domain === router.domain ? to.bare : user;
  const stanza = withAttributes(withoutStanzaIds(withoutStanzaIds(element, user), recipient), { from: jid });
  const [counted, released] = [stream.accept(), throttle?.accept(length)];
  const onSafe = released === undefined ? counted : () => (counted(), released());
  take(router, { stanza, sender: user, source: 'client', session, length, onSafe }, to, faultOf(read));
  // A client that is paused can't acknowledge what it sends to its own user.
  throttle?.follow(to === undefined || to.bare === user ? undefined : router.recipientOf(to.bare));
}

function take(router: Router, received: Received, to: Address | undefined, fault?: StanzaErrorCondition): void {
  const { stanza, session, sender, length, onSafe } = received;
  const { name, attrs } = stanza;
  const isBroadcast = name === 'presence' && attrs['to'] === undefined && attrs['type'] === undefined;
  // Messages wait for the end of a login. Available presence ends it by its own event, with its priority.
  if (!isBroadcast) router.tell(session, { type: isSessionRequest(stanza) ? 'session.requested' : 'element.received' });
  const isForServer = to?.jid === session.user || to?.jid === router.domain;
  if (name === 'iq' && isAnswer(stanza) && to !== undefined) {
    if (isForServer) session.stream.receiveAnswer(attrs['id']);
    for (const asker of isForServer ? [session.user, router.domain] : [to.jid])
      session.requests.delete(requestKeyOf(asker, attrs['id']));
  }
  const refuse = (refused: XmlElement, condition: StanzaErrorCondition): void =>
    router.queues.add(sender, { length, use: () => router.refuse(refused, condition, onSafe) });
  if (router.queues.isFull(sender)) router.refuse(stanza, 'resource-constraint', onSafe);
  else if (to === undefined) refuse(withAttributes(stanza, { to: router.domain }), 'jid-malformed');
  else if (fault !== undefined) refuse(stanza, fault);
  else if (name === 'presence') receivePresence(router, received, to);
  else if (name === 'iq') receiveIq(router, received, to, isForServer);
  else submit(router, received, to);
}

/** Acts on a stanza after the client's earlier ones (RFC 6120 §10.1), unless its session has ended meanwhile. */
function inTurn(router: Router, { session, sender, length, onSafe }: Received, act: () => void): void {
  const use = (): void => {
    if (session.ending === undefined || router.recordOf(session)?.hasEnded === false) act();
    onSafe?.();
  };
  router.queues.add(sender, { length, use });
}

function receiveIq(router: Router, received: Received, to: Address, isForServer: boolean): void {
  const { stanza, session } = received;
  const { type } = stanza.attrs;
  if (isForServer && isBindRequest(stanza)) return inTurn(router, received, () => router.refuse(stanza, 'not-allowed'));
  const isSession = isSessionRequest(stanza);
  if (!isAnswer(stanza) && !isSession && childIn(stanza, 'ping', PING) === undefined)
    router.tell(session, { type: 'request.received' });
  if (isForServer && type === 'get' && childIn(stanza, 'query', ROSTER)) session.isInterested = true;
  const carbons = childIn(stanza, 'enable', CARBONS) ?? childIn(stanza, 'disable', CARBONS);
  if (to.jid === session.user && type === 'set' && carbons !== undefined)
    return inTurn(router, received, () => switchCarbons(router, received, carbons.name === 'enable'));
  const command = childIn(stanza, 'invisible', INVISIBLE) ?? childIn(stanza, 'visible', INVISIBLE);
  if (!isForServer || type !== 'set' || (!isSession && !command)) return submit(router, received, to);
  inTurn(router, received, () => {
    const { probe = 'false' } = command?.name === 'invisible' ? command.attrs : {};
    if (!['true', '1', 'false', '0'].includes(probe)) return router.refuse(stanza, 'bad-request');
    if (command?.name === 'visible') router.tell(session, { type: 'presence.visible' });
    else if (command) router.tell(session, { type: 'presence.invisible', probe: probe === 'true' || probe === '1' });
    router.write(session, resultOf(stanza));
  });
}

/** A repeated request is no error (XEP-0280 §4). */
function switchCarbons(router: Router, { stanza, session }: Received, hasCarbons: boolean): void {
  Object.assign(router.recordOf(session) ?? {}, { hasCarbons });
  if (hasCarbons) router.accountOf(session.user)?.noteCarbonsEnabled();
  router.write(session, resultOf(stanza));
}

function receivePresence(router: Router, received: Received, to: Address): void {
  const { stanza, session } = received;
  const { type, to: address } = stanza.attrs;
  const act = (run: () => void): void => inTurn(router, received, run);
  if (type === 'probe' || (type === 'error' && address !== undefined)) return submit(router, received, to);
  if (address !== undefined) {
    const direct = (admitted: Received): void => act(() => sendDirected(router, session, admitted.stanza, to));
    return admit(router, received, to, isSubscriptionType(type) ? (admitted) => router.handle(admitted) : direct);
  }
  act(() => {
    const priority = type === 'unavailable' ? 0 : priorityOf(stanza);
    if (priority === undefined || (type !== undefined && type !== 'unavailable')) router.refuse(stanza, 'bad-request');
    else router.tell(session, { type: `presence.${type ?? 'available'}`, priority }, stanza);
  });
}
