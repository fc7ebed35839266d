/** A core that hands over to the next ends its streams, and keeps the sessions that can be resumed. Spec: XEP-0198 §5,
 *  RFC 6120 §4.9.3.20. Not here: the order of these steps (machines/home.ts, restart.ts), what it hands over
 *  (handoff-state.ts). @module */
import type { Kernel } from '../kernel/kernel.ts';
import type { Notes } from '../kernel/notes.ts';
import { roomsOf } from '../rooms/service.ts';
import { enqueue } from '../streams/queue.ts';

/** Ends the clients' streams. A client that has a resumable session, or may be about to resume one, gets no stream
 *  error: at an error it would forget the session. */
export function detachClients(kernel: Kernel, notes: Notes): void {
  notes.isMoving = true;
  for (const service of kernel.services.values()) if (service !== roomsOf(kernel)) service.stop?.();
  for (const stream of [...kernel.streams.values()]) {
    const { id, resource, queue } = stream;
    if (!stream.state.matches('negotiating') && resource?.session.value !== 'resumable')
      enqueue(kernel, stream, { type: 'stream.broken', stream: id, condition: 'system-shutdown' });
    // A client that has closed its stream resends nothing. Any other resends the stanzas that are dropped here.
    else if (!stream.isBound || !queue.some(({ type }) => type === 'stream.ended')) {
      stream.queue = queue.filter(({ type }) => type !== 'stream.element');
      kernel.effects.push({ type: 'disconnect', stream: id });
      enqueue(kernel, stream, { type: 'stream.lost', stream: id });
    }
  }
}

/** Stops waiting for the clients' closing tags. Other servers and components are told at the end of the step. */
export function closePeers(kernel: Kernel): void {
  for (const stream of [...kernel.streams.values()])
    if (stream.state.value === 'closing') kernel.wiring.stream(stream, { type: 'stream.ended' });
  kernel.isStopping = true;
}

/** Stops waiting for the goodbyes of rooms (DESIGN D5). */
export function expireDrains(kernel: Kernel): void {
  for (const resource of [...kernel.draining]) kernel.wiring.route(resource, { type: 'route.displaced' });
}
