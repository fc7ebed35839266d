/** The verdict of an extension whose `stanza` is asynchronous. The core never waits for a promise: a task yields it as
 *  a request, and the driver replies when it has settled or the time is up. So the stanza waits where one waits for the
 *  store, and keeps its place in the order of its stream (RFC 6120 §10.1). Not here: the driver's half
 *  (src/runtime/driver/performer.ts). @module */
import { Element } from 'ltx';
import { StanzaError } from '../stanzas/error.ts';
import type { StoreRequest } from '../store/store.ts';
import type { Task } from '../store/task.ts';
import type { AsyncFeature, StanzaVerdict } from './feature.ts';

/** Asks the driver to wait for a verdict. It travels as a `store` effect, since programs know a closed list of effects,
 *  and since whatever waits for the core to be at rest must wait for this, too. */
export interface VerdictRequest {
  readonly op: 'verdict.await';
  readonly extension: string;
  readonly verdict: Promise<StanzaVerdict>;
  readonly timeoutMs: number;
}

/** The reply; null when the promise was rejected or late. */
export type VerdictReply = { readonly verdict: StanzaVerdict } | null;

export const defaultTimeoutMs = 5_000;

/** A filter that fails lets nothing through, and the sender may try again. */
const unchecked = new StanzaError('internal-server-error', 'The server could not check this.', undefined, 'wait');

export const isVerdictRequest = (request: { readonly op: string }): request is VerdictRequest =>
  request.op === 'verdict.await';

/** Turns a promise into a task; any other answer of `stanza` stays as it is. */
export function unpromised(
  feature: AsyncFeature,
  stanza: Element,
  answer: ReturnType<NonNullable<AsyncFeature['stanza']>>,
): StanzaVerdict | Task<StanzaVerdict> {
  const isPromise = typeof answer === 'object' && answer !== null && 'then' in answer;
  return isPromise ? awaited(feature, stanza.name, answer) : answer;
}

function* awaited(feature: AsyncFeature, kind: string, promise: PromiseLike<unknown>): Task<StanzaVerdict> {
  const { name: extension, stanzaTimeoutMs: timeoutMs = defaultTimeoutMs } = feature;
  const verdict = Promise.resolve(promise).then((value) => checked(value, kind));
  const request: VerdictRequest = { op: 'verdict.await', extension, verdict, timeoutMs };
  const reply = (yield request as unknown as StoreRequest) as unknown as VerdictReply;
  return reply === null ? unchecked : reply.verdict;
}

function checked(value: unknown, kind: string): StanzaVerdict {
  if (value === undefined || value === null || value instanceof StanzaError) return value;
  if (value instanceof Element && value.name === kind) return value;
  throw new TypeError(
    `a verdict is undefined, null, a StanzaError or a <${kind}/>; this one is of type ${typeof value}`,
  );
}
