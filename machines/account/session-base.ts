/** What every host keeps of a session: the states of its machines, and what these mean. Only the steps of its account
 *  change them. Not here: its names, queues and cursor, which each host adds. @module */
import type { Reader } from '../inbox/state.ts';
import { lags } from '../inbox/writer.ts';
import { stepDelivery } from '../messages/delivery.ts';
import type { Parcel } from '../messages/entry.ts';
import type { EarlyMessages } from '../messages/host.ts';
import { stepLogin } from '../messages/login.ts';
import { stepReceiver } from '../messages/receiver.ts';
import type { SocketQueue } from '../messages/sessions/socket-queue.ts';
import { ResourceRecord } from '../resource/record.ts';

/** @typeParam Written what the host remembers of an early message */
export abstract class SessionBase<P extends Parcel, Written> extends ResourceRecord {
  delivery = stepDelivery.initial;
  receiver = stepReceiver.initial;
  login = stepLogin.initial;
  early: EarlyMessages<Written> | undefined;
  /** What its transport has yet to confirm. Made when it is first needed, since most clients acknowledge. */
  socket: SocketQueue<P> | undefined;

  /** Where the account's inbox is a log: its view of that, and its states when the log last looked (log.ts). */
  reader: Reader | undefined;
  followed: Pick<this, 'presence' | 'route' | 'isStalled'> | undefined;

  /** How its connection has ended, once no receipt can come any more. It counts when the route has closed. */
  abstract readonly lineEnd: 'orderly' | 'reset' | 'silence' | undefined;
  /** Its client acknowledges what it gets (XEP-0198). */
  abstract readonly acknowledges: boolean;
  /** Its stream is lost, and may be resumed. */
  abstract readonly isDetached: boolean;

  get isClosed(): boolean {
    return this.route.hasTag('closed');
  }

  /** Neither its delivery machine nor its login machine holds stanzas back. */
  get canWrite(): boolean {
    return !this.delivery.hasTag('holdsBack') && (this.early === undefined || !this.login.hasTag('holdsBack'));
  }

  /** A new stanza would have to wait. */
  get isHeldBack(): boolean {
    return !this.canWrite || (this.reader !== undefined && lags(this.reader));
  }

  /** It is in the wait of DESIGN D17. */
  get isWaiting(): boolean {
    return (this.reader?.state ?? this.delivery).hasTag('waiting');
  }

  /** The delivery machine knows that its socket takes no more. */
  get isCongested(): boolean {
    return this.delivery.hasTag('congested') || this.delivery.context.isCongested;
  }

  /** A full socket would begin to hold its stanzas back. */
  get canCongest(): boolean {
    return !this.acknowledges && !this.isDraining && !this.isCongested;
  }

  /** The connection is gone for good, although the route is still open. */
  get isDisconnected(): boolean {
    return this.socket?.isLost === true && !this.acknowledges;
  }

  get isStalled(): boolean {
    return this.socket?.stall.hasTag('stalled') === true;
  }

  /** Its client seems to read nothing: the session is detached, or its socket is stalled (decision 0045). */
  get isAway(): boolean {
    return this.isDetached || this.isStalled;
  }

  /** Its transport confirms nothing by itself and is not known to be full, so what is written counts as received. */
  get presumesReceipt(): boolean {
    return this.socket?.confirms === false && !this.isCongested;
  }
}
