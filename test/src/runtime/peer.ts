/** The other end of a connection: collects what the server sends, and waits for what it should. @module */
import { once } from 'node:events';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { afterEach } from 'vitest';
import { StreamClient } from '../../system/hostile/raw-client.ts';

/** The opening tag of a client's stream. */
export const header = "<?xml version='1.0'?><stream:stream xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams' to='localhost' version='1.0'>";

const peers: Peer[] = [];
afterEach(() => {
  for (const { socket } of peers.splice(0)) socket.destroy();
});

/** A client that is disconnected after each test. */
export class Peer extends StreamClient {
  constructor(socket: Socket) {
    super(socket);
    peers.push(this);
  }

  /** Everything that came since the connection was made. */
  get text(): string {
    return this.heard;
  }

  /** @throws (rejects) when nobody listens there. */
  static async connect(port: number): Promise<Peer> {
    const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true });
    await once(socket, 'connect');
    return new Peer(socket);
  }

  /** Resolves once the text has come, at any time since the connection was made. */
  override hears(text: string): Promise<string> {
    return super.hears(text, 0);
  }

  /** A barrier: resolves once the scripted core has echoed a stanza, and so has been fed all that was due before. */
  async roundTrip(): Promise<void> {
    const from = this.heard.length;
    this.send("<message id='round-trip'/>");
    await super.hears('round-trip', from);
  }
}
