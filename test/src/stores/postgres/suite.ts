/** Tests that need PostgreSQL. They run where it is installed; with WAYSTATE_REQUIRE_ALL it has to be. @module */
import { afterAll, beforeAll, beforeEach, describe } from 'vitest';
import { postgresStore } from '../../../../src/stores/postgres.ts';
import type { PostgresStore } from '../../../../src/stores/postgres.ts';
import type { PostgresStoreOptions } from '../../../../src/stores/postgres/options.ts';
import { Cluster, isInstalled } from './cluster.ts';

/** Opens a store that waits as long as a loaded machine needs. */
export type Open = (options?: Partial<PostgresStoreOptions>) => Promise<PostgresStore>;

/** Each of the tests begins with an empty store. */
export function withPostgres(title: string, tests: (cluster: Cluster, open: Open) => void): void {
  if (!isInstalled) console.warn('Not tested, because it is not installed: postgresql (apt-get install)');
  describe.runIf(isInstalled || process.env['WAYSTATE_REQUIRE_ALL'])(
    `${title}${isInstalled ? '' : ' (not tested, for want of postgresql)'}`,
    () => {
      const cluster = new Cluster();
      const stores: PostgresStore[] = [];
      const open: Open = async (options) => {
        const store = await postgresStore({
          url: cluster.url(),
          busyTimeoutMs: 50_000,
          patienceMs: 50_000,
          ...options,
        });
        stores.push(store);
        return store;
      };
      const closeAll = (): Promise<unknown> => Promise.all(stores.splice(0).map((store) => store.close()));
      beforeAll(() =>
        cluster
          .create()
          .then(() => open())
          .then(closeAll),
      );
      beforeEach(() => cluster.empty().then(() => closeAll));
      afterAll(() => cluster.dispose());
      tests(cluster, open);
    },
  );
}
