/** Deadlines for calls, so that nobody waits for ever for a silent worker or node. @module */
import { isDoneWithin } from '../../support/deadline.ts';
import { BackendError } from './backend-error.ts';

/** A call waits for the home of its address however long that takes; an administrator gets an error instead.
 *  @throws (rejects) BackendError with `sentence` after `deadlineMs` */
export async function within<T>(deadlineMs: number, call: Promise<T>, sentence: string): Promise<T> {
  if (await isDoneWithin(globalThis, deadlineMs, call)) return call;
  throw new BackendError('remote-server-timeout', sentence);
}

/** The same with the deadline of a backend's requests. */
export const inTime = <T>(call: Promise<T>): Promise<T> =>
  within(20_000, call, 'The request has not finished in 20 seconds. It may still take effect.');
