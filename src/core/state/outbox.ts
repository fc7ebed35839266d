/** What is on its way to a client that acknowledges what it gets: data. Spec: XEP-0198 §4, §5. Not here: what happens
 *  to it (write.ts), the counts (machines/acknowledged.ts). @module */
import { stepAcknowledged } from '../../../machines/acknowledged.ts';
import { MODULUS } from '../stanzas/acknowledgements.ts';
import type { MessageType, StanzaErrorCondition } from '../../../machines/vocabulary.ts';
import type { Jid } from '../stanzas/jid.ts';

/** Told once whether a stanza has been received: acknowledged, where the client does that, or else written. */
export interface Receipt {
  (isReceived: boolean): void;
  /** What it decides about, for observers, and for a home that moves and can take only data along. */
  message?: OwedMessage | undefined;
  /** It waits for all that was written up to its stanza, whose own fate doesn't depend on it. */
  isCumulative?: boolean;
}

/** What observers know a message by, beside its recipient. */
export interface MessageHead {
  readonly type: MessageType;
  readonly id: string | undefined;
  readonly from: string | undefined;
}

/** What a fate says of its message. */
export interface About extends MessageHead {
  readonly archived?: string;
  readonly copies?: readonly string[];
  readonly condition?: StanzaErrorCondition;
}

/** One message that is worth a notification. It goes along when the message is decided about again, so that no device
 *  is notified of it twice. */
export interface Notice {
  /** Its message, for observers; absent for a request, and for the end of a session. */
  readonly message?: MessageHead & { readonly to: string };
  readonly isCall: boolean;
  /** There is nothing for a person to read: only the app has to act. */
  readonly isSilent: boolean;
  /** Who has sent it, and how it begins; only where push services may learn that. */
  readonly sender: string | undefined;
  readonly text: string | undefined;
  /** The devices that have acknowledged it or been notified, by name. */
  readonly settled: Set<string>;
}

/** A message that is decided about once more unless a client receives it. */
export interface OwedMessage {
  readonly xml: string;
  readonly to: Jid;
  readonly about?: MessageHead | undefined;
  /** When it was accepted, in milliseconds since the epoch. */
  readonly at: number;
  /** One of several clients has it. */
  readonly isReceived?: boolean;
  readonly notice?: Notice | undefined;
}

export interface Parcel {
  xml: string;
  receipt: Receipt | undefined;
  /** The client has answered a ping that came behind it. */
  isRead?: true;
}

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

  /** Whether a stanza that is not acknowledged contains a text. */
  holds(text: string): boolean {
    return [this.written, this.waiting].some((parcels) => parcels.some(({ xml }) => xml.includes(text)));
  }

  /** The stream is lost, and another one may come. */
  get isDetached(): boolean {
    return this.state.value === 'waiting';
  }
}
