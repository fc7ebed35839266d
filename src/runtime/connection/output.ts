/** The output of one connection that has not left the process, in batches of one write each. A socket reports only
 *  whole writes, so the batches are small and wait here: if the connection breaks, the core is given back just the
 *  stanzas that the peer can't have read. Spec: RFC 6120 §4.6. Not here: when a batch is written (writer.ts), how
 *  much may wait (pressure.ts). @module */
import { elementNameOf } from '../../core/xml/start-tag.ts';

/** The most characters of a batch, unless one frame has more. Such a write is one TLS record (RFC 8446 §5.1), which a
 *  peer can read whole or not at all. */
export const batchLength = 16_384;
/** Room for the header that a WebSocket puts before a frame of such a batch (RFC 6455 §5.2). */
const headerLength = 4;
/** The slowest reading that is allowed for, in characters a millisecond, while the socket gives no sign of its own. */
const slowestRate = 8;

interface Batch {
  readonly frames: string[];
  /** The stanzas among the frames, as the core has given them. */
  readonly stanzas: string[];
  length: number;
  /** The last number among them that the core wants confirmed. */
  sequence: number | undefined;
  waiters: ((isSent: boolean) => void)[] | undefined;
}

/** This runs for each message of a client that acknowledges. `splice` would allocate, and shrink the list's storage. */
function removeLast(list: string[], text: string): boolean {
  let index = list.length - 1;
  while (index >= 0 && list[index] !== text) index -= 1;
  if (index < 0) return false;
  for (; index + 1 < list.length; index += 1) list[index] = list[index + 1] as string;
  list.pop();
  return true;
}

export class Output {
  /** Oldest first; the first `#writing` of them have been handed to the socket. */
  #batches: Batch[] = [];
  #writing = 0;
  #length = 0;
  #readBy = 0;
  /** The socket was found full with the oldest write pending. */
  isBlocked = false;
  /** A write has failed, so that the socket takes nothing more. */
  hasFailed = false;

  /** Characters that have not been handed to the socket. */
  get length(): number {
    return this.#length;
  }

  /** How many batches have not been handed to the socket. */
  get waiting(): number {
    return this.#batches.length - this.#writing;
  }

  /** Whether the socket has yet to report a write. */
  get isWriting(): boolean {
    return this.#writing > 0;
  }

  /** Whether the socket has accepted all that it ever will. */
  get isFlushed(): boolean {
    return this.#batches.length === 0 || this.hasFailed;
  }

  /** When even a slow peer will have read what the socket has accepted, on the clock of `written`. Node shows
   *  nothing of the kernel's buffer, so this is an estimate. */
  get readBy(): number {
    return this.#readBy;
  }

  /** Whether the core waits for a confirmation. */
  get isUnconfirmed(): boolean {
    return this.#batches.some(({ sequence }) => sequence !== undefined);
  }

  /** The number that the oldest write confirms, if any. */
  get sequence(): number | undefined {
    return this.#batches[0]?.sequence;
  }

  push(frame: string, stanza?: string, sequence?: number): void {
    let batch = this.waiting > 0 ? this.#batches.at(-1) : undefined;
    if (batch === undefined || batch.length + frame.length + (batch.frames.length + 1) * headerLength > batchLength) {
      this.#batches.push((batch = { frames: [], stanzas: [], length: 0, sequence: undefined, waiters: undefined }));
    }
    batch.frames.push(frame);
    if (stanza !== undefined) batch.stanzas.push(stanza);
    if (sequence !== undefined) batch.sequence = sequence;
    batch.length += frame.length;
    this.#length += frame.length;
  }

  /** Takes an element out of the newest batch, if that waits and has it. */
  remove(frame: string, stanza: string): void {
    const batch = this.waiting > 0 ? this.#batches.at(-1) : undefined;
    if (batch === undefined || !removeLast(batch.stanzas, stanza)) return;
    removeLast(batch.frames, frame);
    batch.length -= frame.length;
    this.#length -= frame.length;
  }

  /** Hands over the oldest batch that waits, to be written in one go. */
  take(): readonly string[] {
    const batch = this.#batches[this.#writing];
    if (batch === undefined) return [];
    this.#writing += 1;
    this.#length -= batch.length;
    return batch.frames;
  }

  /** The socket has accepted the oldest write.
   *  @param longestMs the most time that a peer is given to read what the kernel has */
  written(now: number, longestMs: number): void {
    const batch = this.#batches.shift();
    if (batch === undefined) return;
    this.#writing -= 1;
    // A full socket shows a peer that is slower than the server, by an unknown amount.
    const estimate = this.isBlocked ? Infinity : Math.max(this.#readBy, now) + batch.length / slowestRate;
    this.#readBy = Math.min(estimate, now + longestMs);
    this.isBlocked = false;
    for (const done of batch.waiters ?? []) done(true);
  }

  /** Tells once the socket has accepted all that was pushed so far, or false if it is taken back first. */
  whenWritten(done: (isSent: boolean) => void): void {
    const last = this.#batches.at(-1);
    if (last === undefined) done(true);
    else (last.waiters ??= []).push(done);
  }

  /** Gives back the same stanzas as {@link takeBack}, but goes on writing all that is no message. */
  withdraw(): readonly string[] {
    const [writing, waiting] = [this.#batches.slice(0, this.#writing), this.#batches.slice(this.#writing)];
    const stanzas = this.takeBack();
    this.#batches = writing.map((batch) => ({ ...batch, stanzas: [], sequence: undefined, waiters: undefined }));
    this.#writing = writing.length;
    for (const frame of waiting.flatMap(({ frames }) => frames))
      if (elementNameOf(frame) !== 'message') this.push(frame);
    return stanzas;
  }

  /** Gives back the stanzas of all batches that the socket has not accepted whole, in their order. */
  takeBack(): readonly string[] {
    const batches = this.#batches;
    this.#batches = [];
    this.#writing = this.#length = 0;
    for (const done of batches.flatMap(({ waiters = [] }) => waiters)) done(false);
    return batches.flatMap(({ stanzas }) => stanzas);
  }
}
