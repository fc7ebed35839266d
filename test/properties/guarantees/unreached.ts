/** Why a default run of the two guarantees doesn't reach a place (places.ts). @module */
import type { Place } from './places.ts';

/** By reason, the ends of paths, or folders. One with `: text` stands only for the lines there which have the text, so
 *  lines and folders may move. */
export const unreached: Readonly<Record<string, readonly string[]>> = {
  'A client that fetches its messages is an exception of the guarantees.': [
    "inbox/choice.ts: 'fetching'",
    'retrieval/pacing.ts',
    'retrieval/retrieval.ts',
  ],
  'So is a client that stops reading.': [
    'host/log-step.ts: Too much waits to be read',
    'account/host.ts: dismiss',
    'account/host.ts: stream.ended',
    'account/host.ts: isDraining',
    'stanzas/client.ts: stream.ended',
  ],
  'The stream has no route yet.': [
    'streams/negotiation.ts',
    'streams/sasl.ts',
    'homes/stream-transfer.ts: not-authorized',
    'sessions/devices.ts: stream.failed',
  ],
  'It is the stream of a server or a component, which has no route. No link fails here.': [
    "federation/: 'stream.",
    'federation/: dismiss(',
    'federation/duplicates.ts',
    'federation/outbound-stanza.ts',
    'federation/component.ts: component-offline',
  ],
  'It concerns requests, items or the presence of contacts, which are neither messages nor goodbyes.': [
    'routing/iq.ts: recipient.isDraining',
    'routing/questions.ts',
    'pubsub/audience.ts',
    'pep/',
    'message-of-the-day.ts: function keep',
    'arrive.ts: deliverWritten',
    'request-handlers.ts: headline.deliver',
    'presence/neighbours.ts',
    'features/privacy-lists.ts: activeList',
    'presence/subscriptions.ts: isInterested',
    'presence/privacy-change.ts: isNamed',
    'presence/broadcast.ts: peer.resource',
    "presence/deliver.ts: type === 'error'",
    ...['supersede', 'jid.full'].map((text) => `presence/directed.ts: ${text}`),
  ],
  'It only tells an operator or a backend.': [
    'application/chat-event.ts',
    'administration/overview.ts',
    'missed/group-messages.ts',
    'sessions/visits.ts: of owingRooms',
    'driver/metrics.ts',
    'stanzas/inspection.ts',
  ],
  'No invariant breaks, no effect, callback, store or node fails, and no home moves.': [
    'core/server.ts: internal-server-error',
    "driver/driver.ts: this.feed({ type: 'stream.lost",
    'driver/performer.ts: stream.lost',
    'node/hosted-core.ts: stream.lost',
    'homes/stream-transfer.ts: system-shutdown',
    'sessions/removal.ts: departures',
    'node/hosted-streams.ts: stream.lost',
    'account/restart.ts',
    'account-host/accounts.ts: closeRoute',
    'stanzas/presence.ts: const isDue = (): boolean => hearsPresence',
    'homes/recovered-inbox.ts',
    'subscriptions/recovery.ts',
    'inbox/accept.ts: } else noteUnsaved',
    'inbox/storage.ts: returnToSender',
    'messages/: bounceUnstored',
    'messages/: refuseUnstored',
    'messages/fate.ts: store-failed',
  ],
  'The stanza host plays here without push and inactive clients. The comparison of both hosts judges those.': [
    'stanzas/featured-account.ts',
  ],
  'No message is for an address without an account, and no history with messages removes one.': [
    'messages/: refuseUnknown',
    'messages/: refuseRemoved',
    'messages/admission.ts: to-service',
    'core/: addressed-to-server',
  ],
  'No history exceeds a limit: the guarantees could not judge the messages that are refused.': [
    'messages/: bounceOverLimit',
    'messages/fate.ts: offline-store-full',
    'messages/offline.ts: ...limit, room',
    'log/stored.ts: isNotice',
  ],
  'No client blocks anybody, and no filter refuses anything.': [
    'messages/reach.ts: XEP-0191',
    'messages/admission.ts: whenScreenable',
    'messages/accept.ts: acceptError(kernel, message, to, true)',
    "messages/fate.ts: reach.reach === 'drop'",
    'messages/fate.ts: else bounce(',
    'rooms/gated.ts',
    'routing/intercept.ts: dropped',
  ],
  'A stanza host runs its accounts in place, and on the memory store or SQLite.': [
    'account-host/accounts.ts: checkCall',
  ],
  'The primary of the workers is simulated.': ['node/member.ts', 'node/node.ts: isDraining(shard'],
  'Each client here answers a closing tag and a roster push.': [
    'homes/leaving.ts: closing',
    'accounts/contacts.ts: Too many requests',
  ],
  'It ends a detached session, which has no client to tell, at a time that the steps of a history do not determine.': [
    'push/notifier.ts: isOverflowed',
    'push/push-session.ts: session.abandoned',
    'sessions/resumption.ts: away[0]',
    'kernel/write.ts: all who are away',
  ],
  'Each client has one connection at a time, and gives up no resumption.': [
    'sessions/resumption.ts: conflict',
    'sessions/resumption.ts: stream.lost',
  ],
  'The judges tell sessions apart by their nicks, so no two share one.': [
    'messages/accept.ts: isDraining === false',
    'log/arrival.ts: superfluous',
  ],
  'A history can lead there, but so seldom that the run of this seed has none.': [
    'streams/receive.ts: kernel.dismiss',
    'homes/request-handlers.ts: account.expel',
    'account/host.ts: an error gets no error',
    'messages/fate.ts: neverReturned',
    'messages/reach.ts: toNobody',
  ],
};

export function standsFor(entry: string, { file, line }: Place): boolean {
  const [path = '', text = ''] = entry.split(': ');
  return (path.endsWith('/') ? file.includes(`/${path}`) : file.endsWith(`/${path}`)) && line.includes(text);
}
