/** `waystate guarantees`: checks the two guarantees on simulated servers that have the operator's configuration and
 *  plugins. Not here: the check (properties/guarantees/command.ts). @module */
import { randomInt } from 'node:crypto';
import { checkBoth } from '../../../properties/guarantees/command.ts';
import { configuredBy } from '../../../properties/guarantees/deployments/configured.ts';
import { loadFreshPlugins } from '../../../properties/guarantees/fresh-plugins.ts';
import { pathFault, splitPath } from '../../../properties/guarantees/path.ts';
import { quoted } from '../../../properties/random/story/text.ts';
import type { ConfigArguments } from '../../config/config.ts';
import { createLog } from '../../server/logging/log.ts';
import type { Plugin } from '../../server/plugins/load.ts';
import { chosenOrFirst, loadDomains } from '../domains.ts';
import { done, failed, misused, type Outcome } from '../terminal/outcome.ts';
import { warn } from '../terminal/output.ts';

export interface GuaranteesOptions {
  readonly runs: number;
  readonly seed?: number;
  readonly path?: string;
  readonly details?: boolean;
}

function noteOn({ name, exports }: Plugin): string {
  const unused = (['start', 'authenticator'] as const).filter((each) => exports[each] !== undefined);
  const but = unused.length === 0 ? '' : `, without its ${unused.map((each) => `"${each}"`).join(' and ')}`;
  return `The plugin ${name} runs on both servers${but}.`;
}

/** The command that has these arguments, with the domain that `--domain` has chosen. */
function commandOf({ file }: ConfigArguments, domain: string | undefined): string {
  const program = import.meta.url.endsWith('.ts') ? 'npm run waystate --' : 'npx waystate';
  const config = file === undefined ? '' : ` --config ${quoted(file)}`;
  return `${program} guarantees${config}${domain ? ` --domain ${domain}` : ''}`;
}

/** @returns 1 if a guarantee fails, or a plugin can't be loaded
 *  @throws (rejects) ConfigError, as `serve` would */
export async function checkGuarantees(args: ConfigArguments, options: GuaranteesOptions): Promise<Outcome> {
  const { runs, seed = randomInt(1, 1e9), path, details = false } = options;
  const fault = pathFault(splitPath(path).path, options.seed);
  if (fault !== undefined) return misused(`--${fault}.`);
  const domains = loadDomains(args, warn);
  const config = chosenOrFirst(domains);
  const domain = domains.chosen?.domain;
  if (domain === undefined && domains.all.length > 1)
    warn(`only ${config.domain} is checked; name another domain with --domain.`);
  const log = createLog({ level: 'error', plain: true });
  const { plugins: files = [] } = config;
  const plugins = (): Promise<readonly Plugin[]> => loadFreshPlugins(files, log);
  const write = (text: string): void => void process.stdout.write(text);
  try {
    const loaded = await plugins().catch((error: unknown) => error as Error);
    if (loaded instanceof Error) return failed(loaded.message);
    const { notes, ...configured } = configuredBy(config, args.file !== undefined);
    write(`${[...notes, ...loaded.map(noteOn)].join('\n')}\n\n`);
    const run = { command: commandOf(args, domain), seed, runs, path, details, write };
    const { isHolding, sentence } = await checkBoth({ ...configured, ...(files.length > 0 && { plugins }) }, run);
    return isHolding ? done(sentence) : failed(sentence);
  } finally {
    // A plugin's timers and connections would keep the process alive. The delay lets the last output leave.
    setTimeout(() => process.exit(), 500).unref();
  }
}
