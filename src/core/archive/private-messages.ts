/** A remote room or a gateway sends a private message once for each of the user's clients. These stanzas are one
 *  message in the archive and in the inbox. Spec: XEP-0313 §6.1.1, XEP-0045 §7.5. Not here: archiving it
 *  (messages/accept.ts). @module */
import type { Element } from 'ltx';
import { Recent } from '../support/recent.ts';
import { readdressed } from '../stanzas/stanza.ts';
import { detached } from '../xml/detached.ts';
import { serialize } from '../xml/writer.ts';

/** How many private messages are remembered per account, and for how many milliseconds. A room sends the copies of one
 *  message in a row. */
const MOST = 16;
const TIME = 10_000;

/** One message that comes as a stanza for each of several sessions. */
export interface SharedMessage {
  /** Its number in the archive, once it is archived. */
  number?: number;
  /** Its position in the log. */
  position?: number;
}

/** One private message. */
export interface PrivateMessage extends SharedMessage {
  readonly at: number;
  /** The resources for which a copy has arrived. */
  readonly resources: Set<string>;
}

/** The latest private messages for one account. */
export class RecentPrivateMessages {
  readonly recent = new Recent<PrivateMessage>(MOST);

  /** Finds the message of which a stanza is a copy. A second stanza for the same resource is a new message. */
  note(stanza: Element, resource: string, at: number): PrivateMessage {
    const key = serialize(readdressed(stanza, { to: '' }));
    const known = this.recent.get(key);
    const message =
      known === undefined || known.resources.has(resource) || at - known.at > TIME
        ? { at, resources: new Set<string>() }
        : known;
    message.resources.add(detached(resource));
    this.recent.set(key, message);
    return message;
  }
}
