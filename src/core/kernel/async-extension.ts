/** An extension that may answer requests with a promise. Released programs read the handlers of an `AsyncFeature` as
 *  synchronous ones, so that type stays as it is. Not here: how the core waits (promised.ts). @module */
import type { Task } from '../store/task.ts';
import type { AsyncFeature, Host, IqAnswer, IqHandler, IqRequest } from './feature.ts';

/** A handler of requests whose `answer` may be `async`. */
export interface AsyncIqHandler extends Omit<IqHandler, 'answer'> {
  /** As that of an {@link IqHandler}. Until the promise settles, what the asker has sent next waits (RFC 6120 §10.1).
   *  If it is rejected or late, the asker gets `internal-server-error` of type `wait`. */
  answer(host: Host, request: IqRequest): IqAnswer | Task<IqAnswer> | Promise<IqAnswer>;
  /** How long the promise may take, in milliseconds; 5,000 unless given. */
  readonly timeoutMs?: number;
}

/** An extension whose `stanza` and whose handlers of requests may be `async`. Every {@link AsyncFeature} is one. */
export interface Extension extends Omit<AsyncFeature, 'iq'> {
  readonly iq?: readonly AsyncIqHandler[];
  /** The plugin that exports it, for the log.
   *  @internal */
  readonly plugin?: string;
}
