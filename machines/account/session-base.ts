/** What every host keeps of a session: the states of its machines, and what these mean. Only the steps of its account
 *  change them. Not here: its names and queues, which each host adds. @module */
import type { Reader } from '../inbox/state.ts';
import { lags } from '../inbox/writer.ts';
import { ResourceRecord } from '../resource/record.ts';
import { stepDelivery } from '../sessions/delivery.ts';
import { stepLogin } from '../sessions/login.ts';
import type { Parcel, SocketQueue } from '../sessions/socket-queue.ts';

/** How a connection has ended: with a closing tag or a FIN, with a reset, or without any sign. */
export type LineEnd = 'orderly' | 'reset' | 'silence';

export abstract class SessionBase<P extends Parcel> extends ResourceRecord {
  delivery = stepDelivery.initial;
  login = stepLogin.initial;
  /** From the server's last features to the client's request to bind. */
  roundTripMs = 0;
  /** What its transport has yet to confirm. Made when it is first needed, since most clients acknowledge. */
  socket: SocketQueue<P> | undefined;

  /** Its view of the account's log, and its states when the log last looked (log.ts). */
  reader: Reader | undefined;
  followed: Pick<this, 'presence' | 'route' | 'isStalled'> | undefined;

  /** How its connection has ended, once no receipt can come any more. It counts when the route has closed. */
  abstract readonly lineEnd: LineEnd | undefined;
  /** Its client acknowledges what it gets (XEP-0198). */
  abstract readonly acknowledges: boolean;
  /** Its stream is lost, and may be resumed. */
  abstract readonly isDetached: boolean;

  get isClosed(): boolean {
    return this.route.hasTag('closed');
  }

  get isLoggingIn(): boolean {
    return !this.login.hasTag('complete');
  }

  /** Neither its delivery machine nor its login machine holds stanzas back. */
  get canWrite(): boolean {
    return !this.isCongested && !this.login.hasTag('holdsBack');
  }

  /** A new stanza would have to wait. */
  get isHeldBack(): boolean {
    return !this.canWrite || (this.reader !== undefined && lags(this.reader));
  }

  /** It is in the wait of DESIGN D17. */
  get isWaiting(): boolean {
    return this.reader?.state.hasTag('waiting') === true;
  }

  /** The delivery machine knows that its socket takes no more. */
  get isCongested(): boolean {
    return this.delivery.hasTag('congested');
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
}
