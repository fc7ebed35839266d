/** A simulated TCP connection: two bounded pipes that deliver late and in pieces, and can be half closed, reset or
 *  silent. Spec: RFC 9293 §3.6, THEOREMS A1, A2. Not here: the socket that a server holds (socket.ts). @module */
import type { Random } from '../../random/world/random.ts';
import type { EventLoop } from './event-loop.ts';

/** How often a slow reader reads. */
const SLOW_READ_MS = 50;
/** What one `read` of Node takes at most. */
const MAX_READ_BYTES = 65_536;

export interface LineOptions {
  readonly latencyMs: number;
  /** The kernels' buffers for one direction. */
  readonly bufferBytes: number;
}

/** The program at one end of a line. */
export interface Endpoint {
  data(bytes: Buffer): void;
  /** The other end has sent FIN. */
  end(): void;
  reset(): void;
  /** A pipe that refused bytes has room again. */
  writable?(): void;
}

/** One direction of a line. */
export class Pipe {
  reader: Endpoint | undefined;
  writer: Endpoint | undefined;
  /** The reader's speed. */
  bytesPerSecond = Infinity;
  /** When the oldest byte that is still unread was written; undefined while all is read. */
  unreadSince: number | undefined;
  /** How many bytes the writer's kernel has accepted, and how many of them the reader has taken. */
  written = 0;
  taken = 0;
  readonly #line: Line;
  readonly #capacity: number;
  #chunks: Buffer[] = [];
  #length = 0;
  #state: 'open' | 'ending' | 'ended' = 'open';
  #isPaused = false;
  #isRefused = false;
  #isScheduled = false;

  constructor(line: Line, capacity: number) {
    this.#line = line;
    this.#capacity = capacity;
  }

  /** What the writer's kernel has accepted and the reader has not read. */
  get unread(): Buffer {
    return Buffer.concat(this.#chunks);
  }

  /** Whether its reader has closed its socket. */
  get isRefused(): boolean {
    return this.#isRefused;
  }

  /** @returns how many of the bytes the kernel has accepted */
  write(bytes: Buffer): number {
    if (this.#state !== 'open') return bytes.length;
    const accepted = Math.min(bytes.length, this.#capacity - this.#length);
    if (accepted === 0) return 0;
    this.#chunks.push(bytes.subarray(0, accepted));
    this.#length += accepted;
    this.written += accepted;
    if (this === this.#line.acceptor.output) this.#line.unansweredSince ??= this.#line.loop.now;
    this.unreadSince ??= this.#line.loop.now;
    this.schedule();
    return accepted;
  }

  /** Sends FIN behind what was written. */
  end(): void {
    if (this.#state === 'open') this.#state = 'ending';
    this.schedule();
  }

  /** The reader has closed its socket: data that reaches it resets the line, and stays unread. */
  refuse(): void {
    this.#isRefused = true;
    this.resume();
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.schedule();
  }

  /** Delivers what waits, after the line's latency. */
  schedule(): void {
    if (this.#isScheduled || !this.#canDeliver) return;
    const { loop, random, options } = this.#line;
    this.#isScheduled = true;
    const isSlow = this.bytesPerSecond < Infinity;
    const arrive = (): void => {
      this.#isScheduled = false;
      if (this.#canDeliver) this.#deliver();
    };
    loop.io(isSlow ? SLOW_READ_MS : 1 + random.below(options.latencyMs + 1), arrive, isSlow);
  }

  get #canDeliver(): boolean {
    return !this.#isPaused && this.#line.state === 'up' && (this.#length > 0 || this.#state === 'ending');
  }

  #deliver(): void {
    if (this.#length === 0) {
      this.#state = 'ended';
      return this.reader?.end();
    }
    if (this.#isRefused) return this.#line.reset();
    const { random } = this.#line;
    const most = Math.min(this.#length, MAX_READ_BYTES, (this.bytesPerSecond * SLOW_READ_MS) / 1_000);
    const bytes = this.#take(random.chance(0.05) ? random.between(1, most) : most);
    this.reader?.data(bytes);
    this.writer?.writable?.();
    this.schedule();
  }

  #take(count: number): Buffer {
    const all = this.#chunks.length === 1 ? (this.#chunks[0] as Buffer) : this.unread;
    this.#chunks = count < all.length ? [all.subarray(count)] : [];
    this.#length -= count;
    this.taken += count;
    if (this === this.#line.acceptor.input) this.#line.unansweredSince = undefined;
    if (this.#length === 0) this.unreadSince = undefined;
    return all.subarray(0, count);
  }
}

/** One end's view of a line. */
export interface End {
  readonly line: Line;
  readonly input: Pipe;
  readonly output: Pipe;
}

export class Line {
  readonly loop: EventLoop;
  readonly random: Random;
  readonly options: LineOptions;
  /** The ends of who has connected, and of who has accepted. */
  readonly initiator: End;
  readonly acceptor: End;
  /** `silent`: nothing passes, and neither end is told. */
  state: 'up' | 'silent' | 'reset' = 'up';
  readonly openedAt: number;
  silentSince = -1;
  /** When the acceptor first wrote after the last that it has read. */
  unansweredSince: number | undefined;

  /** @param isClient the initiator buffers whatever it writes */
  constructor(loop: EventLoop, random: Random, options: LineOptions, isClient: boolean) {
    this.loop = loop;
    this.random = random;
    this.options = options;
    this.openedAt = loop.now;
    const up = new Pipe(this, isClient ? Infinity : options.bufferBytes);
    const down = new Pipe(this, options.bufferBytes);
    this.initiator = { line: this, input: down, output: up };
    this.acceptor = { line: this, input: up, output: down };
  }

  silence(): void {
    if (this.state === 'up') [this.state, this.silentSince] = ['silent', this.loop.now];
  }

  restore(): void {
    if (this.state !== 'silent') return;
    this.state = 'up';
    for (const { input } of [this.initiator, this.acceptor]) input.schedule();
  }

  /** What is under way is lost, and both ends learn of it a moment later. */
  reset(): void {
    if (this.state === 'reset') return;
    this.state = 'reset';
    for (const { input } of [this.initiator, this.acceptor]) {
      this.loop.io(1 + this.random.below(this.options.latencyMs + 1), () => input.reader?.reset());
    }
  }
}

/** Connects a program to its end of a line. */
export function attach({ input, output }: End, endpoint: Endpoint): void {
  input.reader = endpoint;
  output.writer = endpoint;
}

/** `close(2)`: the kernel still sends what it has accepted, but answers any unread or later input with RST. */
export function close(end: End): void {
  attach(end, { data: () => {}, end: () => {}, reset: () => {} });
  end.input.refuse();
  end.output.end();
}
