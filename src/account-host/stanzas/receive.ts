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
import { PING, resultOf, withAttributes } from './xml.ts';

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
  // A goodbye adds work only for what earlier presence has begun.
  if (router.queues.isFull(session.user) && !(isBroadcast && attrs['type'] === 'unavailable'))
    return router.refuse(stanza, 'resource-constraint', envelope.onSafe);
  if (name === 'presence') receivePresence(router, session, envelope);
  else if (name === 'iq') receiveIq(router, session, envelope, isForServer);
  else router.send(envelope);
}

function receiveIq(router: Router, session: Session, envelope: Envelope, isForServer: boolean): void {
  const { stanza, sender, length, onSafe } = envelope;
  if (iqFaultOf(stanza) !== undefined)
    return router.queues.add(sender, { length, use: () => router.refuse(stanza, 'bad-request', onSafe) });
  const isSession = isSessionRequest(stanza);
  if (!isAnswer(stanza) && !isSession && childIn(stanza, 'ping', PING) === undefined)
    router.tell(session, { type: 'request.received' });
  const command = childIn(stanza, 'invisible', INVISIBLE) ?? childIn(stanza, 'visible', INVISIBLE);
  if (!isForServer || stanza.attrs['type'] !== 'set' || (!isSession && !command)) return router.send(envelope);
  if (command?.name === 'visible') router.tell(session, { type: 'presence.visible' });
  else if (command !== undefined)
    router.tell(session, { type: 'presence.invisible', probe: ['true', '1'].includes(command.attrs['probe'] ?? '') });
  router.write(session, resultOf(stanza));
  onSafe?.();
}

function receivePresence(router: Router, session: Session, envelope: Envelope): void {
  const { stanza, onSafe } = envelope;
  const { to, type } = stanza.attrs;
  const address = to === undefined ? undefined : addressOf(to);
  const priority = priorityOf(stanza);
  if (to !== undefined && (address === undefined || type === 'probe' || type === 'error')) return router.send(envelope);
  if (subscriptionTypes.has(type) && address !== undefined) return router.pass('handle', envelope);
  if (type === undefined ? priority === undefined : type !== 'unavailable')
    return router.refuse(stanza, 'bad-request', onSafe);
  if (address === undefined)
    router.tell(
      session,
      type ? { type: 'presence.unavailable' } : { type: 'presence.available', priority: priority ?? 0 },
      stanza,
    );
  else if (session.rooms.has(address.bare) || isJoin(stanza)) sendToRoom(router, session, stanza, address);
  else sendDirected(router, session, stanza, address);
  onSafe?.();
}
