import { postgresStore } from 'waystate';
import type { PostgresStore } from 'waystate';

/** Opens the store for `startServer`. */
export async function openStore(url: string, stopServer: (reason: Error) => void): Promise<PostgresStore> {
  const store = await postgresStore({ url });
  void store.failure.then(stopServer);
  return store;
}
