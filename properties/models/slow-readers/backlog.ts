/** The model of what is held back for the clients of one account whose sockets are full. Spec:
 *  docs/reference/delivery.md, docs/explanation/privacy.md. Not here: its histories (full-socket.ts). @module */

/** A session of the account, as far as it decides what it gets. */
export interface Reader {
  readonly jid: string;
  /** Undefined while it is not available. */
  priority: number | undefined;
  isFull: boolean;
  /** The sender whom its active list denies. */
  denied: string | undefined;
  /** What has been written to it. */
  readonly written: string[];
}

/** A stanza for one session. */
interface Entry {
  readonly kind: 'available' | 'unavailable' | 'request' | 'chat' | 'headline';
  readonly label: string;
  readonly from: string;
  readonly to: Reader;
  /** It names a session that has ended since. */
  readonly isLate?: true;
}

export class Backlog {
  readers: readonly Reader[];
  entries: Entry[] = [];
  /** By label, what has become of each message and each request. */
  readonly ends = new Map<string, string>();

  constructor(readers: readonly Reader[]) {
    this.readers = readers;
  }

  /** A stanza comes, or has its turn. */
  offer(entry: Entry): void {
    const { kind, label, to, isLate } = entry;
    if (!this.readers.includes(to)) return this.#passOn(entry);
    if (to.isFull) return void this.entries.push(entry);
    to.written.push(isLate ? `${label} delayed` : label);
    if (kind === 'request') this.ends.set(label, 'answered');
    if (kind === 'chat' || kind === 'headline') this.ends.set(label, `delivered written ${to.jid}`);
  }

  /** A socket has drained or a session has ended: all have their turn, and what must still wait keeps its place. */
  release(): void {
    for (const entry of this.entries.splice(0)) this.offer(entry);
  }

  /** A session becomes unavailable. The presence that it has not read comes first, or it would stay believed. */
  withdraw(reader: Reader): void {
    const presence = this.#remove(({ kind, to }) => to === reader && (kind === 'available' || kind === 'unavailable'));
    reader.written.push(...presence.map(({ label }) => label));
    if (reader.priority === undefined) return;
    const label = `${reader.jid} gone`;
    reader.priority = undefined;
    reader.written.push(label);
    for (const to of this.readers)
      if (to.priority !== undefined) this.offer({ kind: 'unavailable', label, from: reader.jid, to });
  }

  /** A session denies a sender. It still learns that the sender has gone. */
  deny(reader: Reader, sender: string): void {
    reader.denied = sender;
    const isDenied = (entry: Entry): boolean =>
      entry.to === reader && entry.from === sender && entry.kind !== 'unavailable';
    for (const entry of this.#remove(isDenied)) this.#refuse(entry, 'blocked-by-recipient');
  }

  /** Only a chat goes to another session than the one that it names (RFC 6121 §8.5.3.2.1). */
  #passOn(entry: Entry): void {
    if (entry.kind === 'chat') this.offer({ ...entry, to: this.readers[0] as Reader, isLate: true });
    else if (entry.kind === 'headline') this.ends.set(entry.label, 'dropped session-ended');
    else this.#refuse(entry, 'session-ended');
  }

  #refuse({ kind, label }: Entry, reason: string): void {
    if (kind === 'request') this.ends.set(label, `refused ${reason}`);
  }

  #remove(isRemoved: (entry: Entry) => boolean): Entry[] {
    const removed = this.entries.filter(isRemoved);
    this.entries = this.entries.filter((entry) => !isRemoved(entry));
    return removed;
  }
}
