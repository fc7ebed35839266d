/** A client's stream over WebSocket. It takes and gives a stream as it would be over TCP, so that the login and the
 *  histories needn't know the difference. Spec: RFC 7395 §3. Not here: the connection and its TLS (stream.ts).
 *  @module */
import type { Socket } from 'node:net';
import { Element } from 'ltx';
import { WebSocket } from 'ws';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { StreamReader } from '../../../src/core/xml/reader.ts';
import type { ReaderEvent, ReaderLimits } from '../../../src/core/xml/reader.ts';

const HEADER = `<stream:stream xmlns="${NS.client}" xmlns:stream="${NS.streams}">`;

export class FramedStream {
  readonly webSocket: WebSocket;
  readonly #domain: string;
  readonly #sent: StreamReader;
  readonly #received: StreamReader;

  /** Begins the handshake on a connection that is open. It follows no redirection. */
  constructor(socket: Socket, url: string, domain: string, limits: ReaderLimits) {
    const options = { createConnection: () => socket, perMessageDeflate: false, maxPayload: limits.maxStanzaBytes };
    this.webSocket = new WebSocket(url, 'xmpp', options);
    this.#domain = domain;
    [this.#sent, this.#received] = [new StreamReader(limits), new StreamReader(limits)];
    this.#received.push(Buffer.from(HEADER));
  }

  /** The next text is the header of a new stream. */
  restart(): void {
    this.#sent.restart();
  }

  /** Sends each first-level element as a message of its own, with its namespace (§3.3.3). */
  send(xml: string): void {
    // A message may not be white space (§3.8), and a pong needs no answer (RFC 6455 §5.5.3).
    if (xml.trim() === '') return this.webSocket.pong();
    for (const event of this.#sent.push(Buffer.from(xml))) this.webSocket.send(String(this.#elementOf(event)));
  }

  #elementOf(event: ReaderEvent): Element {
    if (event.type === 'header') return new Element('open', { xmlns: NS.framing, to: this.#domain, version: '1.0' });
    if (event.type === 'end') return new Element('close', { xmlns: NS.framing });
    if (event.type === 'error') throw new Error(`The check has written wrong XML: ${event.condition}.`);
    event.element.attrs.xmlns ??= NS.client;
    return event.element;
  }

  /** What a message of the server says. Each may begin with an XML declaration. */
  read(message: string): ReaderEvent[] {
    return this.#received.push(Buffer.from(message.replace(/^<\?xml\s[^>]*>/, ''))).flatMap((event) => {
      if (event.type !== 'element' || event.element.getNS() !== NS.framing) return event;
      return event.element.name === 'close' ? { type: 'end' } : [];
    });
  }
}
