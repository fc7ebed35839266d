/** The effects of the accounts as stanzas, and as the embedder's events. Spec: RFC 6121 §4, XEP-0045 §7.14, XEP-0203.
 *  @module */
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import { MUC_USER } from '../../../machines/stanzas/presence.ts';
import type { AccountsEffect } from '../api.ts';
import { withDelay } from '../stream-xml.ts';
import type { Farewell, OwnEffect } from './account.ts';
import { addressOf } from './address.ts';
import type { StanzaFate, StoredStanza } from './api.ts';
import { wake } from './client-state.ts';
import { routeDirected, sendGoodbye } from './directed.ts';
import { broadcastAvailable, broadcastGoodbye, deliverRequests, sendProbes } from './presence.ts';
import type { Router } from './router.ts';
import { noteEnding } from './session.ts';
import type { Session } from './session.ts';
import { StreamFault, element, readableXml, stanza, streamErrorXml } from './xml.ts';

type Effect = (AccountsEffect<StoredStanza> & { readonly farewell?: Farewell }) | OwnEffect;
type SessionEffect = Extract<Effect, { session: string }>;

/** The occupant itself (110) is removed because of a technical problem (333). */
const removal = element(
  'x',
  { xmlns: MUC_USER },
  element('item', { affiliation: 'none', role: 'none' }),
  ...['110', '333'].map((code) => element('status', { code })),
);

/** @param cause the presence that has led to this step */
export function perform(router: Router, user: string, effect: Effect, cause: XmlElement | undefined): unknown {
  if (!('session' in effect)) return performForMessage(router, user, effect);
  const session = router.sessions.get(user, effect.session);
  if (effect.type === 'write') return session && writeMessage(router, session, effect);
  if (effect.type === 'writePresence') return session?.stream.write(effect.xml);
  if (effect.type === 'awaitSocket') return session && awaitSocket(router, session, effect.upTo);
  const from = `${user}/${effect.resource}`;
  const isOwn = cause?.attrs['from'] === from && cause.attrs['type'] === 'unavailable';
  const goodbye = isOwn ? cause : stanza('presence', { from, type: 'unavailable' });
  // A session of the last process has no record, but its subscribers and rooms are owed its goodbye.
  const speaker = { user, resource: effect.resource, session };
  if (effect.type === 'broadcastUnavailable')
    return effect.farewell && broadcastGoodbye(router, speaker, goodbye, effect.farewell);
  if (effect.type !== 'sendUnavailable') return session && performFor(router, session, effect, cause, goodbye);
  const to = addressOf(effect.room);
  return to && sendGoodbye(router, speaker, goodbye, to, effect.farewell);
}

function performForMessage(router: Router, user: string, effect: Exclude<Effect, SessionEffect>): unknown {
  const { options } = router;
  const report = (fate: StanzaFate<XmlElement>['fate'], sessions: readonly string[] = []): void =>
    void router.guarded(() => options.onFate?.({ fate, user, sessions, stanza: options.parse(effect.message.xml) }));
  switch (effect.type) {
    case 'reportRouted':
      return report(
        'routed',
        effect.sessions.flatMap((id) => router.sessions.get(user, id)?.jid ?? []),
      );
    case 'reportSettled':
      return report(effect.fate);
    case 'drop':
      return report('dropped');
    default: {
      const sent = returnMessage(router, options.parse(effect.message.xml));
      return (report('returned'), sent);
    }
  }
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

function writeMessage(router: Router, { stream }: Session, effect: Extract<Effect, { type: 'write' }>): void {
  const { xml, acceptedAt } = effect.message;
  // The stream stamps a message that turns out to be late, as after a resumption.
  if (!effect.isDelayed) return stream.write(xml, effect.number, acceptedAt);
  stream.write(withDelay(readableXml(xml, router.options), router.domain, acceptedAt), effect.number);
}

/** A socket that has sent a message at once spares it the write to the store, so that is told within this step. */
function awaitSocket(router: Router, session: Session, upTo: number): void {
  const [account, record] = [router.accountOf(session.user), router.recordOf(session)];
  const event = { type: 'socket.sent', upTo } as const;
  if (account === undefined || record === undefined) return;
  let isInStep = true;
  session.socketUpTo = upTo;
  session.connection?.whenSent(() =>
    isInStep ? account.advance({ ...event, session: session.id } as never) : account.tell(record, event),
  );
  isInStep = false;
}

function performFor(
  router: Router,
  session: Session,
  effect: Exclude<SessionEffect, { type: `write${string}` | 'awaitSocket' | `${'send' | 'broadcast'}Unavailable` }>,
  cause: XmlElement | undefined,
  goodbye: XmlElement,
): unknown {
  const { user, jid } = session;
  switch (effect.type) {
    case 'echoAvailable':
      return cause && router.write(session, cause, user);
    case 'echoUnavailable':
      // From now on nobody tells the client of others, so it must not hear of them afterwards.
      wake(router, session);
      return router.write(session, goodbye, user);
    case 'broadcastAvailable':
      return cause && broadcastAvailable(router, session, cause);
    case 'sendProbes':
      return sendProbes(router, session);
    case 'deliverRequests':
      return deliverRequests(router, session);
    case 'endDirected':
      // Each address gets a `sendUnavailable` of its own.
      return undefined;
    case 'routePresence': {
      const to = addressOf(effect.room);
      return cause && to && routeDirected(router, session, cause, to);
    }
    case 'deliverAnswer':
      return cause && router.write(session, cause);
    case 'speakForRoom': {
      const from = effect.nick ? `${effect.room}/${effect.nick}` : effect.room;
      return router.write(session, stanza('presence', { from, type: 'unavailable' }, removal), jid);
    }
    case 'requestAck':
      return session.stream.perform(effect.type);
    case 'deliverQueue': {
      const [record, upTo] = [router.recordOf(session), session.socketUpTo];
      // A client that resumes has read `<enabled/>`, and so all that its lost socket was awaited for.
      if (record && upTo !== undefined) router.accountOf(user)?.tell(record, { type: 'socket.sent', upTo });
      session.socketUpTo = undefined;
      session.stream.perform(effect.type);
      // Each stream begins with a client that is active (XEP-0352 §5.2).
      return wake(router, session);
    }
    case 'reportOverflow':
      return noteEnding(session, new StreamFault('resource-constraint', 'Too many messages wait for this client.'));
    case 'closeRoute':
      return closeRoute(router, session);
    default:
      return effect satisfies never;
  }
}

function closeRoute(router: Router, session: Session): void {
  const { user, jid, connection, ending, requests } = session;
  noteEnding(session, 'lost');
  router.sessions.delete(session);
  session.stream.close();
  session.connection = undefined;
  if (ending instanceof StreamFault) connection?.send(streamErrorXml(ending));
  connection?.close();
  for (const [, request] of requests.entries()) router.refuse(request, 'service-unavailable');
  if (!router.sessions.has(user)) router.rosters.forget(user);
  router.guarded(() => router.options.onEnded?.({ user, jid }));
}
