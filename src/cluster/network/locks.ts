/** Locks of accounts, for what any node reads and then writes: tokens, and the count of uploaded bytes. A lock is a row
 *  that is deleted with its incarnation, so it outlasts a lost connection but not a dead node. @module */
import { setTimeout as sleep } from 'node:timers/promises';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { IncarnationRequest } from '../../stores/postgres/cluster/functions.ts';

/** @param incarnation takes the lock; its requests reject once it has ended
 *  @internal */
export async function withLock<T>(
  incarnation: { requestWithRetry(request: IncarnationRequest): Promise<unknown> },
  account: BareJid,
  change: () => Promise<T>,
): Promise<T> {
  for (
    let pauseMs = 5;
    (await incarnation.requestWithRetry({ op: 'lock.take', account })) !== true;
    pauseMs = Math.min(2 * pauseMs, 200)
  )
    await sleep(pauseMs);
  try {
    return await change();
  } finally {
    incarnation.requestWithRetry({ op: 'lock.release', account }).catch(() => {});
  }
}
