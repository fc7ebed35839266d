/** What is wrong with the store of a configuration. It takes no lock and changes nothing, so a server may be running.
 *  @module */
import { readOnlyFileIn } from '../../stores/sqlite/write-watch.ts';
import type { Config } from '../config/config.ts';
import { explainError } from './server-error.ts';

/** Sentences for the operator. */
export interface StoreDiagnosis {
  /** Why a server would not start. */
  readonly problems: readonly string[];
  /** Risks of a setup that works. */
  readonly warnings: readonly string[];
}

/** Checks that the files of SQLite can be written, or connects to PostgreSQL once. It never rejects. */
export async function diagnoseStore(config: Config): Promise<StoreDiagnosis> {
  const { memory, data, store } = config;
  if (store.url === undefined) {
    const problem = memory ? undefined : readOnlyFileIn(data);
    return { problems: problem === undefined ? [] : [problem], warnings: [] };
  }
  // Loaded only here: these modules bring the PostgreSQL driver with them.
  const [{ databaseOptions }, { risksOf }] = await Promise.all([
    import('./postgres.ts'),
    import('../../stores/postgres/diagnostics.ts'),
  ]);
  try {
    return { problems: [], warnings: await risksOf(await databaseOptions(store.url, store)) };
  } catch (error) {
    return { problems: [explainError(error, config)], warnings: [] };
  }
}
