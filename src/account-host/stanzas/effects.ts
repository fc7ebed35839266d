/** The effects of the accounts as stanzas. Spec: RFC 6121 §4, XEP-0045 §7.14, XEP-0203. @module */
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import { MUC_USER } from '../../../machines/stanzas/presence.ts';
import type { AccountsEffect } from '../api.ts';
import { withDelay } from '../stream-xml.ts';
import type { StoredStanza } from './api.ts';
import { broadcast, deliverRequests, endDirected, sendPresence, sendProbes } from './presence.ts';
import type { Router } from './router.ts';
import { noteEnding } from './session.ts';
import type { Session } from './session.ts';
import { StreamFault, element, stanza, streamErrorXml } from './xml.ts';

type Effect = AccountsEffect<StoredStanza>;
type SessionEffect = Extract<Effect, { session: string }>;

/** The occupant itself (110) is removed because of a technical problem (333). */
const removal = element(
  'x',
  { xmlns: MUC_USER },
  element('item', { affiliation: 'none', role: 'none' }),
  ...['110', '333'].map((code) => element('status', { code })),
);

const occupantOf = ({ room, nick }: { room: string; nick?: string }): string => (nick ? `${room}/${nick}` : room);

/** @param cause the presence that has led to this step */
export function perform(router: Router, user: string, effect: Effect, cause: XmlElement | undefined): unknown {
  if (effect.type === 'drop') return;
  if (effect.type === 'return') return returnMessage(router, router.options.parse(effect.message.xml));
  const session = router.sessions.get(user, effect.session);
  if (effect.type === 'write') return session && writeMessage(router, session, effect);
  const from = `${user}/${effect.resource}`;
  const isOwn = cause?.attrs['from'] === from && cause.attrs['type'] === 'unavailable';
  const goodbye = isOwn ? cause : stanza('presence', { from, type: 'unavailable' });
  // A session of the last process has no record, but its subscribers and rooms are owed its goodbye.
  if (effect.type === 'sendUnavailable') return sendPresence(router, user, goodbye, occupantOf(effect));
  if (effect.type === 'broadcastUnavailable') return broadcast(router, user, session, goodbye);
  return session && performFor(router, session, effect, cause, goodbye);
}

/** The accounts keep the message until its error is safe; if that fails, for the next start. */
function returnMessage(router: Router, message: XmlElement): Promise<void> | undefined {
  let isSafe = false;
  const promise = new Promise<void>((done, fail) => {
    const onFailure = (): void => fail(new Error('The error for a returned message could not be sent.'));
    router.refuse(message, 'service-unavailable', () => ((isSafe = true), done()), onFailure);
  });
  return isSafe ? undefined : promise;
}

function writeMessage({ domain }: Router, { stream }: Session, effect: Extract<Effect, { type: 'write' }>): void {
  const { xml, acceptedAt } = effect.message;
  if (effect.isDelayed) stream.write(withDelay(xml, domain, acceptedAt), effect.number);
  // The stream stamps any other message that turns out to be late, as after a resumption.
  else stream.write(xml, effect.number, acceptedAt);
}

function performFor(
  router: Router,
  session: Session,
  effect: Exclude<SessionEffect, { type: 'write' | 'sendUnavailable' | 'broadcastUnavailable' }>,
  cause: XmlElement | undefined,
  goodbye: XmlElement,
): unknown {
  const { user, jid, rooms } = session;
  switch (effect.type) {
    case 'echoAvailable':
      return cause && router.write(session, cause, user);
    case 'echoUnavailable':
      return router.write(session, goodbye, user);
    case 'broadcastAvailable':
      return cause && broadcast(router, user, session, cause);
    case 'sendProbes':
      return sendProbes(router, session);
    case 'deliverRequests':
      return deliverRequests(router, session);
    case 'endDirected': {
      const directed = new Map(session.directed);
      session.directed.clear();
      return endDirected(router, user, directed, goodbye);
    }
    case 'routePresence':
      rooms.set(effect.room, effect.nick);
      // A join without `<x/>` has gone out before its visit began, and is no cause.
      return cause && sendPresence(router, user, cause, cause.attrs['to'] ?? effect.room);
    case 'deliverAnswer':
      rooms.set(effect.room, effect.nick);
      return cause && router.write(session, cause);
    case 'speakForRoom':
      return router.write(session, stanza('presence', { from: occupantOf(effect), type: 'unavailable' }, removal), jid);
    case 'requestAck':
    case 'deliverQueue':
      return session.stream.perform(effect.type);
    case 'reportOverflow':
      return noteEnding(session, new StreamFault('resource-constraint', 'Too many messages wait for this client.'));
    case 'closeRoute':
      return closeRoute(router, session);
    default:
      return effect satisfies never;
  }
}

function closeRoute(router: Router, session: Session): void {
  const { connection, ending, requests } = session;
  noteEnding(session, 'lost');
  router.sessions.delete(session);
  session.stream.close();
  session.connection = undefined;
  if (ending instanceof StreamFault) connection?.send(streamErrorXml(ending));
  connection?.close();
  for (const request of requests.values()) router.refuse(request, 'service-unavailable');
}
