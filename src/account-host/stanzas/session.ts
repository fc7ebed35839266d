/** What the stanza host keeps of a session: its stream, and the XML and addresses that the machines leave out.
 *  @module */
import type { Copy } from '../../../machines/inbox/state.ts';
import type { ResourceObserver } from '../../../machines/resource/api.ts';
import type { Deferrable, DeferredStanzasOf } from '../../../machines/stanzas/deferred.ts';
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import type { OpenRequests } from '../../../machines/stanzas/requests.ts';
import type { MeasuredStream } from '../stream-management.ts';
import type { Connection } from './connection.ts';
import type { StreamFault } from './xml.ts';

/** Presence, or the copy of a chat state. Only the account can write a copy, since it numbers its messages. */
export interface Deferred extends Deferrable {
  readonly copy?: Copy;
}

export interface Session {
  readonly id: string;
  readonly user: string;
  readonly resource: string;
  readonly jid: string;
  readonly stream: MeasuredStream;
  readonly observer: ResourceObserver | undefined;
  readonly requests: OpenRequests<XmlElement>;
  /** Undefined while it waits to be resumed. */
  connection: Connection | undefined;
  /** What its subscribers see. */
  presence?: XmlElement | undefined;
  /** Those who were sent that, for a goodbye at which the roster is not to be had. */
  subscribers: Set<string>;
  /** The last presence whose subscribers were looked up, and all of these, admitted or not. */
  audience?: { readonly presence: XmlElement; readonly subscribers: ReadonlySet<string> };
  /** It has asked for the roster (RFC 6121 §2.2). */
  isInterested?: true;
  /** Present while its client is inactive, or it waits to be resumed. */
  deferred?: DeferredStanzasOf<Deferred> | undefined;
  /** How many of its client's stanzas wait for `route`, and what waits for them. */
  routing: number;
  onRouted?: (() => void) | undefined;
  /** The number of the last message for which its socket was awaited. */
  socketUpTo?: number | undefined;
  /** The host has destroyed its connection, from which nothing was heard. */
  isSilent?: true;
  /** Why it ends. From then on its stanzas are ignored. */
  ending?: Ending;
  /** Its user is being removed, perhaps behind her roster. */
  isRemoved?: true;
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
    this.#users.getOrInsertComputed(session.user, () => new Map()).set(session.id, session);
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
