/** What the stanza host keeps of a session: its stream, and the XML and addresses that the machines leave out.
 *  @module */
import type { stepDirectedPresence } from '../../../machines/resource/directed-presence.ts';
import type { ResourceObserver } from '../../../machines/resource/api.ts';
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import type { StreamManagementHost } from '../stream-management.ts';
import type { StanzaConnection } from './api.ts';
import type { StreamFault } from './xml.ts';

export type DirectedState = typeof stepDirectedPresence.initial;

export interface Session {
  readonly id: string;
  readonly user: string;
  readonly resource: string;
  readonly jid: string;
  readonly stream: StreamManagementHost;
  readonly observer: ResourceObserver | undefined;
  /** Its nick in each room that owes it a goodbye. */
  readonly rooms: Map<string, string | undefined>;
  /** What it has told the others by directed presence. */
  readonly directed: Map<string, DirectedState>;
  /** The iq requests that it has not answered, without their payload, by sender and id. */
  readonly requests: Map<string, XmlElement>;
  /** Undefined while it waits to be resumed. */
  connection: StanzaConnection | undefined;
  /** What its subscribers see, and who these were at the last broadcast. */
  presence?: XmlElement | undefined;
  subscribers?: readonly string[];
  /** It has asked for the roster (RFC 6121 §2.2). */
  isInterested?: true;
  /** Why it ends. From then on its stanzas are ignored. */
  ending?: Ending;
}

/** A stream error, the client's closing tag, or the loss of its connection. */
export type Ending = StreamFault | 'closed' | 'lost';

/** The first reason for a session's end is the one that its client is told. */
export function noteEnding(session: Session, ending: Ending): void {
  session.ending ??= ending;
}

/** The sessions whose routes are open, by user and id, the oldest first. */
export class Sessions {
  readonly #users = new Map<string, Map<string, Session>>();

  add(session: Session): void {
    this.#users.set(session.user, (this.#users.get(session.user) ?? new Map()).set(session.id, session));
  }

  delete({ user, id }: Session): void {
    const own = this.#users.get(user);
    if (own?.delete(id) === true && own.size === 0) this.#users.delete(user);
  }

  has(user: string): boolean {
    return this.#users.has(user);
  }

  get(user: string, id: string): Session | undefined {
    return this.#users.get(user)?.get(id);
  }

  of(user: string): Session[] {
    return [...(this.#users.get(user)?.values() ?? [])];
  }

  at(user: string, resource: string): Session | undefined {
    return this.of(user).find((each) => each.resource === resource);
  }

  all(): Session[] {
    return [...this.#users.keys()].flatMap((user) => this.of(user));
  }
}
