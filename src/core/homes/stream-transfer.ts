/** Transfers a stream to its home. A client negotiates with the pre-authentication core of the process that has its
 *  socket. When SASL has succeeded, and before the client hears so, its stream goes on at the home of its account.
 *  Spec: RFC 6120 §6.4.6. Not here: how inputs and effects get there and back (src/cluster/node). @module */
import { stepStream } from '../../../machines/streams/stream.ts';
import type { AuthenticatedStream } from '../kernel/shard-request.ts';
import type { Home } from '../kernel/home.ts';
import type { Input, StreamId } from '../input.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { Stream } from '../state/resources.ts';
import { advanceStream, beginStream, receiveSuccess, successFault } from '../streams/negotiation.ts';
import { enqueue } from '../streams/queue.ts';
import { pack, unpack } from '../xml/packed.ts';

/** Ends the stream at the pre-authentication core, and passes it on. */
export function transferStream(
  kernel: Kernel,
  home: Home,
  stream: Stream,
  success: Extract<Input, { type: 'sasl.succeeded' }>,
): void {
  if (!stream.state.hasTag('authenticating') || successFault(kernel, stream, success.account, success.expiry))
    return receiveSuccess(kernel, stream, success);
  const { id, confirms, channel, origin, entropy, lang, peer, version, queue, isAnonymous } = stream;
  const opening = { confirms, channel, origin, entropy, ...(isAnonymous && { isAnonymous }) };
  const request = stream.login?.request;
  if (request !== undefined)
    request.children = request.children.filter(
      (child) => typeof child === 'string' || child.name !== 'initial-response',
    );
  advanceStream(kernel, stream, { type: 'stream.lost' });
  // The stream ends only in this core, so nothing is written to the client.
  kernel.effects = kernel.effects.filter(({ type }) => type === 'cancelTimer');
  kernel.reading.forget(id);
  home.tell({
    op: 'home.pass',
    stream: id,
    queue,
    newcomer: { ...opening, lang, peer, version, success, login: request && pack(request) },
  });
}

/** Continues a transferred stream at its home. */
export function admitStream(
  kernel: Kernel,
  id: StreamId,
  { channel, lang, peer, version, login, success, isAnonymous = false, ...opening }: AuthenticatedStream,
): void {
  const stream = new Stream(id, channel, opening);
  stream.openedAt = kernel.at;
  kernel.streams.set(id, stream);
  kernel.concerned = id;
  beginStream(kernel, stream);
  // The pre-authentication core has carried out the effects of these events.
  for (const event of [
    { type: 'header.received', secure: channel.secure },
    { type: 'auth.requested', mechanism: '', permitted: true },
  ] as const) {
    stream.state = kernel.transit('stream', id, stepStream, stream.state, event).state;
  }
  Object.assign(stream, {
    lang,
    peer,
    version,
    isOpen: true,
    isAnonymous,
    login: login && { request: unpack(login), steps: [], results: [] },
  } satisfies Partial<Stream>);
  // A second attempt could be for an account of another home.
  if (successFault(kernel, stream, success.account, success.expiry) !== undefined)
    advanceStream(kernel, stream, { type: 'stream.failed', condition: 'not-authorized' });
  else receiveSuccess(kernel, stream, { ...success, stream: id });
}

/** Ends a stream whose node stops. A client that can resume its session does so at another node; at an error it would
 *  forget the session (XEP-0198 §5). */
export function evict(kernel: Kernel, id: StreamId): void {
  const stream = kernel.streams.get(id);
  const shutdown = { type: 'stream.broken', stream: id, condition: 'system-shutdown' } as const;
  if (stream === undefined) kernel.peers.get(id)?.take(shutdown);
  else if (stream.resource?.session.hasTag('resumable') === true)
    kernel.effects.push({ type: 'disconnect', stream: id });
  else enqueue(kernel, stream, shutdown);
}
