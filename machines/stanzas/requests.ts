/** What becomes of an iq request for a full JID. Spec: RFC 6120 §8.2.3, RFC 6121 §2.1.6, §8.5.3, XEP-0198 §5,
 *  DESIGN D6. Not here: what makes an iq malformed (errors.ts). @module */
import { childIn } from './element.ts';
import type { XmlElement } from './element.ts';

/** Whether a session gets requests. One that waits to be resumed does, and reads them afterwards; one whose route
 *  drains would never answer. */
export const takesRequests = <Session extends { readonly isDraining: boolean }>(
  session: Session | undefined,
): session is Session => session !== undefined && !session.isDraining;

/** Whether a request is a roster push. Clients must ignore one from somebody else, and some have failed to. */
export const isRosterPush = (iq: XmlElement): boolean =>
  iq.attrs['type'] === 'set' && childIn(iq, 'query', 'jabber:iq:roster') !== undefined;

/** Whether an iq asks to bind a resource (RFC 6120 §7). */
export const isBindRequest = (iq: XmlElement): boolean =>
  iq.attrs['type'] === 'set' && childIn(iq, 'bind', 'urn:ietf:params:xml:ns:xmpp-bind') !== undefined;

/** A request is known by who has asked, and by its `id` (RFC 6120 §8.1.3). */
export const requestKeyOf = (asker: string, id: string | undefined): string => `${asker} ${id}`;

/** The limits on a client's open requests. Beyond either, the oldest request is forgotten. */
const [MOST_REQUESTS, MOST_CHARACTERS] = [1_000, 262_144];

/** The requests that a client was given and has not answered. Each must have an answer, so its host refuses those that
 *  are left when the route closes. */
export class OpenRequests<Request> {
  readonly #requests = new Map<string, Request>();
  #length = 0;

  constructor(entries: Iterable<readonly [string, Request]> = []) {
    for (const [key, request] of entries) this.add(key, request);
  }

  /** @param request without its payload */
  add(key: string, request: Request): void {
    this.delete(key);
    this.#requests.set(key, request);
    this.#length += key.length;
    for (const oldest of this.#requests.keys()) {
      if (this.#requests.size <= MOST_REQUESTS && this.#length <= MOST_CHARACTERS) return;
      this.delete(oldest);
    }
  }

  delete(key: string): void {
    if (this.#requests.delete(key)) this.#length -= key.length;
  }

  /** The oldest comes first. */
  entries(): (readonly [string, Request])[] {
    return [...this.#requests];
  }
}
