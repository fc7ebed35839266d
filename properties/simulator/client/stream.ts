/** One connection as its client has it: bytes become elements, and the stream closes as RFC 6120 §4.4 says.
 *  Not here: what is said over it (login.ts, session.ts, scripted-peers.ts). @module */
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { attach, close } from '../environment/line.ts';
import type { End, Line } from '../environment/line.ts';
import type { Peer, Server } from '../environment/server.ts';
import { BoshClient } from './bosh.ts';
import { boshFraming, tcpFraming, webSocketFraming } from './framing.ts';
import type { Decoded, Framing } from './framing.ts';

/** An element, the closing tag, or the end of the connection. */
export type Heard = Element | 'closing tag' | 'disconnected';

const framings = { starttls: tcpFraming, tls: tcpFraming, websocket: webSocketFraming, bosh: boshFraming };

/** The stream has ended before the element that was awaited. */
export class StreamEnded extends Error {}

/** Told when the server has accepted a connection, of all that its client reads, and when it reads less. */
export interface StreamWatcher {
  accepted(stream: ClientStream): void;
  slowed(stream: ClientStream): void;
  heard(stream: ClientStream, heard: Heard): void;
}

export class ClientStream {
  readonly openedAt: number;
  readonly line: Line;
  readonly server: Server;
  /** Over BOSH the line is inside the client, and this is at its other end. */
  readonly bosh: BoshClient | undefined;
  /** `closing`: the client has sent its closing tag. `over`: it reads no more. */
  state: 'open' | 'closing' | 'over' = 'open';
  /** The condition of the server's stream error. */
  error: string | undefined;
  /** The `id` of the server's last header. */
  id = '';
  hasClosingTag = false;
  /** When the client closed the stream of its own accord, and when the server closed its socket. */
  closedAt: number | undefined;
  releasedAt: number | undefined;
  /** Since when the client has read nothing, because it has stopped or its line has died. */
  deafSince: number | undefined;
  wasDeaf = false;
  wasSlow = false;
  isCut = false;
  readonly #end: End;
  readonly #framing: Framing;
  /** A WebSocket has no half-close (RFC 6455 §7.1.1), nor has BOSH. */
  readonly #canHalfClose: boolean;
  readonly #onFault: (fault: string) => void;
  readonly #watcher: StreamWatcher | undefined;
  readonly #inbox: Heard[] = [];
  #unread: readonly Element[] | undefined;
  #listener: ((heard: Heard) => void) | undefined;

  /** @param onFault told when the server sends what is no stream */
  constructor(line: Line, server: Server, peer: Peer, onFault: (fault: string) => void, watcher?: StreamWatcher) {
    this.line = line;
    this.openedAt = line.loop.now;
    this.server = server;
    this.#end = line.initiator;
    this.#framing = framings[peer.transport]();
    this.#canHalfClose = peer.transport === 'tls' || peer.transport === 'starttls';
    this.#onFault = onFault;
    attach(this.#end, { data: (bytes) => this.#read(bytes), end: () => this.hangUp(), reset: () => this.#over() });
    this.#watcher = watcher;
    const events = {
      accepted: () => watcher?.accepted(this),
      released: () => void (this.releasedAt ??= line.loop.now),
    };
    if (peer.transport === 'bosh') this.bosh = new BoshClient(line.acceptor, server, peer.bosh, events, onFault);
    else {
      server.accept(line.acceptor, peer).once('close', events.released);
      events.accepted();
    }
  }

  /** How many of the bytes that the client has written the server is known to have read. */
  get bytesTaken(): number {
    return this.bosh?.bytesAnswered ?? this.#end.output.taken;
  }

  open(attributes: string, xmlns: string = NS.client): void {
    this.#end.output.write(this.#framing.open(attributes, xmlns));
  }

  send(xml: string): void {
    if (this.state === 'open') this.#end.output.write(this.#framing.element(xml));
  }

  keepAlive(): void {
    this.#end.output.write(this.#framing.keepalive);
  }

  sendGarbage(): void {
    this.#end.output.write(this.#framing.garbage);
  }

  /** Sends the closing tag, and reads on.
   *  @param isHalfClosed FIN follows at once */
  close(isHalfClosed = false): void {
    if (this.state !== 'open') return;
    this.state = 'closing';
    if (!this.hasClosingTag) this.closedAt = this.line.loop.now;
    this.#end.output.write(this.#framing.close);
    if (isHalfClosed && this.#canHalfClose) this.#end.output.end();
  }

  /** Closes the socket, whatever the state of the stream. */
  hangUp(): void {
    if (this.state !== 'over') close(this.#end);
    this.#over();
  }

  /** The line dies under the client, which gives the connection up. */
  cut(how: 'reset' | 'silence' | 'hang-up'): void {
    if (this.state === 'over') return how === 'reset' ? this.line.reset() : undefined;
    this.isCut = true;
    this.#becomeDeaf();
    this.bosh?.stop(how);
    if (how === 'silence') this.line.silence();
    else if (how === 'reset') this.line.reset();
    this.hangUp();
  }

  /** @param bytesPerSecond 0 stops reading */
  readAt(bytesPerSecond: number): void {
    if (this.state === 'over') return;
    const { input } = this.#end;
    if (bytesPerSecond === 0) {
      this.#becomeDeaf();
      return input.pause();
    }
    this.deafSince = undefined;
    this.wasSlow ||= bytesPerSecond < Infinity;
    if (bytesPerSecond < Infinity) this.#watcher?.slowed(this);
    input.bytesPerSecond = bytesPerSecond;
    input.resume();
  }

  /** The elements that the server's kernel has accepted in full, and that the client will never read. */
  unread(): readonly Element[] {
    const decode = (): Decoded[] => this.#framing.decode(this.#end.input.unread);
    return (this.#unread ??= decode().flatMap((event) => (event.type === 'element' ? event.element : [])));
  }

  /** Whether the client is gone, and only a deadline can tell the server. A BOSH session outlives its connections, so a
   *  client that resets them has only fallen silent. */
  get isUnnoticed(): boolean {
    const isSilent = this.line.state === 'silent' || (this.bosh !== undefined && this.state === 'over');
    return isSilent && this.releasedAt === undefined;
  }

  /** The next element.
   *  @throws (rejects) StreamEnded */
  async next(): Promise<Element> {
    const heard = this.#inbox.shift() ?? (await new Promise<Heard>((resolve) => this.#listenOnce(resolve)));
    if (typeof heard === 'string') throw new StreamEnded();
    return heard;
  }

  /** From now on the listener hears everything, beginning with what `next` has not taken. */
  listen(listener: (heard: Heard) => void): void {
    this.#listener = listener;
    for (const heard of this.#inbox.splice(0)) listener(heard);
  }

  #listenOnce(listener: (heard: Heard) => void): void {
    this.#listener = (heard) => {
      this.#listener = undefined;
      listener(heard);
    };
  }

  #becomeDeaf(): void {
    this.deafSince ??= this.line.loop.now;
    this.wasDeaf = true;
    this.#watcher?.slowed(this);
  }

  #read(bytes: Buffer): void {
    for (const event of this.#framing.decode(bytes)) {
      if (event.type === 'error') this.#onFault(`the server sends what is no stream: ${event.condition}`);
      else if (event.type === 'header') this.id = event.header.id ?? '';
      else if (event.type === 'reply') {
        this.#end.output.write(event.bytes);
        if (event.isLast) this.#end.output.end();
      } else if (event.type === 'end') {
        this.hasClosingTag = true;
        this.#tell('closing tag');
        this.close();
      } else {
        if (event.element.is('error', NS.streams)) this.error = event.element.getChildElements()[0]?.name;
        this.#tell(event.element);
      }
    }
  }

  #over(): void {
    if (this.state === 'over') return;
    this.state = 'over';
    this.#tell('disconnected');
  }

  #tell(heard: Heard): void {
    this.#watcher?.heard(this, heard);
    if (this.#listener === undefined) this.#inbox.push(heard);
    else this.#listener(heard);
  }
}
