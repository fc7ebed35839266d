/** Why a default run of the two guarantees doesn't reach a place (places.ts). @module */
import type { Place } from './places.ts';

/** By reason, the ends of paths. One with `: text` stands only for the lines of that file which have the text. */
export const unreached: Readonly<Record<string, readonly string[]>> = {
  'A client that fetches its messages is an exception of the guarantees.': [
    'host/fetching.ts',
    'retrieval/pacing.ts',
    'retrieval/retrieval.ts',
    "sessions/joining.ts: 'fetching'",
  ],
  'So is a client that stops reading.': ['order/held.ts', 'host/ports.ts: Too much waits to be read'],
  'The stream has no route yet.': [
    'streams/negotiation.ts',
    'streams/sasl.ts',
    'homes/stream-transfer.ts: not-authorized',
    'sessions/devices.ts: stream.failed',
  ],
  'It concerns requests, items or the presence of contacts, which are neither messages nor goodbyes.': [
    'routing/iq.ts: recipient.isDraining',
    'routing/questions.ts',
    'pubsub/audience.ts',
    'pep/avatars.ts',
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
  ],
  'It reads what an older release has saved.': ['host/saved.ts: formerStateOf', 'sessions/joining.ts: wasAvailable'],
  'No invariant breaks, no effect, store or node fails, and no home moves.': [
    'core/server.ts: internal-server-error',
    "driver/driver.ts: this.feed({ type: 'stream.lost",
    'driver/performer.ts: stream.lost',
    'node/hosted-core.ts: stream.lost',
    'homes/stream-transfer.ts: system-shutdown',
    'sessions/removal.ts: departures',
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
  ],
  'Each client has one connection at a time, and gives up no resumption.': [
    'sessions/resumption.ts: conflict',
    'sessions/resumption.ts: stream.lost',
  ],
  'The judges tell sessions apart by their nicks, so no two share one.': ['messages/accept.ts: isDraining === false'],
  'A history can lead there, but so seldom that the run of this seed has none.': [
    'sessions/joining.ts: receivers.length',
    'streams/receive.ts: kernel.dismiss',
    'homes/request-handlers.ts: account.expel',
  ],
};

export function standsFor(entry: string, { file, line }: Place): boolean {
  const [path = '', text = ''] = entry.split(': ');
  return file.endsWith(`/${path}`) && line.includes(text);
}
