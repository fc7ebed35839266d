/** T4: what is sent on one channel is read by each reader in that order. Spec: RFC 6120 §10.1.
 *  Not here: messages that are read twice or never (ledger.ts). @module */
import { Newest } from './newest.ts';

interface Sent {
  readonly id: string;
  readonly number: number;
  /** Shared by the messages of a channel: by reader, the latest of them that it has read. */
  readonly latest: Newest<Pick<Sent, 'id' | 'number'>>;
}

/** Judges the order of messages. The caller names channels and readers: usually a channel is one stream of a sender and
 *  one account or room that it writes to, and a reader is one session. */
export class OrderJudge {
  /** How often a reader has read a message after another of the same channel. */
  premises = 0;
  #count = 0;
  /** By id; null where the id was used again, so that nobody can say which message is read. */
  readonly #sent: Newest<Sent | null>;
  readonly #channels: Newest<Sent['latest']>;
  readonly #limit: number;

  /** @param limit how many messages are remembered; older ones are not judged */
  constructor(limit = Infinity) {
    this.#sent = new Newest(limit);
    this.#channels = new Newest(limit);
    this.#limit = limit;
  }

  /** A message was sent. Its id is unique among all channels. */
  sent(channel: string, id: string): void {
    this.#count += 1;
    let latest = this.#channels.get(channel);
    if (latest === undefined) this.#channels.set(channel, (latest = new Newest(this.#limit)));
    this.#sent.set(id, this.#sent.get(id) === undefined ? { id, number: this.#count, latest } : null);
  }

  /** A message was read; returns the fault, or undefined. A late message leaves the judge as it was, so the caller may
   *  ignore the fault where lateness is allowed. An unknown id is no fault. */
  read(reader: string, id: string): string | undefined {
    const sent = this.#sent.get(id);
    if (sent === undefined || sent === null) return undefined;
    const latest = sent.latest.get(reader);
    if (latest !== undefined) this.premises += 1;
    if (latest === undefined || latest.number <= sent.number) return void sent.latest.set(reader, sent);
    return `${reader} reads message ${id} after message ${latest.id}, which was sent later`;
  }
}
