/** Finds the removals that a former server has left in a program's store, by a look at each account. Only a server
 *  with `memory: true` needs this: any other recovers them from notes (src/core/homes/recovery.ts). @module */
import { setImmediate } from 'node:timers/promises';
import { readRemoval } from '../../core/accounts/stored-removal.ts';
import type { Log } from '../../runtime/log.ts';
import type { ChangedServer } from './change-host.ts';

/** Searches in the background, with one request at a time.
 *  @returns a function that ends the search */
export function resumeRemovals(server: ChangedServer, log: Log): () => void {
  const { store, feed } = server;
  let isStopped = false;
  async function search(): Promise<void> {
    for (const account of await store.perform({ op: 'account.list', domain: server.config().domain })) {
      // A store in memory would leave sockets no turn.
      await setImmediate();
      if (isStopped) return;
      if ((await store.perform(readRemoval(account))) !== null) feed?.({ type: 'account.removing', account });
    }
  }
  search().catch((error: unknown) => {
    if (!isStopped) log.warn({ err: error }, 'the search for unfinished removals of accounts has failed');
  });
  return () => void (isStopped = true);
}
