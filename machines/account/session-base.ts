/** What every host keeps of a session: the states of its machines, and what these mean. Only the steps of its account
 *  change them. Not here: its names, queues and cursor, which each host adds. @module */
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

  /** Its client acknowledges what it gets (XEP-0198). */
  abstract readonly acknowledges: boolean;
  /** Its stream is lost, and may be resumed. */
  abstract readonly isDetached: boolean;

  get isClosed(): boolean {
    return this.route.hasTag('closed');
  }

  /** Its delivery machine or its login machine holds stanzas back. */
  get isHeldBack(): boolean {
    return this.delivery.hasTag('holdsBack') || (this.early !== undefined && this.login.hasTag('holdsBack'));
  }

  /** It is in the wait of DESIGN D17. */
  get isWaiting(): boolean {
    return this.delivery.hasTag('waiting');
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
