/** A line that delays all bytes, and the end of a connection, by the same time in both directions. @module */
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { startRelay } from '../../support/relay.ts';

export interface SlowLine {
  readonly port: number;
  /** Resolves when all that was sent before has arrived. */
  drain(): Promise<void>;
  stop(): Promise<void>;
}

/** Opens a line to a port of 127.0.0.1. */
export async function openSlowLine(port: number, roundTripMs: number): Promise<SlowLine> {
  // Timers of one length fire in the order of their starts.
  const delay = (): Promise<void> => sleep(roundTripMs / 2);
  const pass = (from: Socket, to: Socket): void => {
    from.on('data', (data) => void delay().then(() => to.write(data)));
    from.on('end', () => void delay().then(() => to.end()));
    from.on('close', () => void delay().then(() => to.destroySoon()));
  };
  const carry = (near: Socket, far: Socket): void => {
    pass(near, far);
    pass(far, near);
  };
  const relay = await startRelay({ host: '127.0.0.1', port }, { carry, allowHalfOpen: true });
  // The first delay lets the relay read what still waits in its sockets.
  return { port: relay.port, drain: () => delay().then(delay), stop: () => relay.stop() };
}
