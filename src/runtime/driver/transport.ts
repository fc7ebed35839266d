/** What the driver asks of a connection, whatever carries it: the effects that concern one stream.
 *  Each connection implements it; a test may do so with an array. @module */
import type { ServerHeader } from '../../core/effect.ts';
import type { Channel, PeerKind } from '../../core/input.ts';
import type { SaslChannel } from '../authenticator.ts';

/** What carries a client's stream, for an administrator's list. */
export interface Carrier {
  readonly transport: 'tcp' | 'websocket' | 'bosh';
  /** The version of TLS, such as `TLSv1.3`, if one socket of this process has it. */
  readonly tls?: string | undefined;
}

/** What the process with the socket knows of a client's connection. */
export interface ConnectionStatus extends Partial<Carrier> {
  readonly address: string | undefined;
  readonly isSecure: boolean;
}

/** One connection as the driver sees it. No method throws, or feeds an input before it returns
 *  without the driver noticing: the driver queues what comes while it carries out a batch. */
export interface Transport {
  /** What is offered at this moment; told to the core when the stream opens. */
  readonly channel: Channel;
  /** What the peer is; a client unless given. */
  readonly peer?: PeerKind;
  /** The network that the peer comes from. */
  readonly origin: string;
  /** The peer's IP address; behind a trusted proxy, that of the proxy's client. */
  readonly address?: string;
  readonly carrier?: Carrier;
  /** It feeds `stream.confirmed` for what is sent with a number. */
  readonly confirms?: boolean;
  /** What a SASL exchange may know of the connection at this moment. */
  readonly saslChannel: SaslChannel;
  open(header: ServerHeader): void;
  /** @param isProbe the element asks a silent peer for a sign of life
   *  @param sequence the number to confirm once the element has left the process */
  send(xml: string, isProbe?: boolean, sequence?: number): void;
  close(): void;
  disconnect(): void;
  startTls(): void;
  restart(): void;
  trust(): void;
  /** Tells once all that was sent before has left the process, or false if the connection ends first. */
  whenSent(done: (sent: boolean) => void): void;
  pause(): void;
  resume(): void;
  /** Feeds all that has been read from the peer and still waits, whatever holds it back. */
  flushInput?(): void;
  /** Gives back a client's stanzas that have not left the process, and sends only those that are no messages. */
  withdraw?(): readonly string[];
  /** Ends the connection at once; what waits to be sent is lost. */
  destroy(): void;
}
