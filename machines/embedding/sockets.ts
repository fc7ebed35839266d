/** The sockets of a hub: reads and checks their frames, writes to them, and finds those that are dead.
 *  Not here: what a frame does (hub.ts, connections.ts). @module */
import type { HubClock } from './platform.ts';
import type { ClientFrame, HubLink, HubSocket } from './protocol.ts';
import { limits } from './users.ts';
import type { Channel, UserConnection } from './users.ts';
import { Outbox } from './work.ts';

/** A socket of an authenticated user. */
export interface Peer extends Channel {
  readonly user: string;
  /** `greeted`: its hello has come. `connection` is set once that is handled. */
  state: 'new' | 'greeted' | 'closed';
  connection: UserConnection | undefined;
  /** Nothing has come since the last heartbeat. */
  isSilent: boolean;
  /** Closes the socket, and tells its connection that it is lost. */
  drop(): void;
}

type Frame = ClientFrame<unknown, unknown>;

/** The frame in a text, if it has the fields that put it in order; undefined otherwise. */
function frameIn(text: unknown): Frame | undefined {
  if (typeof text !== 'string' || text.length > limits.frameLength) return undefined;
  try {
    const frame = JSON.parse(text) as Frame;
    if (frame.type === 'hello') {
      const isValid = typeof frame.client === 'string' && /^[\w-]{1,64}$/.test(frame.client);
      return isValid && Number.isSafeInteger(frame.attempt) ? frame : undefined;
    }
    const isCount = frame.type === 'ack' || frame.type === 'end';
    return isCount || Number.isSafeInteger((frame as { readonly seq?: unknown }).seq) ? frame : undefined;
  } catch {
    return undefined;
  }
}

export class Sockets {
  readonly outbox = new Outbox();
  readonly #peers = new Set<Peer>();
  readonly #clock: HubClock;
  readonly #heartbeatMs: number;
  readonly #report: (error: unknown) => void;
  /** Runs only while there are sockets, so that an idle hub doesn't keep the process alive. */
  #heartbeat: { readonly timer: unknown } | undefined;

  constructor(clock: HubClock, heartbeatMs: number, report: (error: unknown) => void) {
    this.#clock = clock;
    this.#heartbeatMs = heartbeatMs;
    this.#report = report;
  }

  /** @param handle gets each well-formed frame; a socket that sends any other is dropped */
  add(user: string, socket: HubSocket, handle: (peer: Peer, frame: Frame) => void): HubLink {
    let hasFailed = false;
    const call = (work: () => void): void =>
      this.outbox.add(() => {
        try {
          work();
        } catch (error) {
          // A later message must not follow one that was not written: the client's count would cover the wrong one.
          hasFailed = true;
          this.#report(error);
          peer.drop();
        }
      });
    const peer: Peer = {
      user,
      state: 'new',
      connection: undefined,
      isSilent: false,
      write: (text) => void (peer.state === 'closed' || call(() => hasFailed || socket.send(text))),
      close: () => {
        if (peer.state === 'closed') return;
        peer.state = 'closed';
        if (peer.connection?.channel === peer) peer.connection.channel = undefined;
        this.#peers.delete(peer);
        this.#schedule();
        call(() => socket.close());
      },
      drop() {
        const lifecycle = peer.connection?.channel === peer ? peer.connection.lifecycle : undefined;
        peer.close();
        if (lifecycle?.stateOf('route') === 'draining') lifecycle.advance('route', { type: 'route.abandoned' });
        else lifecycle?.advance('session', { type: 'stream.lost' });
      },
    };
    this.#peers.add(peer);
    this.#schedule();
    return {
      receive(text) {
        if (peer.state === 'closed') return;
        peer.isSilent = false;
        const frame = frameIn(text);
        if (frame === undefined) peer.drop();
        else handle(peer, frame);
      },
      closed: () => peer.drop(),
    };
  }

  dropAll(): void {
    for (const peer of this.#peers) peer.drop();
  }

  #schedule(): void {
    if (this.#peers.size > 0 && this.#heartbeatMs < Infinity) {
      this.#heartbeat ??= { timer: this.#clock.setTimeout(() => this.#beat(), this.#heartbeatMs) };
    } else if (this.#heartbeat !== undefined) {
      this.#clock.clearTimeout(this.#heartbeat.timer);
      this.#heartbeat = undefined;
    }
  }

  #beat(): void {
    this.#heartbeat = undefined;
    for (const peer of this.#peers) {
      if (peer.isSilent) peer.drop();
      else if (peer.connection !== undefined) peer.write('{"type":"ping"}');
      peer.isSilent = true;
    }
    this.#schedule();
  }
}
