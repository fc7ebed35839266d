/** The link that opens a console on loopback with full control. Not here: the session that it opens (routes.ts), who
 *  is shown it (src/server/logging/links.ts). @module */
import { Gate } from '../inspector/http/gate.ts';

/** Whether a domain can have users elsewhere than on this machine (RFC 6761 §6.3). */
export const isRealDomain = (domain: string): boolean => !/(^|\.)localhost$/.test(domain);

/** For a real domain only the newest link works, and only once: a terminal and a browser both remember it. */
export class ConsoleLink {
  readonly #origin: string;
  readonly #worksOnce: boolean;
  #gate: Gate | undefined;

  constructor(origin: string, domain: string) {
    this.#origin = origin;
    this.#worksOnce = isRealDomain(domain);
  }

  /** An address with a token that works. */
  make(): string {
    if (this.#worksOnce || this.#gate === undefined) this.#gate = new Gate();
    return `${this.#origin}/?token=${this.#gate.token}`;
  }

  /** Whether a token opens the console, which may use it up. */
  redeem(token: string): boolean {
    if (this.#gate?.admits(token) !== true) return false;
    if (this.#worksOnce) this.#gate = undefined;
    return true;
  }
}
