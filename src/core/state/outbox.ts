/** What is on its way to a client that acknowledges what it gets: data. Spec: XEP-0198 §4, §5. Not here: what happens
 *  to it (write.ts), the counts (machines/resource/acknowledged.ts). @module */
import { stepAcknowledged } from '../../../machines/resource/acknowledged.ts';
import { MODULUS } from '../stanzas/acknowledgements.ts';
import type { Parcel } from './parcel.ts';

/** What is on its way to a client that acknowledges. */
export class Outbox {
  state = stepAcknowledged.initial;
  /** What was written and is not acknowledged, in its order. */
  written: Parcel[] = [];
  /** What has come since the stream was lost, in its order. It has no number yet, and may still be changed. */
  waiting: Parcel[] = [];
  /** Characters of both, and how many of them are counted in what waits for all lost sessions together. */
  length = 0;
  counted = 0;
  /** When something was acknowledged, or all was; in milliseconds since the epoch. */
  movedAt = 0;
  /** What was written last when the client was asked. */
  asked: Parcel | undefined;
  /** How many iq stanzas were written. */
  iqs = 0;
  /** The last stanza behind which padding was written for a short count. */
  padded: Parcel | undefined;
  /** The ping that is to show whether the client has read more than it counts, and what was written last before it. */
  check: { readonly id: string; readonly last: Parcel } | undefined;
  /** The client has closed its stream in order. */
  isClosed = false;
  /** Stanzas of the client that are done with, behind one that is not, or since nothing is acknowledged any more. */
  finished = 0;
  /** The session is over, and how much of what the client has sent was handled is still to be told. */
  isOwed = false;
  /** The name under which the session may be resumed, and for how many milliseconds; absent where it may not. */
  resumption: { readonly id: string; readonly time: number } | undefined;
  /** While the client is away: when its time is over, in milliseconds since the epoch. */
  expiresAt = 0;
  /** And since when it has been away. */
  detachedAt = 0;
  /** What the client had handled when it came back. */
  returnedWith = 0;

  /** How many stanzas of the client were handled; too few while one is at work. */
  get handled(): number {
    return (this.state.context.handled + this.finished) % MODULUS;
  }

  /** Whether a stanza that is not acknowledged is a result of the archive. */
  get hasArchiveResult(): boolean {
    return [this.written, this.waiting].some((parcels) => parcels.some(({ kind }) => kind.source === 'archive'));
  }

  /** The stream is lost, and another one may come. */
  get isDetached(): boolean {
    return this.state.hasTag('waiting');
  }
}
