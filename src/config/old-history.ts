/** The default of `archive.days` in a store with imported history. @module */
import { defaults as usual } from './config-schema.ts';
import type { Config } from './config.ts';

/** Whether `archive.days` is only the default. A program may have changed it in a configuration that it has loaded. */
export const hasDefaultRetention = (config: Pick<Config, 'archive'>): boolean =>
  config.archive?.days === usual.archive.days && !('setsArchiveDays' in config);

/** Keeps all messages of a store with imported history, unless the operator has chosen a time. Uploads keep their own
 *  default. */
export function withOldHistory(config: Config): Config {
  const { archive, files } = config;
  if (archive === undefined || !hasDefaultRetention(config)) return config;
  const ofFiles = files && { files: { ...files, days: files.days ?? archive.days } };
  return { ...config, archive: { ...archive, days: false }, ...ofFiles };
}
