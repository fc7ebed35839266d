/** The terms of a BOSH session, which follow from the limits of every connection, and the attributes that tell them to
 *  the client. Spec: XEP-0124 §7.2, XEP-0206 §4. @module */
import type { Surroundings } from '../connection/surroundings.ts';
import { livenessTimesOf } from '../connection/liveness.ts';
import type { Limits, Regime } from '../limits.ts';
import { xbosh } from './body.ts';
import type { Attributes, Head } from './body.ts';
import { maxRequests } from './session.ts';

/** The minor version of XEP-0124 that is spoken. */
const minorVersion = 11;
/** Only advice: the rates of the connection limit a client that polls more often. */
const pollingSeconds = 2;

/** Clients put all that they have queued into one request. */
export const maxRequestBytesOf = ({ reader }: Regime): number => 4 * reader.maxStanzaBytes;

/** How long a request is held: no longer than a WebSocket may be silent, for the same proxies. */
export function waitMsOf({ wait = Infinity, hold }: Head, limits: Limits): number {
  return hold === 0 ? 0 : 1_000 * Math.min(wait, Math.floor(livenessTimesOf(limits).keepOpenMs / 1_000));
}

/** How long a client may take to send its next request: as long as any silent peer has. */
export function inactivityMsOf(limits: Limits): number {
  const { silenceMs, answerMs } = livenessTimesOf(limits);
  return silenceMs + answerMs;
}

/** How long an HTTP connection stays open without a request. One of a client's two is idle while the other holds a
 *  request, and until the next is due. Load balancers count on a minute, whatever the limits are. */
export const keepAliveMsOf = (limits: Limits): number =>
  livenessTimesOf(limits).keepOpenMs + Math.max(inactivityMsOf(limits), 60_000);

/** The attributes of the answer that creates a session. */
export function greetingOf(head: Head, sid: string, { limits, policy }: Surroundings): Attributes {
  const minor = Number(/^1\.(\d{1,2})$/.exec(head.ver ?? '')?.[1] ?? minorVersion);
  return {
    sid,
    from: policy.domain,
    ver: `1.${Math.min(minor, minorVersion)}`,
    wait: waitMsOf(head, limits) / 1_000,
    hold: Math.min(head.hold ?? 1, 1),
    requests: maxRequests,
    inactivity: Math.floor(inactivityMsOf(limits) / 1_000),
    polling: pollingSeconds,
    'xmlns:xmpp': xbosh,
    'xmpp:version': '1.0',
    'xmpp:restartlogic': 'true',
  };
}
