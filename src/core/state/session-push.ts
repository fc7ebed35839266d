/** What the core asks of the push notifications of one session. Not here: the answers (features/push). @module */
import type { Element } from 'ltx';
import type { NotificationEvent, stepNotification } from '../../../machines/account/notification.ts';
import type { InboxMessage, Parcel, Receipt } from './parcel.ts';

/** The notifications of a session whose device has a push service. */
export interface SessionPush {
  readonly state: typeof stepNotification.initial;
  /** When the session will be ended for the sake of a queued message, in milliseconds since the epoch. */
  readonly endsAt: number | undefined;
  advance(event: NotificationEvent): void;
  /** Notes that a message is on its way to the session.
   *  @returns the receipt to send it with, which calls the one that is given */
  track(message: InboxMessage, receipt: Receipt | undefined): Receipt | undefined;
  /** The same for a request of somebody else's. */
  trackRequest(iq: Element, receipt: Receipt): Receipt;
  /** Notes that a message waits for the session, if that takes nothing at the moment.
   *  @returns to be called when it waits no more */
  expect(message: InboxMessage): (() => void) | undefined;
  /** Whether a stanza is discarded, and not queued. */
  discards(parcel: Parcel): boolean;
  /** Discards what rooms have said if too much of it is queued. */
  limitQueue(): void;
}
