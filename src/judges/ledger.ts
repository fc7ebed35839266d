/** T3 as clients see it: each accepted message is read or bounced, not both, and no reader reads it twice.
 *  Spec: RFC 6121 §8.5, DESIGN D7, D15. Not here: who must read it (reach.ts), and when (order.ts). @module */
import { Newest } from './newest.ts';

interface Entry {
  /** How many messages were accepted under this id. */
  accepted: number;
  bounces: number;
  /** One item for each reading. */
  readonly readers: string[];
  isExcused: boolean;
}

/** Judges the fates of messages, by ids that the caller chooses. Each method that judges returns the fault, or
 *  undefined. An id that was never accepted is not judged. */
export class Ledger {
  /** How many readings and bounces were judged. */
  premises = 0;
  readonly #entries: Newest<Entry>;

  /** @param limit how many messages are remembered; older ones are not judged */
  constructor(limit = Infinity) {
    this.#entries = new Newest(limit);
  }

  /** The server has accepted a message. Each further call with the same id allows one more fate. */
  accepted(id: string): void {
    const entry = this.#entries.get(id);
    if (entry === undefined) this.#entries.set(id, { accepted: 1, bounces: 0, readers: [], isExcused: false });
    else entry.accepted += 1;
  }

  /** A message need not be read or bounced: a rule drops it, or a dead socket had accepted it. */
  excuse(id: string): void {
    const entry = this.#entries.get(id);
    if (entry !== undefined) entry.isExcused = true;
  }

  /** A reader, usually one session, has read a message. */
  read(reader: string, id: string): string | undefined {
    const entry = this.#entries.get(id);
    if (entry === undefined) return undefined;
    this.premises += 1;
    entry.readers.push(reader);
    const times = entry.readers.length === 1 ? 1 : entry.readers.filter((each) => each === reader).length;
    return times > entry.accepted ? `message ${id} is read twice by ${reader}` : bothFault(id, entry);
  }

  /** Takes back one `read`: the message was written to the reader, and has turned out not to have arrived. */
  unread(reader: string, id: string): void {
    const readers = this.#entries.get(id)?.readers ?? [];
    if (readers.includes(reader)) readers.splice(readers.indexOf(reader), 1);
  }

  /** The sender has read an error for a message. */
  bounced(id: string): string | undefined {
    const entry = this.#entries.get(id);
    if (entry === undefined) return undefined;
    this.premises += 1;
    entry.bounces += 1;
    return entry.bounces > entry.accepted ? `message ${id} is bounced twice` : bothFault(id, entry);
  }

  /** The ids of the messages that are neither read, bounced nor excused, the oldest first. */
  get open(): string[] {
    const isOpen = ({ readers, bounces, isExcused }: Entry): boolean => readers.length + bounces === 0 && !isExcused;
    return [...this.#entries.entries()].filter(([, entry]) => isOpen(entry)).map(([id]) => id);
  }

  /** Everything that can arrive has arrived. */
  ended(): string | undefined {
    const [id] = this.open;
    return id === undefined ? undefined : `message ${id} is neither read nor bounced`;
  }
}

function bothFault(id: string, { accepted, bounces, readers: [reader] }: Entry): string | undefined {
  return reader !== undefined && bounces >= accepted ? `message ${id} is bounced, and read by ${reader}` : undefined;
}
