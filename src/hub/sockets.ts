/** The sockets of a hub: reads and checks their frames, writes to them, and finds those that are dead or don't read.
 *  Not here: what a frame does (active.ts, connections.ts). @module */
import type { HubClock } from './platform.ts';
import type { ClientFrame, Hello, HubLink, HubSocket } from './protocol.ts';
import { limits } from './users.ts';
import type { Channel, UserConnection } from './users.ts';
import { Outbox } from './work.ts';

type Frame = ClientFrame<unknown, unknown>;

/** A request that another client takes over gets the id of the first. */
const ID_ROOM = 100;
/** A character has at most so many bytes in UTF-8. */
const BYTES_PER_CHARACTER = 3;

const OUTDATED = JSON.stringify({ type: 'end', refusal: 'This page is out of date. Reload it.' });

/** Whether a client reads all frames of this hub. Any other would miss changes without noticing. */
const isCurrent = ({ earlier, batches }: Partial<Hello>): boolean => earlier !== undefined && batches === true;

const isId = (id: unknown): boolean => typeof id === 'string' && /^[\w-]{1,64}$/.test(id);

/** The frame in a text, if it has the fields that put it in order; undefined otherwise. */
function frameIn(text: string): Frame | undefined {
  if (text.length > limits.frameLength + ID_ROOM) return undefined;
  try {
    const frame = JSON.parse(text) as Frame;
    if (frame.type === 'hello') {
      const { client, attempt, earlier = [] }: Partial<Hello> = frame;
      const isValid = isId(client) && Number.isSafeInteger(attempt) && earlier.length <= limits.connections;
      return isValid && earlier.every(isId) ? frame : undefined;
    }
    if (frame.type === 'ack' || frame.type === 'end' || frame.type === 'volatile') return frame;
    const { seq, client } = frame as { readonly seq?: unknown; readonly client?: unknown };
    return Number.isSafeInteger(seq) && (client === undefined || isId(client)) ? frame : undefined;
  } catch {
    return undefined;
  }
}

/** What a socket uses of the others. */
interface Owner {
  readonly outbox: Outbox;
  readonly report: (error: unknown) => void;
  readonly forget: (peer: Peer) => void;
}

/** A socket of an authenticated user. */
export class Peer implements Channel {
  readonly user: string;
  /** `greeted`: its hello has come. `connection` is set once that is handled. */
  state: 'new' | 'greeted' | 'closed' = 'new';
  connection: UserConnection | undefined;
  /** The connection that its hello asks for. */
  wanted: string | null = null;
  /** The rooms whose gaps its welcome has named, until the client has answered. */
  missed: readonly string[] | undefined;
  /** It was asked for its hello, so that one may come twice. */
  isPrompted = false;
  /** Runs until its first frame. */
  helloTimer: unknown;
  /** It has given no sign of life since the last heartbeat. */
  isSilent = false;
  /** How many characters it may leave unread beside its messages. */
  allowance: number = limits.unreadLength;
  readonly #socket: HubSocket;
  readonly #owner: Owner;
  #written = 0;
  #read = 0;
  /** The highest number of a request. */
  #highest = 0;
  /** How much may be unread before the messages among it are counted again. */
  #unchecked: number = limits.unreadLength;
  #hasFailed = false;

  constructor(user: string, socket: HubSocket, owner: Owner) {
    this.user = user;
    this.#socket = socket;
    this.#owner = owner;
  }

  /** Takes the first frame. */
  greet({ connection }: Hello): void {
    this.state = 'greeted';
    this.wanted = connection;
  }

  /** Notes what a frame says of its client. To repeat an old frame is no sign that it reads. */
  hear(frame: Frame): void {
    const isCount = frame.type === 'ack' || frame.type === 'end';
    const highest = 'seq' in frame && frame.seq;
    const isNew = typeof highest === 'number' && highest > this.#highest;
    const read = isCount && frame.read;
    const hasRead = typeof read === 'number' && read > this.#read && read <= this.#written;
    if (isNew) this.#highest = highest;
    if (hasRead) this.#read = read;
    if (isNew || hasRead) this.isSilent = false;
  }

  write(text: string): void {
    if (this.state === 'closed') return;
    this.#written += text.length;
    this.#call(() => this.#hasFailed || this.#socket.send(text));
    if (this.#written - this.#read <= this.#unchecked) return;
    this.#unchecked = this.#mostUnread();
    // Not at once: the hub may be in the middle of a change.
    if (this.#written - this.#read > this.#unchecked) this.#call(() => this.drop());
  }

  offer(text: string): void {
    if (this.#written - this.#read < limits.volatileLength) this.write(text);
  }

  /** Whether the socket holds more than the client admits. */
  get isClogged(): boolean {
    const { bufferedAmount = 0 } = this.#socket;
    return bufferedAmount > limits.unreadLength && bufferedAmount > BYTES_PER_CHARACTER * this.#mostUnread();
  }

  close(): void {
    if (this.state === 'closed') return;
    this.state = 'closed';
    if (this.connection?.channel === this) this.connection.channel = undefined;
    this.#owner.forget(this);
    this.#call(() => this.#socket.close());
  }

  /** Closes the socket, and tells its connection that it is lost. */
  drop(): void {
    const lifecycle = this.connection?.channel === this ? this.connection.lifecycle : undefined;
    this.close();
    if (lifecycle?.stateOf('route').hasTag('draining') === true)
      lifecycle.advance('route', { type: 'route.abandoned' });
    else lifecycle?.advance('session', { type: 'stream.lost' });
  }

  #mostUnread(): number {
    return (this.connection?.lifecycle.queue ?? []).reduce((sum, { json }) => sum + json.length, this.allowance);
  }

  #call(work: () => void): void {
    this.#owner.outbox.add(() => {
      try {
        work();
      } catch (error) {
        // A later message must not follow one that was not written: the client's count would cover the wrong one.
        this.#hasFailed = true;
        this.#owner.report(error);
        this.drop();
      }
    });
  }
}

export class Sockets {
  readonly outbox = new Outbox();
  readonly #peers = new Set<Peer>();
  /** Those that may have no connection yet. */
  readonly #newcomers = new Set<Peer>();
  readonly #clock: HubClock;
  readonly #heartbeatMs: number;
  readonly #owner: Owner;
  /** Runs only while there are sockets, so that an idle hub doesn't keep the process alive. */
  #heartbeat: { readonly timer: unknown; readonly at: number } | undefined;
  #wasLate = false;

  constructor(clock: HubClock, heartbeatMs: number, report: (error: unknown) => void) {
    this.#clock = clock;
    this.#heartbeatMs = heartbeatMs;
    const forget = (peer: Peer): void => {
      clock.clearTimeout(peer.helloTimer);
      this.#peers.delete(peer);
      this.#newcomers.delete(peer);
      this.#schedule();
    };
    this.#owner = { outbox: this.outbox, report, forget };
  }

  /** @param handle gets each well-formed frame; a socket that sends any other is dropped */
  add(user: string, socket: HubSocket, handle: (peer: Peer, frame: Frame) => void): HubLink {
    const peer = new Peer(user, socket, this.#owner);
    this.#peers.add(peer);
    this.#newcomers.add(peer);
    this.#schedule();
    peer.helloTimer = this.#clock.setTimeout(() => {
      peer.isPrompted = true;
      peer.write('{"type":"prompt"}');
    }, limits.helloTime);
    return {
      receive: (text) => {
        if (peer.state === 'closed') return;
        const isText = typeof text === 'string';
        if (!isText) this.#owner.report(new TypeError('The receive of a hub takes a string: use String(data)'));
        const frame = isText ? frameIn(text) : undefined;
        if (frame === undefined) return peer.drop();
        if (peer.state === 'new') {
          if (frame.type === 'hello' && !isCurrent(frame)) {
            peer.write(OUTDATED);
            return peer.close();
          }
          this.#clock.clearTimeout(peer.helloTimer);
          peer.helloTimer = undefined;
        } else if (frame.type === 'hello' && peer.isPrompted) {
          peer.isPrompted = false;
          return;
        }
        peer.hear(frame);
        handle(peer, frame);
      },
      closed: () => peer.drop(),
    };
  }

  /** The sockets of a user that have no connection yet. */
  newcomersOf(user: string): Peer[] {
    for (const peer of this.#newcomers) if (peer.connection !== undefined) this.#newcomers.delete(peer);
    return [...this.#newcomers].filter((peer) => peer.user === user);
  }

  dropAll(): void {
    for (const peer of this.#peers) peer.drop();
  }

  #schedule(): void {
    const [clock, ms] = [this.#clock, this.#heartbeatMs];
    if (this.#peers.size > 0 && ms < Infinity) {
      this.#heartbeat ??= { timer: clock.setTimeout(() => this.#beat(), ms), at: clock.now() + ms };
    } else if (this.#heartbeat !== undefined) {
      clock.clearTimeout(this.#heartbeat.timer);
      this.#heartbeat = undefined;
    }
  }

  #beat(): void {
    // A process that was held up runs its timers before it reads the answers that have come meanwhile.
    const isLate = this.#clock.now() - (this.#heartbeat?.at ?? Infinity) > this.#heartbeatMs / 10 && !this.#wasLate;
    this.#wasLate = isLate;
    this.#heartbeat = undefined;
    for (const peer of this.#peers) {
      const { connection, state } = peer;
      if (connection !== undefined) this.#newcomers.delete(peer);
      if ((peer.isSilent && !isLate) || peer.isClogged) peer.drop();
      else if (connection !== undefined) peer.write('{"type":"ping"}');
      // A client that waits for its welcome owes nothing.
      peer.isSilent = connection !== undefined || state === 'new';
    }
    this.#schedule();
  }
}
