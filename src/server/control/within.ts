/** A deadline for work that an operator waits for. @module */
import { BackendError } from '../operations/backend-error.ts';

/** The result of the work, which goes on beyond the deadline.
 *  @throws (rejects) BackendError with the sentence `otherwise` after `mostMs` milliseconds */
export function within<T>(mostMs: number, work: Promise<T>, otherwise: string): Promise<T> {
  return new Promise((resolve, reject) => {
    const deadline = setTimeout(() => reject(new BackendError('remote-server-timeout', otherwise)), mostMs).unref();
    void work.then(resolve, reject).finally(() => clearTimeout(deadline));
  });
}
