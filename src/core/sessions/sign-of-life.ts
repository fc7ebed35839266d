/** Asks a client whether it is there. Spec: RFC 6120 §4.6.1, XEP-0199 §4.1. Not here: when it is asked
 *  (streams/silence.ts, binding.ts). @module */
import type { Kernel } from '../kernel/kernel.ts';
import { advanceOutbox } from '../kernel/write.ts';
import { pingXml } from '../stanzas/ping.ts';
import type { Stream } from '../state/resources.ts';

/** Asks a bound stream for a sign of life. One that has not bound a resource has a deadline anyway. */
export function askClient(kernel: Kernel, stream: Stream): void {
  const { resource } = stream;
  if (resource?.isReachable !== true) return;
  stream.isSilent = true;
  // An unacknowledged ping would be returned to the server later.
  if (resource.outbox !== undefined) return advanceOutbox(kernel, resource, { type: 'ack.wanted' });
  kernel.send(stream, pingXml(kernel.config.domain, resource.jid, resource.nextRequestId()));
}
