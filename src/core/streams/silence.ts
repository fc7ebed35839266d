/** A peer that is silent though something is on its way to it: it is asked whether it is there.
 *  Spec: RFC 6120 §4.6.1, XEP-0199 §4.1. Not here: when it is asked, and when it is given up (machines/streams/pulse.ts). @module */
import type { StreamId } from '../input.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { askClient } from '../sessions/sign-of-life.ts';

/** Asks the other end of a stream, whatever it is. The question is marked as one: in a cluster the process that has
 *  the socket can't tell it from other output, and must not give up a peer that could not be asked. */
export function askPeer(kernel: Kernel, stream: StreamId): void {
  const { effects } = kernel;
  const before = effects.length;
  const client = kernel.streams.get(stream);
  if (client === undefined) kernel.peers.get(stream)?.ask();
  else askClient(kernel, client);
  const at = effects.findLastIndex((effect) => effect.type === 'send' && effect.stream === stream);
  const question = effects[at];
  if (at >= before && question?.type === 'send') effects[at] = { ...question, isProbe: true };
}
