/** `waystate guarantees`: checks the two guarantees on simulated servers that have the operator's configuration and
 *  plugins. Not here: the check (properties/guarantees/command.ts). @module */
import { randomInt } from 'node:crypto';
import { basename } from 'node:path';
import { inspect } from 'node:util';
import { checkBoth } from '../../../properties/guarantees/command.ts';
import { configuredBy } from '../../../properties/guarantees/deployments/configured.ts';
import { pathFault, splitPath } from '../../../properties/guarantees/path.ts';
import { uncheckedIn } from '../../../properties/guarantees/plugins/fresh.ts';
import { quoted } from '../../../properties/random/story/text.ts';
import type { Config, ConfigArguments } from '../../config/config.ts';
import { chosenOrFirst, loadDomains, type Domains } from '../domains.ts';
import { done, failed, misused, notChecked, type Outcome } from '../terminal/outcome.ts';
import { warn } from '../terminal/output.ts';

export interface GuaranteesOptions {
  readonly runs: number;
  readonly seed?: number;
  readonly path?: string;
  readonly details?: boolean;
}

/** The command that has these arguments, with the domain that `--domain` has chosen. */
function commandOf({ file }: ConfigArguments, domain: string | undefined): string {
  const program = import.meta.url.endsWith('.ts') ? 'npm run waystate --' : 'npx waystate';
  const config = file === undefined ? '' : ` --config ${quoted(file)}`;
  return `${program} guarantees${config}${domain ? ` --domain ${domain}` : ''}`;
}

/** The further domains that would be simulated in another way than the first. */
function uncheckedDomains({ all: [first, ...further], chosen }: Domains): string[] {
  const setupOf = (each: Config): string => {
    const { config, unchecked } = configuredBy(each, true);
    return JSON.stringify([config, unchecked, each.plugins ?? []]);
  };
  return (chosen === undefined ? further : [])
    .filter((each) => setupOf(each) !== setupOf(first))
    .map(({ domain }) => `${domain} has other plugins or keys than ${first.domain}; check each with --domain.`);
}

/** @returns 1 if a guarantee fails; otherwise 3 if something could not be run
 *  @throws (rejects) ConfigError, as `serve` would */
export async function checkGuarantees(args: ConfigArguments, options: GuaranteesOptions): Promise<Outcome> {
  const { runs, seed = randomInt(1, 1e9), path, details = false } = options;
  const fault = pathFault(splitPath(path).path, options.seed);
  if (fault !== undefined) return misused(`--${fault}.`);
  const domains = loadDomains(args, warn);
  const config = chosenOrFirst(domains);
  const { plugins = [] } = config;
  // After an uncaught error the histories go on until the exit.
  let isOver = false;
  const write = (text: string): void => void (isOver || process.stdout.write(text));
  const check = async (): Promise<Outcome> => {
    const ofPlugins = await uncheckedIn(plugins).catch((error: unknown) => error as Error);
    if (ofPlugins instanceof Error) return notChecked(ofPlugins.message);
    const { notes, unchecked: ofKeys, ...configured } = configuredBy(config, args.file !== undefined);
    const running = plugins.map((file) => `The plugin ${basename(file)} runs in each process of both servers.`);
    if (running.length > 0) running.push("A plugin's own timers run in real time, so a long one never fires.");
    const unchecked = [...ofPlugins, ...ofKeys, ...uncheckedDomains(domains)];
    write(`${[...notes, ...running, ...unchecked].join('\n')}\n\n`);
    const run = { command: commandOf(args, domains.chosen?.domain), seed, runs, path, details, write };
    const { outcome, sentence } = await checkBoth(configured, { ...run, plugins, unchecked });
    return { holds: done, fails: failed, 'not checked': notChecked }[outcome](sentence);
  };
  const crash = Promise.withResolvers<Outcome>();
  // Node would exit with 1, which says that a guarantee fails.
  if (plugins.length > 0)
    process.on('uncaughtException', (error) => crash.resolve(notChecked(`Nothing has caught this: ${inspect(error)}`)));
  try {
    return await Promise.race([check(), crash.promise]);
  } finally {
    isOver = true;
    // A plugin's timers and connections would keep the process alive. The delay lets the last output leave.
    setTimeout(() => process.exit(), 500).unref();
  }
}
