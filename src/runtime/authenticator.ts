/** How a connection proves who it is: what the driver asks of SASL. @module */
import type { BareJid, SaslFailureCondition } from '../../machines/vocabulary.ts';
import type { UserAgent } from '../core/effect.ts';
import type { Channel, LoginToken, UpgradeStep } from '../core/input.ts';

/** What a SASL exchange may know of its connection. */
export interface SaslChannel {
  readonly secure: boolean;
  /** Whether PLAIN may be offered although the channel is not secure (`--insecure-plain`). */
  readonly insecurePlain: boolean;
  /** The domainpart under which accounts are looked up. */
  readonly domain: string;
  /** Gives the stored spelling of the address that a client logs in with; absent where each address has one. */
  readonly mapAddress?: ((address: string) => string) | undefined;
  /** The channel-binding data by type (RFC 9266 `tls-exporter`, RFC 5929 `tls-server-end-point`);
   *  absent when there is none. */
  readonly bindings: ReadonlyMap<string, Uint8Array>;
  /** Whether a client may name a -PLUS mechanism and bind nothing (the flag `n`), as StanzaJS does over WebSocket.
   *  That is a login with the plain mechanism, which must be on offer too. */
  readonly toleratesUnboundPlus?: boolean;
  /** What the client is told that it can choose from, by which it notices when somebody has changed that on the way (XEP-0474). */
  readonly offered?: Pick<Channel, 'mechanisms' | 'channelBindings'>;
  /** Logs a wrong result of a plugin's or a program's function under its name.
   *  @internal */
  readonly reportMistake?: (error: Error) => void;
}

/** A task in which a client that has logged in derives SCRAM keys for a further hash (XEP-0480 §3). */
export interface UpgradeTask {
  /** Such as `UPGR-SCRAM-SHA-256`. */
  readonly name: string;
  /** In base64. */
  readonly salt: string;
  readonly iterations: number;
  /** Takes the salted password, in base64; false if it is malformed. */
  finish(saltedPassword: string): Promise<boolean>;
}

/** Adds a listener, which is called once with a sentence for the client.
 *  @returns the function that removes it
 *  @internal */
export type OnRevoked = (listener: (text: string) => void) => () => void;

/** What an exchange makes of one message of the client. */
export type SaslOutcome =
  | { readonly type: 'challenge'; readonly data: string; readonly upgrade?: UpgradeStep }
  /** `data` is the additional data with success, in base64; `token` what the client may log in with the next time. */
  | {
      readonly type: 'success';
      readonly account: BareJid;
      readonly data?: string;
      readonly token?: LoginToken;
      /** When the login ends, in milliseconds since the epoch: the stream then gets the error `reset`. */
      readonly expiry?: number;
      /** Tells when the login loses its right sooner, which ends the stream likewise.
       *  @internal */
      readonly onRevoked?: OnRevoked;
      /** The tasks that would add the keys which this account lacks; the driver runs those that the client asks for. */
      readonly upgrades?: readonly UpgradeTask[];
    }
  | {
      readonly type: 'failure';
      readonly condition: SaslFailureCondition;
      readonly text?: string;
      /** The credentials are no guess, such as an expired token. The failure delays nobody, and `text` is logged. */
      readonly isAuthentic?: boolean;
    };

/** Runs heavy work, such as hashing a password, when the connection that wants it has its turn; undefined
 *  when by then the connection is gone or the exchange is over.
 *  @param work `waiting` for a task that only waits, as for a backend: 64 of those run at a time in a process, and two
 *    to four of the others */
export type InTurn = <T>(task: () => Promise<T>, work?: 'computing' | 'waiting') => Promise<T | undefined>;

/** One exchange. `data` is the text of `<auth/>` or `<response/>` as it came: base64, `=` for an
 *  empty one, undefined for none (RFC 6120 §6.4.2). */
export interface SaslExchange {
  /** Takes the client's next message.
   *  @throws (rejects) when it could not be judged, above all because the store failed. It is logged, and
   *  is a `temporary-auth-failure` to the client (RFC 6120 §6.5.11). */
  respond(data: string | undefined): Promise<SaslOutcome>;
}

/** Offers SASL mechanisms and begins their exchanges (RFC 6120 §6). */
export interface Authenticator {
  /** Whether a password may be a token of 8 KiB. `limits.maxStanzaBytesUnauthenticated` then has 16,384 by default. */
  readonly takesLongPasswords?: boolean;
  /** Whether the passwords in the store log users in. With false, the server refuses to change one, since the old one
   *  would go on working. Without a value, it changes the password and warns. */
  readonly usesStoredPasswords?: boolean;
  /** Reads from the store what the offer depends on. `startServer` waits for it before it opens a port.
   *  @throws (rejects) when the store fails */
  prepare?(domain: string): Promise<void>;
  /** The mechanisms to offer on this channel, best first. */
  mechanisms(channel: SaslChannel): readonly string[];
  /** Begins an exchange; undefined when the mechanism is not offered on this channel.
   *  @param inTurn runs what is heavy; at once unless given
   *  @param agent the client, where it has named itself, and what it has to do with tokens */
  begin(channel: SaslChannel, mechanism: string, inTurn?: InTurn, agent?: UserAgent): SaslExchange | undefined;
  /** The mechanisms by which a token can be shown on this channel, best first (XEP-0484 §3.1); without this there are no tokens. */
  tokenMechanisms?(channel: SaslChannel): readonly string[];
  /** The names of the upgrade tasks to offer on this channel (XEP-0480 §2.1). */
  upgrades?(channel: SaslChannel): readonly string[];
}
