/** The embedder's socket as the host uses it: no call throws, a dead line is found, and the host learns when its output
 *  has left. Spec: RFC 6120 §4.6, §13.12. Not here: when a peer is asked or given up (machines/streams/pulse.ts), when
 *  its input waits (throttle.ts). @module */
import { defaultQueueLimits, isTooLong } from '../../../machines/resource/counts.ts';
import { withoutEntities } from '../../../machines/stanzas/entities.ts';
import { Pulse } from '../../../machines/streams/pulse.ts';
import type { LivenessTimes } from '../../../machines/streams/pulse.ts';
import { scopedClock, unref } from '../../hub/platform.ts';
import type { HubClock } from '../../hub/platform.ts';
import { requestXml } from '../stream-xml.ts';
import type { StanzaConnection } from './api.ts';

/** The longest pause between two looks at a socket's buffer. The first ones come sooner. */
const LONGEST_POLL_MS = 100;

export interface ConnectionSurroundings {
  readonly clock: HubClock;
  readonly liveness: LivenessTimes;
  /** Calls the embedder, and reports what that throws or rejects with. */
  guarded<Result>(run: () => Result): Result | undefined;
}

/** The stream on a connection. */
export interface ConnectionUser {
  /** Whether its client can be asked for a sign of life. */
  readonly isAskable: boolean;
  /** Whether it has yet to acknowledge a message. */
  readonly isBehind: boolean;
  ask(): void;
  /** The host is about to destroy the socket, which may report its end at once. */
  noteGivenUp(): void;
  /** The host has destroyed the socket. */
  lost(): void;
}

export class Connection {
  readonly reportsUnsent: boolean;
  readonly canPause: boolean;
  readonly pulse: Pulse;
  /** Its timers end with the socket. */
  readonly clock: ReturnType<typeof scopedClock>;
  readonly #host: ConnectionSurroundings;
  readonly #socket: StanzaConnection;
  readonly #user: ConnectionUser;
  #isPaused = false;
  #isClosed = false;
  #isWatched = false;
  /** What was unsent at the last look, and when it has last become less. Present while anything is. */
  #buffer: { length: number; movedAt: number; onSent?: (() => void) | undefined } | undefined;

  constructor(host: ConnectionSurroundings, socket: StanzaConnection, user: ConnectionUser) {
    [this.#host, this.#socket, this.#user] = [host, socket, user];
    this.reportsUnsent = typeof socket.unsent === 'function';
    this.canPause = typeof socket.pause === 'function' && typeof socket.resume === 'function';
    this.clock = scopedClock(host.clock);
    const watched = {
      ask: () => user.isAskable && (user.ask(), true),
      isBehind: () => this.#buffer !== undefined || user.isBehind,
      isPaused: () => this.#isPaused,
      giveUp: () => this.destroy(),
    };
    this.pulse = new Pulse(watched, host.clock.now());
  }

  /** What the socket holds, in about as many characters. */
  get unsent(): number {
    return this.reportsUnsent ? Number(this.#host.guarded(() => this.#socket.unsent?.())) || 0 : 0;
  }

  send(xml: string): void {
    if (xml === requestXml) this.pulse.ackRequested();
    this.pulse.spoke();
    this.#host.guarded(() => this.#socket.send(withoutEntities(xml)));
    this.watchPulse();
    if (this.reportsUnsent && this.#buffer === undefined) this.#watchBuffer();
  }

  /** Calls a function, in place of an earlier one, once the socket has sent all; never if it closes first. */
  whenSent(onSent: () => void): void {
    if (this.#buffer !== undefined) this.#buffer.onSent = onSent;
    else onSent();
  }

  setPaused(isPaused: boolean): void {
    if (isPaused === this.#isPaused || this.#isClosed) return;
    this.#isPaused = isPaused;
    this.#host.guarded(() => (isPaused ? this.#socket.pause?.() : this.#socket.resume?.()));
  }

  close(): void {
    // A socket that is not read never hears that its peer has closed too.
    this.setPaused(false);
    this.end();
    this.#host.guarded(() => this.#socket.close());
  }

  /** Nothing more is asked of the socket. */
  end(): void {
    this.#isClosed = true;
    this.clock.end();
  }

  destroy(): void {
    this.#user.noteGivenUp();
    this.#host.guarded(() => this.#socket.destroy());
    this.#user.lost();
  }

  /** A timer runs only while the client owes a sign of life, so an idle one costs nothing. */
  watchPulse(): void {
    if (!this.#user.isAskable) return;
    const [{ liveness }, now] = [this.#host, this.clock.now()];
    this.pulse.note(now);
    const dueAt = this.pulse.dueAt(liveness);
    if (this.#isWatched || dueAt === Infinity) return;
    // After an answer, the next question may be due sooner than the end of the wait for that answer.
    const lookAt = Math.min(dueAt, now + liveness.silenceMs);
    const look = (): void => {
      // A timer may fire a moment before the clock shows its time.
      this.pulse.look(Math.max(lookAt, this.clock.now()), liveness);
      this.#isWatched = false;
      this.watchPulse();
    };
    this.#isWatched = true;
    unref(this.clock.setTimeout(look, Math.max(1, lookAt - now)));
  }

  #watchBuffer(): void {
    const length = this.unsent;
    if (length === 0) return;
    this.#buffer = { length, movedAt: this.clock.now() };
    this.#pollIn(1);
  }

  /** Sockets differ in how they say that they have drained, and a WebSocket doesn't. */
  #pollIn(delayMs: number): void {
    this.clock.setTimeout(() => {
      const [buffer, length, now] = [this.#buffer, this.unsent, this.clock.now()];
      if (buffer === undefined) return;
      if (length === 0) {
        this.#buffer = undefined;
        return buffer.onSent?.();
      }
      if (length < buffer.length) buffer.movedAt = now;
      buffer.length = length;
      if (isTooLong({ ...buffer, isDetached: false }, now, defaultQueueLimits)) this.destroy();
      else this.#pollIn(Math.min(2 * delayMs, LONGEST_POLL_MS));
    }, delayMs);
  }
}
