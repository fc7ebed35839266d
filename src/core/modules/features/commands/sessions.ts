/** Commands whose forms people are filling in: each belongs to one client, and ends after some minutes. Spec:
 *  XEP-0050 §3.3. @module */
import type { Jid } from '../../../stanzas/jid.ts';

/** The most open forms of one user, and of all. Beyond that the oldest is closed. */
const mostOfOne = 10;
const most = 1_000;
/** Milliseconds for which a form stays open. */
const longest = 900_000;

interface CommandSession {
  readonly node: string;
  readonly user: string;
  readonly client: string;
  readonly at: number;
}

const clientOf = ({ full, bare }: Jid): string => full ?? bare;

/** The forms that are open. */
export class CommandSessions {
  /** The sessions by id, the oldest first. */
  readonly #open = new Map<string, CommandSession>();
  #last = 0;

  /** @returns the name of the new session */
  begin(node: string, from: Jid, at: number): string {
    this.#closeOld(at);
    const own = [...this.#open].filter(([, { user }]) => user === from.bare);
    const oldest =
      own.length >= mostOfOne ? own[0]?.[0] : this.#open.size >= most ? this.#open.keys().next().value : undefined;
    if (oldest !== undefined) this.#open.delete(oldest);
    const id = this.nextId(at);
    this.#open.set(id, { node, user: from.bare, client: clientOf(from), at });
    return id;
  }

  /** A unique session id. It need not be secret, because a session is tied to its client. */
  nextId(at: number): string {
    this.#last += 1;
    return `${at.toString(36)}-${this.#last.toString(36)}`;
  }

  /** The node of a client's session, if it is open. */
  find(id: string, from: Jid, at: number): string | undefined {
    this.#closeOld(at);
    const session = this.#open.get(id);
    return session?.client === clientOf(from) ? session.node : undefined;
  }

  end(id: string): void {
    this.#open.delete(id);
  }

  #closeOld(at: number): void {
    for (const [id, session] of this.#open) {
      // A session far in the future was opened before the clock was set back.
      if (Math.abs(at - session.at) < longest) return;
      this.#open.delete(id);
    }
  }
}
