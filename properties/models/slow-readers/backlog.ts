/** The model of what is held back for the clients of one account whose sockets are full. Spec:
 *  docs/reference/delivery.md, docs/explanation/privacy.md. Not here: its histories (full-socket.ts). @module */
import { chosenOf } from '../delivery/verdict.ts';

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

/** A message whose recipients are chosen when its turn comes. */
interface Undecided {
  readonly kind: 'chat' | 'headline';
  readonly label: string;
  readonly from: string;
  /** Undefined for the bare JID. */
  readonly to: Reader | undefined;
}

/** A stanza for one session. `shared` is a message that another session has got already. */
interface Addressed {
  readonly kind: 'available' | 'unavailable' | 'request' | 'shared';
  readonly label: string;
  readonly from: string;
  readonly to: Reader;
}

type Entry = Undecided | Addressed;

const isUndecided = (entry: Entry): entry is Undecided => entry.kind === 'chat' || entry.kind === 'headline';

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
    if (isUndecided(entry)) return this.#decide(entry);
    if (!this.readers.includes(entry.to)) return this.#refuse(entry, 'session-ended');
    if (entry.to.isFull) return void this.entries.push(entry);
    entry.to.written.push(entry.label);
    if (entry.kind === 'request') this.ends.set(entry.label, 'answered');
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
      entry.to === reader && entry.from === sender && !isUndecided(entry) && entry.kind !== 'unavailable';
    for (const entry of this.#remove(isDenied)) this.#refuse(entry, 'blocked-by-recipient');
  }

  #decide(message: Undecided): void {
    const { kind, label, from, to } = message;
    if (this.entries.some((each) => isUndecided(each) && each.from === from)) return void this.entries.push(message);
    const named = this.readers.filter((reader) => reader === to);
    if (to !== undefined && named.length === 0 && kind === 'headline')
      return void this.ends.set(label, 'dropped no-such-session');
    const willing = (named.length > 0 ? named : this.readers).filter(({ denied }) => denied !== from);
    if (willing.length === 0) return void this.ends.set(label, 'dropped blocked-by-recipient');
    const chosen = chosenOf(willing, kind);
    const ready = chosen.filter(({ isFull }) => !isFull).map(({ jid }) => jid);
    if (ready.length === 0) return void this.entries.push(message);
    for (const reader of chosen) this.offer({ kind: 'shared', label, from, to: reader });
    this.ends.set(label, `delivered written ${ready.sort().join(' ')}`);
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
