/** Deadlines for calls, so that nobody waits for ever for a silent worker or node. @module */
import { BackendError } from './backend-error.ts';

/** A call waits for the home of its address however long that takes; an administrator gets an error instead.
 *  @throws (rejects) BackendError with `sentence` after `deadlineMs` */
export function within<T>(deadlineMs: number, call: Promise<T>, sentence: string): Promise<T> {
  return new Promise((resolve, reject) => {
    const deadline = setTimeout(() => reject(new BackendError('remote-server-timeout', sentence)), deadlineMs);
    void call.then(resolve, reject).finally(() => clearTimeout(deadline));
  });
}

/** The same with the deadline of a backend's requests. */
export const inTime = <T>(call: Promise<T>): Promise<T> =>
  within(20_000, call, 'The request has not finished in 20 seconds. It may still take effect.');
