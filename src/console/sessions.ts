/** The sessions of browsers. They are in the memory of one process, and end with it. Not here: the cookie
 *  (callers.ts). @module */
import { hash, randomBytes } from 'node:crypto';
import type { Grant } from '../core/accounts/grant.ts';

export const sessionLimits = { idleMs: 3_600_000, lifetimeMs: 12 * 3_600_000, perAccount: 20 } as const;

export interface Session {
  /** Absent for a session that the printed link has opened. */
  readonly grant: Grant | undefined;
  readonly openedAt: number;
  usedAt: number;
}

/** The time of a look-up then tells nothing about a secret. */
const keyOf = (secret: string): string => hash('sha256', secret);

const isExpired = ({ openedAt, usedAt }: Session, now: number): boolean =>
  now - usedAt > sessionLimits.idleMs || now - openedAt > sessionLimits.lifetimeMs;

export class Sessions {
  /** Oldest first. */
  readonly #sessions = new Map<string, Session>();

  /** Opens a session. If the account has too many, its oldest ends.
   *  @returns the secret for the cookie */
  open(grant: Grant | undefined): string {
    // The time of day goes on while a laptop sleeps, and a monotonic clock does not.
    const now = Date.now();
    this.closeWhere((session) => isExpired(session, now));
    const own = [...this.#sessions.values()].filter((session) => session.grant?.account === grant?.account);
    if (own.length >= sessionLimits.perAccount) this.closeWhere((session) => session === own[0]);
    const secret = randomBytes(32).toString('base64url');
    this.#sessions.set(keyOf(secret), { grant, openedAt: now, usedAt: now });
    return secret;
  }

  /** The session of a secret, which counts as used from now on; undefined if there is none, or it has expired. */
  use(secret: string): Session | undefined {
    const now = Date.now();
    const session = this.#sessions.get(keyOf(secret));
    if (session === undefined || isExpired(session, now)) return undefined;
    session.usedAt = now;
    return session;
  }

  close(secret: string): void {
    this.#sessions.delete(keyOf(secret));
  }

  closeWhere(isOver: (session: Session) => boolean): void {
    for (const [key, session] of this.#sessions) if (isOver(session)) this.#sessions.delete(key);
  }
}
