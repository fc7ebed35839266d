/** A room of another server sends a private message to each client that has entered, one stanza each: they are one message of the archive. Spec: XEP-0313 §6.1.1,
 *  XEP-0045 §7.5. Not here: archiving it (messages/accept.ts). @module */
import type { Element } from 'ltx';
import { Recent } from '../recent.ts';
import { readdressed } from '../stanzas/stanza.ts';
import { detached } from '../xml/detached.ts';
import { serialize } from '../xml/writer.ts';

/** Messages that are remembered for one account, and for how many milliseconds: a room sends the stanzas of one in a row. */
const MOST = 16;
const TIME = 10_000;

/** One private message. */
export interface Whisper {
  readonly at: number;
  /** The resources for which it has come. */
  readonly resources: Set<string>;
  /** Its number, once the archive has it. */
  number?: number;
}

/** The latest private messages for one account. */
export class Whispers {
  readonly recent = new Recent<Whisper>(MOST);

  /** The message that a stanza belongs to. What comes for the same resource once more was said once more. */
  note(stanza: Element, resource: string, at: number): Whisper {
    const key = serialize(readdressed(stanza, { to: '' }));
    const known = this.recent.get(key);
    const whisper = known === undefined || known.resources.has(resource) || at - known.at > TIME ? { at, resources: new Set<string>() } : known;
    whisper.resources.add(detached(resource));
    this.recent.set(key, whisper);
    return whisper;
  }
}
