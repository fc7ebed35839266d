/** What `createStreamManagement` takes and gives. @module */
import type { HubClock } from '../hub/platform.ts';
import type { AccountsEvent } from './api.ts';

/** What joins stream management to your server. */
export interface StreamManagementOptions {
  /** The session's id. The client names it to resume, so it must be unpredictable, such as a UUID. */
  readonly session: string;
  /** Writes to the session's present socket, if that is open. */
  write(xml: string): unknown;
  /** Passes an event to `accounts.send` for the session's user, and returns the result. */
  send(event: AccountsEvent<never>): boolean | undefined;
  /** Too much is unacknowledged. End the session, with the stream error `resource-constraint`. */
  onOverflow(): unknown;
  /** So many stanzas may be unacknowledged: 2,000, or any number if you give `queueLength`. It bounds presence and iq,
   *  which the accounts don't count. Answers that a client leaves out of its count may reach 4,194,304 characters. */
  readonly limit?: number | undefined;
  /** So many characters may be unacknowledged, and four times as many while the client acknowledges something each
   *  minute. The whole server allows 4,194,304. With this option a client is asked after ten stanzas. */
  readonly queueLength?: number | undefined;
  /** The accounts' `resumptionTimeout` in milliseconds, which `<enabled/>` then announces. */
  readonly resumptionMs?: number | undefined;
  /** Takes the count of a session that could be resumed: at `close`, and whenever a message becomes safe after that.
   *  Pass it to `accounts.keepCount`, unless the client has ended its stream itself. */
  keepCount?(h: number): unknown;
  /** A client that doesn't ask gets its count after a second, so that it repeats less in its next session. True unless
   *  given. */
  readonly volunteersCount?: boolean | undefined;
  /** Your server's domain, as the `from` of pings, padding and delay stamps. */
  readonly domain?: string | undefined;
  /** The client has not answered a request for an acknowledgement. Destroy its socket, which may be closed already, and
   *  send `stream.lost`, so that her other clients get the messages. */
  onSilent?(): unknown;
  /** How long a client may be silent before `onSilent`, in milliseconds; 90,000 unless given. It is asked a second time
   *  after a third of that. */
  readonly silenceMs?: number | undefined;
  /** Timers and the time; the platform's unless given. With neither this nor `onSilent`, no timer is ever started. */
  readonly clock?: HubClock | undefined;
}

/** The server's end of XEP-0198 for one session. Until the client enables it, stanzas only pass through. */
export interface StreamManagement {
  /** Writes a stanza, and keeps it until it is acknowledged.
   *  @param number that of the effect `write`, for a message
   *  @param acceptedAt for a message without a delay stamp: when you accepted it, in milliseconds since the epoch. It
   *  gets a stamp (XEP-0203) if it goes out ten seconds later or more, as after a resumption
   *  @throws RangeError if `acceptedAt` is no valid time */
  write(xml: string, number?: number, acceptedAt?: number): void;
  /** Call it for each stanza of the client, in their order.
   *  @returns the `onSafe` for a message; for another stanza, call it yourself. Only then is the stanza acknowledged */
  accept(): () => void;
  /** Takes the client's `<enable/>`, `<r/>` or `<a/>`, and answers it. `<r/>` waits up to five seconds for earlier
   *  messages to be safe.
   *  @throws RangeError for an `h` that the client can't have counted; end its stream. For a number, the error's
   *  `detail` is the XML to put into the stream error `undefined-condition` */
  receive(name: string, attributes: Readonly<Record<string, string | undefined>>): void;
  /** Takes the `h` of a `<resume/>`, once you have checked that the session is this user's. Don't call it from
   *  within an effect. `<resumed/>` waits as `<r/>` does.
   *  @param attach makes the new socket the session's, and closes the old one
   *  @returns false if the session can't be resumed; answer with `<failed/>`, and the `h` of `accounts.countOf`
   *  @throws RangeError as `receive` does */
  resume(h: string | undefined, attach: () => unknown): boolean;
  /** Carries out these two effects. */
  perform(effect: 'requestAck' | 'deliverQueue'): void;
  /** Takes the `id` of each iq result or error that the client sends to the server. A client whose count falls short
   *  is pinged, and gets further messages when it has answered. */
  receiveAnswer(id: string | undefined): void;
  /** Writes the last `<a/>`, and ends all timers. Call it at `closeRoute`, before the stream error and the closing
   *  tag. */
  close(): void;
}
