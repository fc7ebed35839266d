/** A session's requests for stored messages run one after the other, and only as fast as its client reads. A request
 *  that waits for the client releases the stream, whose acknowledgements would otherwise wait behind it. Spec: RFC 6120
 *  §10.1, §13.12, XEP-0198 §4. @module */
import { pageLengthOf } from '../../../config/config.ts';
import type { IqAnswer } from '../../../kernel/feature.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { advanceOutbox, lastUnacknowledged, whenRead, whenReceived } from '../../../kernel/write.ts';
import { StanzaError } from '../../../stanzas/error.ts';
import type { Resource } from '../../../state/resources.ts';
import type { Retrieval } from '../../../state/retrieval.ts';
import { unlessFailed } from '../../../store/task.ts';
import type { Task } from '../../../store/task.ts';

/** So many requests of one session may be unanswered. Each keeps its stanza in memory. */
const MOST_REQUESTS = 64;

export const retrievalOf = (resource: Resource): Retrieval => (resource.retrieval ??= { requests: [] });

/** Runs a request once the earlier ones of its session are done. */
export function* inTurn(kernel: Kernel, resource: Resource, request: Task<IqAnswer>): Task<IqAnswer> {
  const { requests } = retrievalOf(resource);
  if (requests.length >= MOST_REQUESTS)
    return new StanzaError('resource-constraint', `${MOST_REQUESTS} requests for stored messages wait already.`);
  if (requests.length === 0) requests.push(() => {});
  else yield* kernel.detachUntil((begin) => void requests.push(begin));
  try {
    const answer = yield* unlessFailed(request);
    return answer === undefined ? new StanzaError('internal-server-error') : answer;
  } finally {
    requests.shift();
    requests[0]?.();
  }
}

/** Waits until a client has read enough to be sent another page.
 *  @returns false if its session ends or moves first */
export function* untilRead(kernel: Kernel, resource: Resource): Task<boolean> {
  const { outbox, socket, stream, account, isCongested } = resource;
  if (resource.isDraining) return false;
  // Some clients never acknowledge their last few stanzas, so a small rest is not waited for.
  if (!isCongested && ((outbox ?? socket)?.length ?? 0) <= pageLengthOf(kernel.config) / 4) return true;
  if (!kernel.shutdown.hasTag('serving')) return false;
  const retrieval = retrievalOf(resource);
  const isRead = yield* kernel.detachUntil<boolean>((done) => {
    const interrupt = (retrieval.interrupt = () => end(false));
    const end = (hasRead: boolean): void => {
      if (retrieval.interrupt !== interrupt) return;
      retrieval.interrupt = undefined;
      done(hasRead);
    };
    // The only effect that waits for a socket is a request to the store.
    if (outbox === undefined)
      return kernel.ask({ op: 'account.read', account: account.jid }, () => end(true), interrupt, stream.id);
    whenReceived(resource, end);
    advanceOutbox(kernel, resource, { type: 'ack.wanted' });
    whenRead(kernel, resource, lastUnacknowledged(resource), () => end(true));
  });
  return isRead && !resource.isDraining;
}
