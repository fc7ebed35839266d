/** `waystate guarantees`: checks the two guarantees on simulated servers that have the operator's configuration and
 *  plugins. Not here: the check (properties/guarantees/command.ts). @module */
import { randomInt } from 'node:crypto';
import { checkConfigured } from '../../../properties/guarantees/command.ts';
import { pathFault } from '../../../properties/guarantees/path.ts';
import type { ConfigArguments } from '../../config/config.ts';
import { createLog } from '../../server/logging/log.ts';
import { loadPlugins } from '../../server/plugins/load.ts';
import { chosenOrFirst, loadDomains } from '../domains.ts';
import { done, failed, misused, type Outcome } from '../terminal/outcome.ts';
import { warn } from '../terminal/output.ts';

export interface GuaranteesOptions {
  readonly runs: number;
  readonly seed?: number;
  readonly path?: string;
}

/** @returns 1 if a guarantee fails, or a plugin can't be loaded
 *  @throws (rejects) ConfigError, as `serve` would */
export async function checkGuarantees(args: ConfigArguments, options: GuaranteesOptions): Promise<Outcome> {
  const { runs, seed = randomInt(1, 1e9), path } = options;
  const fault = pathFault(path, options.seed);
  if (fault !== undefined) return misused(`--${fault}.`);
  const domains = loadDomains(args, warn);
  const config = chosenOrFirst(domains);
  const domain = domains.chosen?.domain;
  if (domain === undefined && domains.all.length > 1)
    warn(`only ${config.domain} is checked; name another domain with --domain.`);
  const log = createLog({ level: 'error', plain: true });
  const plugins = await loadPlugins(config.plugins ?? [], log).catch((error: unknown) => error as Error);
  const write = (text: string): void => void process.stdout.write(text);
  const run = { config, file: args.file, domain, seed, runs, path, write };
  const failures = plugins instanceof Error ? 0 : await checkConfigured({ ...run, plugins });
  // A plugin's timers and connections would keep the process alive. The delay lets the last output leave.
  setTimeout(() => process.exit(), 500).unref();
  if (plugins instanceof Error) return failed(plugins.message);
  if (failures === 0) return done('Both guarantees hold.');
  return failed(failures === 1 ? 'one guarantee fails.' : 'both guarantees fail.');
}
