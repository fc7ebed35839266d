/** The result of a hook that is asynchronous. The core never waits for a promise: a task yields it as a request, and
 *  the driver replies when it has settled or the time is up. So the stanza waits where one waits for the store, and
 *  keeps its place in the order of its stream (RFC 6120 §10.1). Not here: what a hook may give (hooks.ts), the driver's
 *  half (src/runtime/driver/performer.ts). @module */
import type { StoreRequest } from '../store/store.ts';
import type { Task } from '../store/task.ts';
import type { AsyncExtension, AsyncIqHandler } from './async-extension.ts';
import type { EnteringStanza, Host, IqAnswer, IqRequest, StanzaVerdict } from './feature.ts';
import { checked, hookRules, isPromise, type HookRule, type RuledHook } from './hooks.ts';

/** Whose hook it is, for the log. */
export interface HookOwner {
  readonly extension: string;
  readonly plugin?: string | undefined;
}

/** One call of a hook. */
export interface HookCall extends HookOwner {
  readonly hook: RuledHook;
  readonly args: readonly unknown[];
  readonly timeoutMs: number | undefined;
}

/** Asks the driver to wait for a verdict. It travels as a `store` effect, since programs know a closed list of effects,
 *  and since whatever waits for the core to be at rest must wait for this, too. */
export interface VerdictRequest extends HookOwner {
  readonly op: 'verdict.await';
  readonly hook: RuledHook;
  readonly verdict: Promise<unknown>;
  readonly timeoutMs: number;
}

/** The reply; null when the promise was rejected or late. */
export type VerdictReply = { readonly verdict: unknown } | null;

export const defaultTimeoutMs = 5_000;

export const isVerdictRequest = (request: { readonly op: string }): request is VerdictRequest =>
  request.op === 'verdict.await';

/** The task that waits for a hook's promise. It ends with the hook's refusal if that is rejected, late or wrong. */
export function awaiting<R>(call: HookCall, promise: Promise<unknown>): Task<R> {
  const { hook, args, extension, plugin, timeoutMs = defaultTimeoutMs } = call;
  const verdict = Promise.resolve(promise).then((value) => checked(hook, value, args));
  // The task may begin in a later step or never, and a rejection that nobody handles would end the process.
  verdict.catch(() => {});
  const request: VerdictRequest = { op: 'verdict.await', hook, extension, plugin, verdict, timeoutMs };
  const rule: HookRule = hookRules[hook];
  return (function* (): Task<R> {
    const reply = (yield request as unknown as StoreRequest) as unknown as VerdictReply;
    return (reply === null ? rule.refuse?.() : reply.verdict) as R;
  })();
}

/** Asks a filter, and turns its promise into a task. */
export function verdictOf(
  host: Host,
  feature: AsyncExtension,
  entering: EnteringStanza,
): StanzaVerdict | Task<StanzaVerdict> {
  const verdict = feature.stanza?.(host, entering);
  if (!isPromise(verdict)) return verdict;
  const { name: extension, stanzaTimeoutMs: timeoutMs } = feature;
  return awaiting({ hook: 'stanza', args: [host, entering], extension, timeoutMs }, verdict);
}

/** Asks a handler, and turns its promise into a task. */
export function answerOf(host: Host, handler: AsyncIqHandler, request: IqRequest): IqAnswer | Task<IqAnswer> {
  const answer = handler.answer(host, request);
  if (!isPromise(answer)) return answer;
  const features: readonly AsyncExtension[] = host.features;
  const extension = features.find(({ iq }) => iq?.includes(handler))?.name ?? handler.name;
  return awaiting({ hook: 'answer', args: [], extension, timeoutMs: handler.timeoutMs }, answer);
}
