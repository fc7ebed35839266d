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
    'routing/iq.ts',
    'routing/questions.ts',
    'pubsub/audience.ts',
    'pep/avatars.ts',
    'features/privacy-lists.ts: activeList',
    'presence/subscriptions.ts',
    'presence/subscribers.ts',
    'presence/neighbours.ts',
    'presence/privacy-change.ts',
    'presence/broadcast.ts: peer.resource',
    "presence/deliver.ts: type === 'error'",
    ...['supersede', 'isSilent', 'jid.full'].map((text) => `presence/directed.ts: ${text}`),
  ],
  'It only tells an operator or a backend.': [
    'core/chat-event.ts',
    'administration/overview.ts',
    'missed/group-messages.ts',
    'sessions/visits.ts: of owingRooms',
    'driver/metrics.ts',
  ],
  'It reads what an older release has saved.': ['host/saved.ts: formerStateOf', 'sessions/joining.ts: wasAvailable'],
  'No server, store or node fails here, and no home moves.': [
    'core/server.ts: internal-server-error',
    'driver/driver.ts',
    'driver/performer.ts: stream.lost',
    'node/hosted-core.ts: stream.lost',
    'node/hosted-streams.ts: stream.lost',
    'homes/stream-transfer.ts: system-shutdown',
    'sessions/removal.ts: departures',
  ],
  'The primary of the workers is simulated.': ['node/member.ts', 'node/node.ts: isDraining(shard'],
  'A stop begins only while nothing is under way.': [
    'homes/leaving.ts: stream.ended',
    'streams/receive.ts: kernel.dismiss',
  ],
  'No history has this act: an announcement, a private message in a room, a command, a removal by the user, a JWT.': [
    'administration/announcements.ts',
    'messages/accept.ts: isDraining === false',
    'administration/accounts.ts: afterwards',
    'homes/request-handlers.ts: account.expel',
    'homes/request-handlers.ts: admin.dismiss',
    'sessions/change-host.ts: requester',
    'driver/performer.ts: The login has expired',
  ],
  'Four clients with one connection each reach no such limit, and no second resumption overtakes a first.': [
    'accounts/contacts.ts: Too many requests',
    'push/notifier.ts: isOverflowed',
    'push/push-session.ts: session.abandoned',
    ...['conflict', 'kernel.dismiss', 'stream.lost'].map((text) => `sessions/resumption.ts: ${text}`),
  ],
  'Only a rare race leads there.': [
    'offline/pages.ts: wasAsideAtFirstPage',
    'offline/removals.ts: seenAvailable',
    'sessions/joining.ts: receivers.length',
    'messages/stored.ts: isAvailableForStored',
  ],
};

export function standsFor(entry: string, { file, line }: Place): boolean {
  const [path = '', text = ''] = entry.split(': ');
  return file.endsWith(`/${path}`) && line.includes(text);
}
