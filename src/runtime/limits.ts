/** Every limit of the runtime, with its default: what one peer can take of the server. Spec: RFC 6120
 *  §13.12, XEP-0205. Not here: the time a stream has to authenticate and the number of messages kept
 *  for an account, which the core counts (its configuration); the sums that apply these numbers
 *  (rate.ts, admission.ts, connection.ts). @module */
import { machineDelays } from '../../machines/server/delays.ts';
import type { PeerKind } from '../core/input.ts';
import type { ReaderLimits } from '../core/xml/reader.ts';
import type { Allowance } from './rate.ts';
import { longestToken } from './sasl/password.ts';

/** What a peer may take. Sizes are bytes, times are milliseconds; every number is positive.
 *  @public */
export interface Limits {
  /** One first-level element of an authenticated peer (RFC 6120 §13.12 rule 4: never below 10,000). */
  readonly maxStanzaBytes: number;
  /** The same before authentication, when nothing but negotiation has any business being long. Over WebSocket
   *  a message is judged when it is whole: of one that isn't, up to `maxStanzaBytes` are kept. */
  readonly maxStanzaBytesUnauthenticated: number;
  /** Nesting of elements, the first-level one counted as 1. */
  readonly maxDepth: number;
  /** Attributes of one element, namespace declarations included. */
  readonly maxAttributes: number;
  /** First-level elements that a peer may send before it is authenticated; one more ends the stream. */
  readonly maxElementsUnauthenticated: number;
  /** Connections of all listeners together, HTTP included. */
  readonly maxConnections: number;
  /** Connections of one IPv4 address or one IPv6 /64. The default leaves room for a carrier's NAT and
   *  for a proxy on the same machine, for which every client has one address. */
  readonly maxConnectionsPerAddress: number;
  /** First-level elements a second and connection; what comes faster is read later. */
  readonly stanzasPerSecond: number;
  /** Bytes a second and connection; what comes faster is read later. */
  readonly bytesPerSecond: number;
  /** The two rates before authentication. */
  readonly stanzasPerSecondUnauthenticated: number;
  readonly bytesPerSecondUnauthenticated: number;
  /** One first-level element of an authenticated server or component. What a client sends grows on its way. */
  readonly maxStanzaBytesOfServers: number;
  /** The two rates of an authenticated server or component, behind which are many users. */
  readonly stanzasPerSecondOfServers: number;
  readonly bytesPerSecondOfServers: number;
  /** How long a peer may be ahead of its rates: the burst is the rate times this. */
  readonly burstMs: number;
  /** What may wait for a peer that reads slowly; more ends its stream with `resource-constraint`. */
  readonly maxQueuedBytes: number;
  /** How long a peer that was written to may be silent before it is asked for a sign of life (RFC 6120 §4.6.1); a minute unless given. */
  readonly silenceMs?: number;
  /** How long it may take to answer before its connection is given up; half a minute unless given. */
  readonly answerMs?: number;
  /** How long nothing is sent over a WebSocket before it is pinged, for the proxies on the way (RFC 7395 §3.8); 45 seconds unless given. */
  readonly webSocketPingMs?: number;
  /** From the start of a TLS handshake to its end. */
  readonly tlsHandshakeTimeoutMs: number;
  /** How long one address of another server may take to accept a connection. */
  readonly connectTimeoutMs: number;
  /** How long all its addresses may take together, the DNS and TLS from the start included. */
  readonly connectTotalTimeoutMs: number;
  /** How long a closed stream waits for the peer's closing tag, or for the peer to hang up
   *  (RFC 6120 §4.4 rule 3), from when the peer can have read the server's. */
  readonly closeTimeoutMs: number;
  /** How long a peer has at most to read what was sent before its stream ended; a minute unless given. One that takes
   *  nothing from a full socket for a third of this time is let go then. */
  readonly lingerMs?: number;
}

const defaultLingerMs = machineDelays.lingerTimeout;
const answerMs = Math.round(machineDelays.inactivityTimeout / 3);

/** The limits whose defaults are delays of the machines. */
export const timeLimits = {
  silenceMs: machineDelays.inactivityTimeout - answerMs,
  answerMs,
  webSocketPingMs: machineDelays.waitTimeout,
  closeTimeoutMs: machineDelays.closeTimeout,
  lingerMs: defaultLingerMs,
};

/** The limits that hold where nothing else is configured.
 *  @public
 *  @example
 *  const limits: Limits = { ...defaultLimits, maxConnectionsPerAddress: 50 };
 *  limits.maxStanzaBytes; // 262_144 */
export const defaultLimits: Limits = {
  maxStanzaBytes: 262_144,
  maxStanzaBytesUnauthenticated: 10_000,
  maxDepth: 64,
  maxAttributes: 64,
  maxElementsUnauthenticated: 100,
  maxConnections: 50_000,
  maxConnectionsPerAddress: 10_000,
  stanzasPerSecond: 5_000,
  bytesPerSecond: 4 * 1024 * 1024,
  stanzasPerSecondUnauthenticated: 50,
  bytesPerSecondUnauthenticated: 64 * 1024,
  maxStanzaBytesOfServers: 524_288,
  stanzasPerSecondOfServers: 20_000,
  bytesPerSecondOfServers: 16 * 1024 * 1024,
  burstMs: 2_000,
  maxQueuedBytes: 4 * 1024 * 1024,
  tlsHandshakeTimeoutMs: 10_000,
  connectTimeoutMs: 5_000,
  connectTotalTimeoutMs: 20_000,
  ...timeLimits,
};

/** The default where a login may carry a token of 8 KiB, which has 11,000 bytes in base64. */
export const longLoginLimits = { maxStanzaBytesUnauthenticated: 16_384 } as const;

/** The default where a login may carry a token of so many bytes, with the same room for the rest of the request. */
export const loginLimitsFor = (tokenBytes: number): Pick<Limits, 'maxStanzaBytesUnauthenticated'> => ({
  maxStanzaBytesUnauthenticated:
    longLoginLimits.maxStanzaBytesUnauthenticated + Math.max(0, Math.ceil(((tokenBytes - longestToken) * 4) / 3)),
});

/** The most milliseconds from the server's closing tag to the end of the connection. */
export const lingerOf = ({ lingerMs = defaultLingerMs, closeTimeoutMs }: Limits): number =>
  Math.max(lingerMs, closeTimeoutMs);

/** The limits of one connection at one time. */
export interface Regime {
  readonly reader: ReaderLimits;
  readonly stanzas: Allowance;
  readonly bytes: Allowance;
  /** First-level elements that may come under this regime. */
  readonly maxElements: number;
}

/** The two regimes: a peer is a stranger until it is authenticated, whatever it is. */
export function regimesOf(limits: Limits, peer: PeerKind): { readonly stranger: Regime; readonly trusted: Regime } {
  const isClient = peer === 'client';
  const { maxDepth, maxAttributes, burstMs } = limits;
  return {
    stranger: {
      reader: { maxStanzaBytes: limits.maxStanzaBytesUnauthenticated, maxDepth, maxAttributes },
      stanzas: { perSecond: limits.stanzasPerSecondUnauthenticated, burstMs },
      bytes: { perSecond: limits.bytesPerSecondUnauthenticated, burstMs },
      maxElements: limits.maxElementsUnauthenticated,
    },
    trusted: {
      reader: {
        maxStanzaBytes: isClient ? limits.maxStanzaBytes : limits.maxStanzaBytesOfServers,
        maxDepth,
        maxAttributes,
        ...(peer === 'server' && { truncates: true }),
      },
      stanzas: { perSecond: isClient ? limits.stanzasPerSecond : limits.stanzasPerSecondOfServers, burstMs },
      bytes: { perSecond: isClient ? limits.bytesPerSecond : limits.bytesPerSecondOfServers, burstMs },
      maxElements: Infinity,
    },
  };
}
