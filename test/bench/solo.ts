/** The benchmarks that measure Waystate alone, without another server to compare with. `npm run bench -- --only NAME`
 *  runs the file of that name in a process of its own, and hands it all other arguments. @module */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { readCommandLine } from '../../properties/support/command-line.ts';
import type { Command, Option } from '../../properties/support/command-line.ts';

/** The arguments of each, by its name. N and S are numbers. */
const solo: Readonly<Record<string, string>> = {
  absent: '[--members N] [--seconds S]',
  accounts: '[ACCOUNTS]',
  archive: '[--messages LIST] [--users N] [--turns N] [--writes N] [--directory DIR]',
  bot: '[--before DIR] [--kept N] [--logins N] [--databases LIST]',
  crowd: '[--members N] [--rounds N] [--previous]',
  domains: '[--before DIR] [--rounds N]',
  embedding: '[--before DIR] [--sizes LIST]',
  files: '',
  growth:
    '[--curves LIST] [--most SIZE] [--seconds S] [--profile] '
    + '[--databases LIST] [--rows PATTERN] [--rounds N] [--keep DIR]',
  hub: '[--cuts N] [--restarts N] [--messages N] [--rounds N]',
  import: '[--messages N] [--users N] [--formats LIST]',
  inspector: '[--rounds N] [--turns N] [--seconds S] [--profile DIR]',
  lifecycle: '[--turns N] [--clients N]',
  micro: '[WORD]',
  monitors: '',
  nodes: '',
  page: '[--seconds S]',
  save: '[--saves N]',
  soak: '[--minutes N] [--sessions N] [--rate N] [--seed N]',
  start: '[--before DIR] [--rounds N]',
  stores: '[MESSAGES]',
  team: '[--before DIR] [--members N] [--messages N] [--cases LIST]',
  unacknowledged: '[--before DIR] [--messages LIST] [--cases LIST] [--checkout DIR] [--resume] [--desktop]',
};

export const soloUsage = Object.entries(solo)
  .map(([name, rest]) => `  --only ${name} ${rest}`.trimEnd())
  .join('\n');

export interface SoloRun {
  readonly names: readonly string[];
  /** The arguments without `--only`. */
  readonly rest: readonly string[];
}

/** Which of them the arguments choose; undefined if they choose scenarios of the comparison.
 *  @throws Error if they choose both kinds */
export function soloRunOf(args: readonly string[]): SoloRun | undefined {
  const words = args.flatMap((word) => (word.startsWith('--only=') ? word.split('=', 2) : word));
  const at = words.indexOf('--only');
  const names = at < 0 ? [] : (words[at + 1] ?? '').split(',').map((name) => name.trim());
  const [own, other] = [true, false].map((isSolo) => names.find((name) => Object.hasOwn(solo, name) === isSolo));
  if (own === undefined) return undefined;
  if (other !== undefined) throw new Error(`${own} measures Waystate alone, and can't be combined with ${other}`);
  return { names, rest: words.toSpliced(at, 2) };
}

/** The command that a benchmark's line in the usage describes. */
function commandOf(name: string): Command {
  const usage = solo[name] ?? '';
  const options: Record<string, Option> = {};
  for (const [, option = '', value] of usage.matchAll(/\[--(\w+)(?: (\w+))?\]/g)) {
    const type = value === undefined ? 'boolean' : ['N', 'S'].includes(value) ? 'number' : 'string';
    options[option] = { type, about: `an argument of ${name}` };
  }
  const value = /\[([A-Z]+)\]/.exec(usage)?.[1];
  return { name: 'bench', about: `--only ${name} ${usage}`, options, ...(value && { positionals: { value } }) };
}

/** Checks the arguments, and runs them one after the other; one that fails sets the exit status. */
export function runSolo({ names, rest }: SoloRun): void {
  // Those without arguments ignore the arguments of the others.
  const readers = names.filter((name) => solo[name] !== '');
  for (const name of readers.length > 0 ? readers : names) readCommandLine(commandOf(name), rest);
  for (const name of names) {
    if (names.length > 1) process.stdout.write(`\n# ${name}\n\n`);
    const file = join(import.meta.dirname, `${name}.ts`);
    if (spawnSync(process.execPath, [file, ...rest], { stdio: 'inherit' }).status !== 0) process.exitCode = 1;
  }
}
