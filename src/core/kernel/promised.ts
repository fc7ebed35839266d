/** The verdict of an extension whose `stanza` or `answer` is asynchronous. The core never waits for a promise: a task
 *  yields it as a request, and the driver replies when it has settled or the time is up. So the stanza waits where one
 *  waits for the store, and keeps its place in the order of its stream (RFC 6120 §10.1). Not here: the driver's half
 *  (src/runtime/driver/performer.ts). @module */
import { Element } from 'ltx';
import { StanzaError } from '../stanzas/error.ts';
import type { StoreRequest } from '../store/store.ts';
import type { Task } from '../store/task.ts';
import type { AsyncIqHandler, Extension } from './async-extension.ts';
import type { Host, IqAnswer, IqRequest, StanzaVerdict } from './feature.ts';

/** Asks the driver to wait for a verdict. It travels as a `store` effect, since programs know a closed list of effects,
 *  and since whatever waits for the core to be at rest must wait for this, too. */
export interface VerdictRequest {
  readonly op: 'verdict.await';
  readonly hook: 'stanza' | 'answer';
  readonly extension: string;
  readonly plugin?: string | undefined;
  readonly verdict: Promise<StanzaVerdict>;
  readonly timeoutMs: number;
}

/** The reply; null when the promise was rejected or late. */
export type VerdictReply = { readonly verdict: StanzaVerdict } | null;

export const defaultTimeoutMs = 5_000;

/** A filter that fails lets nothing through, and the sender may try again. */
export const unchecked = new StanzaError(
  'internal-server-error',
  'The server could not check this.',
  undefined,
  'wait',
);
export const unanswered = new StanzaError('internal-server-error', undefined, undefined, 'wait');

export const isVerdictRequest = (request: { readonly op: string }): request is VerdictRequest =>
  request.op === 'verdict.await';

/** Turns a promise into a task; any other answer of `stanza` stays as it is. */
export function unpromised(
  feature: Extension,
  stanza: Element,
  answer: ReturnType<NonNullable<Extension['stanza']>>,
): StanzaVerdict | Task<StanzaVerdict> {
  if (!isPromise(answer)) return answer;
  const { name: extension, plugin, stanzaTimeoutMs: timeoutMs = defaultTimeoutMs } = feature;
  const { name } = stanza;
  const verdict = Promise.resolve(answer).then((value) => checked(value, name));
  return awaited({ op: 'verdict.await', hook: 'stanza', extension, plugin, verdict, timeoutMs }, unchecked);
}

/** Asks a handler, and turns its promise into a task. */
export function answerOf(host: Host, handler: AsyncIqHandler, request: IqRequest): IqAnswer | Task<IqAnswer> {
  const answer = handler.answer(host, request);
  if (!isPromise(answer)) return answer;
  const features: readonly Extension[] = host.features;
  const { name: extension = handler.name, plugin } = features.find(({ iq }) => iq?.includes(handler)) ?? {};
  const { timeoutMs = defaultTimeoutMs } = handler;
  const verdict = Promise.resolve(answer).then(checkedAnswer);
  return awaited({ op: 'verdict.await', hook: 'answer', extension, plugin, verdict, timeoutMs }, unanswered);
}

const isPromise = (value: unknown): value is Promise<unknown> =>
  typeof value === 'object' && value !== null && 'then' in value;

function* awaited<V extends StanzaVerdict>(
  request: VerdictRequest & { readonly verdict: Promise<V> },
  refusal: StanzaError,
): Task<V | StanzaError> {
  const reply = (yield request as unknown as StoreRequest) as unknown as VerdictReply;
  return reply === null ? refusal : (reply.verdict as V);
}

function checkedAnswer(value: unknown): IqAnswer {
  if (value === null || value instanceof StanzaError || value instanceof Element) return value;
  throw new TypeError(`an answer is an Element, null or a StanzaError; this one is of type ${typeof value}`);
}

function checked(value: unknown, kind: string): StanzaVerdict {
  if (value === undefined || value === null || value instanceof StanzaError) return value;
  if (value instanceof Element && value.name === kind) return value;
  throw new TypeError(
    `a verdict is undefined, null, a StanzaError or a <${kind}/>; this one is of type ${typeof value}`,
  );
}
