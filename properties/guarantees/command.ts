/** Runs both guarantees with an operator's configuration and plugins, without a test runner. Not here: the command's
 *  syntax (src/cli/syntax/tools.ts), the same in a checkout (run.ts). @module */
import type { Config } from '../../src/config/config.ts';
import type { Plugin } from '../../src/server/plugins/load.ts';
import { guarantees } from '../guarantees.property.ts';
import { quoted } from '../random/story/text.ts';
import { configuredBy } from './deployments/configured.ts';

export interface Run {
  readonly config: Config;
  /** That of the configuration, as it was given. */
  readonly file: string | undefined;
  /** The domain that was chosen with `--domain`. */
  readonly domain?: string | undefined;
  readonly plugins: readonly Plugin[];
  readonly seed: number;
  readonly runs: number;
  readonly path: string | undefined;
  readonly write: (text: string) => void;
}

function notesOn({ name, exports }: Plugin): string {
  const unused = (['start', 'authenticator'] as const).filter((each) => exports[each] !== undefined);
  const but = unused.length === 0 ? '' : `, without its ${unused.map((each) => `"${each}"`).join(' and ')}`;
  return `The plugin ${name} runs on both servers${but}.`;
}

/** @returns how many of the guarantees fail */
export async function checkConfigured(run: Run): Promise<number> {
  const { config, file, domain, plugins, seed, runs, path, write } = run;
  const { notes, ...configured } = configuredBy(config, file !== undefined);
  const extent = path === undefined ? `${runs} histories` : 'the history at that path';
  write(`${[...notes, ...plugins.map(notesOn)].join('\n')}\n\n`);
  write(`seed ${seed}, ${extent} for each property; a dot is one history\n`);
  const command = import.meta.url.endsWith('.ts') ? 'npm run waystate --' : 'npx waystate';
  const own = (file === undefined ? '' : ` --config ${quoted(file)}`) + (domain ? ` --domain ${domain}` : '');
  const again = (_: number, at: string): string => `${command} guarantees${own} --seed ${seed} --path ${at}`;
  let failures = 0;
  for (const { statement, checkWith } of guarantees) {
    try {
      await checkWith({ ...configured, plugins, again, print: write }, { seed, runs, ...(path && { path }) });
    } catch (error) {
      failures += 1;
      write(`FAILED  ${statement}\n${(error as Error).message}\n\n`);
    }
  }
  return failures;
}
