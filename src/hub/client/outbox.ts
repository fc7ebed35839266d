/** A client's unanswered requests, and their promises. Not here: when they are written (../client.ts). @module */
import type { HubClock } from '../platform.ts';
import type { HubClientError, HubSendOptions } from './api.ts';

/** A request without an answer. */
export interface Pending {
  readonly text: string;
  readonly client: string;
  /** The hub may have it. An earlier page is taken to have written its requests. */
  isWritten?: boolean;
  /** Settles its promise, if this page has made it. */
  readonly end?: (error: HubClientError['code'] | undefined, value: unknown, isUncertain: boolean) => void;
}

export const MAX_OUTBOX = 1_000;
/** The longest delay that the platform's timers take. */
export const MAX_DELAY_MS = 2 ** 31 - 1;

export const failure = (code: HubClientError['code'], more?: object): Error =>
  Object.assign(new Error(`The request failed: ${code}`), { code, uncertain: false }, more);

/** A replacer that throws for what JSON would turn into something else, such as an `ArrayBuffer`, a `Map` or `NaN`. */
function refuseLossy(_key: string, value: unknown): unknown {
  const kind = typeof value === 'object' && Object.prototype.toString.call(value).slice(8, -1);
  const isLossy = kind ? !/^(Object|Array|Null)$/.test(kind) : typeof value === 'number' && !Number.isFinite(value);
  if (isLossy) throw new TypeError(`JSON can't carry ${kind || String(value)}`);
  return value;
}

/** @throws Error with the code `invalid` */
export function textOf(frame: object): string {
  try {
    return JSON.stringify(frame, refuseLossy);
  } catch (cause) {
    throw failure('invalid', { cause });
  }
}

/** @param state has the number of the last request, and the id of the client that makes the next
 *  @param transmit is called when a request has come, or its sender has withdrawn it */
export function createOutbox(
  state: { seq: number; readonly client: string },
  clock: Omit<HubClock, 'now'>,
  transmit: () => void,
  onError: (error: unknown) => void,
) {
  const outbox = new Map<number, Pending>();

  /** Reports the failure of an earlier page's request, outside the present step. */
  const tellLater = (...given: Parameters<typeof failure>): void => queueMicrotask(() => onError(failure(...given)));

  function settle(seq: number, error?: HubClientError['code'], value?: unknown, isUncertain = false): void {
    const request = outbox.get(seq);
    outbox.delete(seq);
    if (request?.end) request.end(error, value, isUncertain);
    else if (request && error)
      tellLater(error, { uncertain: isUncertain, data: value, request: JSON.parse(request.text) as unknown });
  }

  /** Ends a request without the hub's answer. */
  const giveUp = (seq: number, error: HubClientError['code']): void =>
    settle(seq, error, undefined, outbox.get(seq)?.isWritten);

  const enqueue = (command: object, { timeout = Infinity, signal }: HubSendOptions): Promise<never> =>
    new Promise((resolve, reject) => {
      if (signal?.aborted) throw failure('aborted');
      if (outbox.size >= MAX_OUTBOX) throw failure('full');
      const seq = ++state.seq;
      const text = textOf({ ...command, seq });
      const cancel = (code: 'aborted' | 'timeout') => (): void => {
        giveUp(seq, code);
        transmit();
      };
      const abort = cancel('aborted');
      const deadline = timeout <= MAX_DELAY_MS ? clock.setTimeout(cancel('timeout'), timeout) : undefined;
      signal?.addEventListener('abort', abort);
      const end: Pending['end'] = (error, value, uncertain) => {
        if (deadline !== undefined) clock.clearTimeout(deadline);
        signal?.removeEventListener('abort', abort);
        if (error === undefined) resolve(value as never);
        else reject(failure(error, { uncertain, data: value }));
      };
      outbox.set(seq, { text, client: state.client, end });
      transmit();
    });

  return { outbox, enqueue, settle, giveUp, tellLater };
}
