/** A home that moves lets go of its streams, and keeps the sessions that can be resumed. Spec: XEP-0198 §5, RFC 6120 §4.9.3.20. Not here: when it does what
 *  (machines/home.ts), what it takes along (handoff-state.ts). @module */
import type { Home } from '../home.ts';
import type { Kernel } from '../kernel.ts';
import { roomsOf } from '../rooms/service.ts';
import { enqueue } from '../streams/queue.ts';

/** Who has a session to resume, or may be about to ask for one, gets no error: at that it would forget the session. */
export function detachClients(kernel: Kernel, home: Home): void {
  home.isMoving = true;
  for (const service of kernel.services.values()) if (service !== roomsOf(kernel)) service.stop?.();
  for (const stream of [...kernel.streams.values()]) {
    const { id, resource, queue } = stream;
    if (!stream.state.matches('negotiating') && resource?.session.value !== 'resumable') enqueue(kernel, stream, { type: 'stream.broken', stream: id, condition: 'system-shutdown' });
    // Who has closed its stream sends nothing again. All others do, with what nobody has begun with.
    else if (!stream.isBound || !queue.some(({ type }) => type === 'stream.ended')) {
      stream.queue = queue.filter(({ type }) => type !== 'stream.element');
      kernel.effects.push({ type: 'disconnect', stream: id });
      enqueue(kernel, stream, { type: 'stream.lost', stream: id });
    }
  }
}

/** Every client has been told to go, or has gone; its closing tag is not waited for. Other servers and components are told at the end of the step. */
export function closePeers(kernel: Kernel): void {
  for (const stream of [...kernel.streams.values()]) if (stream.state.value === 'closing') kernel.wiring.stream(stream, { type: 'stream.ended' });
  kernel.isStopping = true;
}

/** Rooms have had their time for a last word (DESIGN D5). */
export function expireDrains(kernel: Kernel): void {
  for (const resource of [...kernel.draining]) kernel.wiring.route(resource, { type: 'route.displaced' });
}
