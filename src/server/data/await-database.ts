/** Lets a server wait for a database that is not up yet, as after a boot of both. @module */
import { setTimeout as sleep } from 'node:timers/promises';
import { DatabaseFailure } from '../../stores/postgres/failure.ts';
import { defaultPatienceMs, type DatabaseOptions } from '../../stores/postgres/options.ts';

const pauseMs = 500;

/** Opens something in a database, and tries again for `patienceMs` while the failure is transient. Each new reason is
 *  logged.
 *  @param stop gives up at once; it has no effect after the opening has succeeded
 *  @throws (rejects) the last failure, or the reason of `stop` */
export async function awaitDatabase<T>(
  options: DatabaseOptions,
  stop: AbortSignal | undefined,
  open: (options: DatabaseOptions) => Promise<T>,
): Promise<T> {
  const { log, patienceMs = defaultPatienceMs } = options;
  const deadline = performance.now() + patienceMs;
  // The connection outlives this function, and a stopping server still needs it.
  const opening = new AbortController();
  const giveUp = (): void => opening.abort();
  stop?.addEventListener('abort', giveUp);
  try {
    for (let told: string | undefined; ; await sleep(pauseMs)) {
      stop?.throwIfAborted();
      try {
        return await open({ ...options, signal: opening.signal });
      } catch (error) {
        stop?.throwIfAborted();
        if (!(error instanceof DatabaseFailure && error.isTransient) || performance.now() >= deadline) throw error;
        if (error.message !== told) log?.warn({ reason: error.message, patienceMs }, 'waiting for the database');
        told = error.message;
      }
    }
  } finally {
    stop?.removeEventListener('abort', giveUp);
  }
}
