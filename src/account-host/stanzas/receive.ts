/** The stanzas of a bound client, as events and as stanzas to route. Spec: RFC 6120 §8, RFC 6121 §4.7, XEP-0186 §3.
 *  @module */
import { childIn } from '../../../machines/stanzas/element.ts';
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import { iqFaultOf, isAnswer } from '../../../machines/stanzas/errors.ts';
import { isJoin, priorityOf } from '../../../machines/stanzas/presence.ts';
import { addressOf } from './address.ts';
import { sendDirected } from './presence.ts';
import { sendToRoom } from './rooms.ts';
import { requestKeyOf } from './router.ts';
import type { Envelope, Router } from './router.ts';
import type { Session } from './session.ts';
import { PING, ROSTER, resultOf, withAttributes } from './xml.ts';

const INVISIBLE = 'urn:xmpp:invisible:1';
const subscriptionTypes: ReadonlySet<unknown> = new Set(['subscribe', 'subscribed', 'unsubscribe', 'unsubscribed']);

const isSessionRequest = (stanza: XmlElement): boolean =>
  stanza.name === 'iq' && childIn(stanza, 'session', 'urn:ietf:params:xml:ns:xmpp-session') !== undefined;

export function receiveStanza(router: Router, session: Session, given: XmlElement, length: number): void {
  const stanza = withAttributes(given, { from: session.jid });
  const envelope = { stanza, sender: session.user, length, onSafe: session.stream.accept() };
  const { name, attrs } = stanza;
  const isBroadcast = name === 'presence' && attrs['to'] === undefined;
  // Messages wait for the end of a login. Presence without an address ends it by its own event, with its priority.
  if (!isBroadcast) router.tell(session, { type: isSessionRequest(stanza) ? 'session.requested' : 'element.received' });
  const isForServer = [undefined, session.user, router.domain].includes(attrs['to']?.toLowerCase());
  if (name === 'iq' && isAnswer(stanza)) {
    if (isForServer) session.stream.receiveAnswer(attrs['id']);
    for (const asker of isForServer ? [session.user, router.domain] : [attrs['to']])
      session.requests.delete(requestKeyOf(asker, attrs['id']));
  }
  if (router.queues.isFull(session.user)) return router.refuse(stanza, 'resource-constraint', envelope.onSafe);
  if (name === 'presence') receivePresence(router, session, envelope);
  else if (name === 'iq') receiveIq(router, session, envelope, isForServer);
  else router.send(envelope);
}

/** Acts on a stanza after the client's earlier ones (RFC 6120 §10.1), unless its session has ended meanwhile. */
function inTurn(router: Router, session: Session, { sender, length, onSafe }: Envelope, act: () => void): void {
  const use = (): void => {
    if (session.ending === undefined || !hasEnded(router, session)) act();
    onSafe?.();
  };
  router.queues.add(sender, { length, use });
}

const hasEnded = (router: Router, session: Session): boolean =>
  (router.stateOf(session)?.session.value ?? 'ended') === 'ended';

function receiveIq(router: Router, session: Session, envelope: Envelope, isForServer: boolean): void {
  const { stanza } = envelope;
  const { type } = stanza.attrs;
  if (iqFaultOf(stanza) !== undefined)
    return inTurn(router, session, envelope, () => router.refuse(stanza, 'bad-request'));
  const isSession = isSessionRequest(stanza);
  if (!isAnswer(stanza) && !isSession && childIn(stanza, 'ping', PING) === undefined)
    router.tell(session, { type: 'request.received' });
  if (isForServer && type === 'get' && childIn(stanza, 'query', ROSTER)) session.isInterested = true;
  const command = childIn(stanza, 'invisible', INVISIBLE) ?? childIn(stanza, 'visible', INVISIBLE);
  if (!isForServer || type !== 'set' || (!isSession && !command)) return router.send(envelope);
  inTurn(router, session, envelope, () => {
    const { probe = 'false' } = command?.attrs ?? {};
    if (!['true', '1', 'false', '0'].includes(probe)) return router.refuse(stanza, 'bad-request');
    if (command?.name === 'visible') router.tell(session, { type: 'presence.visible' });
    else if (command) router.tell(session, { type: 'presence.invisible', probe: probe === 'true' || probe === '1' });
    router.write(session, resultOf(stanza));
  });
}

function receivePresence(router: Router, session: Session, envelope: Envelope): void {
  const { stanza } = envelope;
  const { to, type } = stanza.attrs;
  const address = to === undefined ? undefined : addressOf(to);
  if (to !== undefined && (address === undefined || type === 'probe' || type === 'error')) return router.send(envelope);
  if (subscriptionTypes.has(type) && address !== undefined) return router.pass('handle', envelope);
  inTurn(router, session, envelope, () => {
    const priority = type === 'unavailable' ? 0 : priorityOf(stanza);
    if (priority === undefined || (type !== undefined && type !== 'unavailable')) router.refuse(stanza, 'bad-request');
    else if (address === undefined) router.tell(session, { type: `presence.${type ?? 'available'}`, priority }, stanza);
    else if (session.rooms.has(address.bare) || isJoin(stanza)) sendToRoom(router, session, stanza, address);
    else sendDirected(router, session, stanza, address);
  });
}
