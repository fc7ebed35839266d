/** Carries the bytes of one transfer between its two connections, within its limits. Not here: how the two meet
 *  (proxy.ts). @module */
import type { Socket } from 'node:net';
import { Transform } from 'node:stream';
import { queuedBytes } from './send-queues.ts';

/** Why a transfer has ended. */
export type Ending = 'complete' | 'too large' | 'idle' | 'broken';

export interface TransferLimits {
  /** In both directions together. */
  readonly maxBytes: number;
  /** How long it may carry nothing. */
  readonly timeoutMs: number;
  /** Counts bytes towards the account's speed.
   *  @returns the milliseconds to wait before they go on */
  readonly spend: (bytes: number) => number;
}

/** Resets a connection, since after an orderly close the receiver would take a part for the whole file. */
export function cutOff(socket: Socket): void {
  // The system refuses a reset once that close has begun.
  if (socket.destroyed || socket.writableEnded) socket.destroy();
  else socket.resetAndDestroy();
}

/** Joins two connections. Each direction ends by itself, and a slow reader slows its sender down.
 *  @param ended called once, when both are closed or have been cut off */
export function join(
  sockets: readonly [Socket, Socket],
  { maxBytes, timeoutMs, spend }: TransferLimits,
  ended: (ending: Ending, bytes: number) => void,
): void {
  const delays = new Set<NodeJS.Timeout>();
  const idle = setTimeout(() => (delays.size > 0 ? idle.refresh() : void endIfIdle()), timeoutMs);
  let [bytes, hasEnded] = [0, false];
  /** The bytes that were not in the system's buffers when the time last ran out. A reader changes that number. */
  let taken: number | undefined;

  async function endIfIdle(): Promise<void> {
    const before = bytes;
    const queued = await queuedBytes(sockets);
    if (hasEnded || bytes > before) return;
    if (queued === 0 || bytes - queued === taken) return end('idle');
    taken = bytes - queued;
    idle.refresh();
  }

  function end(ending: Ending): void {
    if (hasEnded) return;
    hasEnded = true;
    for (const timer of [idle, ...delays]) clearTimeout(timer);
    for (const socket of sockets) cutOff(socket);
    ended(ending, bytes);
  }

  function meter(chunk: Buffer, _: unknown, pass: (error: null, chunk: Buffer) => void): void {
    if (hasEnded) return;
    if (bytes + chunk.length > maxBytes) return end('too large');
    bytes += chunk.length;
    idle.refresh();
    const waitMs = spend(chunk.length);
    if (waitMs === 0) return pass(null, chunk);
    const delay = setTimeout(() => {
      delays.delete(delay);
      idle.refresh();
      pass(null, chunk);
    }, waitMs);
    delays.add(delay);
  }

  const [one, other] = sockets;
  one.pipe(new Transform({ transform: meter })).pipe(other);
  other.pipe(new Transform({ transform: meter })).pipe(one);
  for (const socket of sockets) {
    socket.once('close', (hadError) => {
      if (hadError || !socket.readableEnded) end('broken');
      else if (one.closed && other.closed) end('complete');
    });
  }
}
