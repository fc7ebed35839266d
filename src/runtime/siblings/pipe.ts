/** The connection between two domains of one process: a stream between servers, without a socket. Spec: DESIGN D27.
 *  Not here: what is said over it (src/core/modules/federation). @module */
import type { Socket } from 'node:net';
import { duplexPair } from 'node:stream';
import type { Effect } from '../../core/effect.ts';
import { peerSecurity } from '../channel.ts';
import { TcpConnection, type TcpSurroundings } from '../connection/tcp.ts';
import { regimesOf } from '../limits.ts';
import type { Site } from '../listeners/site.ts';

/** A link doesn't slow its senders, so a rate would only make its queue grow. The core bounds that queue, by
 *  `unacknowledgedLimit`. */
const unlimited = { stanzasPerSecondOfServers: Infinity, bytesPerSecondOfServers: Infinity, maxQueuedBytes: Infinity };

/** Attaches one end of a new pipe at the domain that has asked for it, and the other at its sibling. */
export function openPipe({ stream, from, domain }: Extract<Effect, { type: 'connect' }>, near: Site, far: Site): void {
  // A connection uses only the stream methods of its socket, and takes a missing address for an empty one.
  const [one, other] = duplexPair() as unknown as [Socket, Socket];
  one.once('close', () => other.destroy());
  other.once('close', () => one.destroy());
  TcpConnection.plain(endAt(far, from), other);
  TcpConnection.plain(endAt(near, domain), one, stream);
}

/** Each end counts as secure, and as certified for the one name that is at the other end. */
function endAt(site: Site, peer: string): TcpSurroundings {
  const surroundings = site.surroundings('server', true);
  const limits = { ...surroundings.limits, ...unlimited };
  const { channel, sasl } = peerSecurity(surroundings.policy, true, false, [peer]);
  const plain = { channel: { ...channel, isSibling: true as const }, sasl };
  return { ...surroundings, limits, regimes: regimesOf(limits, 'server'), plain, secure: undefined };
}
