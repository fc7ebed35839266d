/** The command line of the commands in package.json: `--help`, and one sentence for wrong arguments. @module */
import { parseArgs } from 'node:util';

interface Described {
  /** What the option does, for `--help`. The default and the choices are added to it. */
  readonly about: string;
  /** The name of its value in `--help`, such as FILE. */
  readonly value?: string;
  /** Leaves it out of `--help`: for options that a command passes to itself. */
  readonly hidden?: boolean;
}

/** One option. A `boolean` is false unless it is given, and `--no-NAME` turns it off. A `list` takes the words up to
 *  the next option. `min` is inclusive. */
export type Option = Described
  & (
    | { readonly type: 'boolean'; readonly default?: boolean }
    | { readonly type: 'string'; readonly default?: string; readonly choices?: readonly string[] }
    | { readonly type: 'list'; readonly default?: readonly string[]; readonly choices?: readonly string[] }
    | { readonly type: 'integer' | 'number'; readonly default?: number; readonly min?: number }
  );

type Options = Readonly<Record<string, Option>>;
type Word<O> = O extends { choices: readonly (infer Choice)[] } ? Choice : string;
type Given<O> = O extends { type: 'string' } ? Word<O> : O extends { type: 'list' } ? readonly Word<O>[] : number;
type Value<O> = O extends { type: 'boolean' }
  ? boolean
  : Given<O> | (O extends { default: unknown } ? never : undefined);

export interface Command<O extends Options = Options> {
  /** The script's name in package.json. */
  readonly name: string;
  /** What the command does, for `--help`. */
  readonly about: string;
  readonly options: O;
  /** The words that it takes besides options. Without this it takes none. */
  readonly positionals?: { readonly value: string; readonly choices?: readonly string[] };
  /** The end of `--help`. */
  readonly footer?: string;
}

export interface CommandLine<O extends Options> {
  readonly values: { readonly [Name in keyof O]: Value<O[Name]> };
  readonly positionals: readonly string[];
}

/** Ends the process with exit code 2, after one sentence that says what is wrong with the arguments. */
export function refuse(sentence: string): never {
  console.error(sentence);
  return process.exit(2);
}

/** Reads a command's arguments. For `--help` or `-h` it prints the usage and ends the process with exit code 0. It
 *  {@link refuse}s an unknown option, and a value that is missing or not of the option's type.
 *  @example
 *  const { values } = readCommandLine({
 *    name: 'simulate',
 *    about: 'Runs random histories.',
 *    options: { runs: { type: 'integer', min: 1, default: 10, about: 'how many histories' } },
 *  });
 *  console.log(values.runs + 1); */
export function readCommandLine<const O extends Options>(
  command: Command<O>,
  args: readonly string[] = process.argv.slice(2),
): CommandLine<O> {
  if (args.includes('--help') || args.includes('-h')) {
    console.log(usageOf(command));
    process.exit(0);
  }
  const options = new Map<string, Option>(Object.entries(command.options));
  const values: Record<string, unknown> = {};
  const types: Record<string, { type: 'boolean' | 'string' }> = {};
  for (const [name, { type, default: usual }] of options) {
    values[name] = usual ?? (type === 'boolean' ? false : undefined);
    types[name] = { type: type === 'boolean' ? type : 'string' };
  }
  const unknown = (what: string): never => refuse(`${what}; see "npm run ${command.name} -- --help".`);
  const positionals: string[] = [];
  const addPositional = (word: string): void => {
    if (command.positionals === undefined) return unknown(`The argument "${word}" is not expected`);
    positionals.push(wordOf(command.positionals.value, command.positionals.choices, word));
  };
  const lists: Record<string, string[]> = {};
  let addWord = addPositional;
  // Strict parsing throws errors of several sentences, and takes a negative number for an option.
  const { tokens } = parseArgs({ args: [...args], options: types, strict: false, allowNegative: true, tokens: true });
  for (const token of tokens) {
    if (token.kind === 'positional') addWord(token.value);
    else addWord = addPositional;
    if (token.kind !== 'option') continue;
    const { name, rawName, value, inlineValue } = token;
    const option = options.get(name);
    const isNegated = rawName === `--no-${name}`;
    if (option === undefined || (isNegated && option.type !== 'boolean')) unknown(`There is no option ${rawName}`);
    else if (option.type === 'boolean')
      values[name] = value === undefined ? !isNegated : refuse(`${rawName} takes no value.`);
    else if (value === undefined || (!inlineValue && /^-\D/.test(value))) refuse(`${rawName} needs a value.`);
    else if (option.type === 'string') values[name] = wordOf(rawName, option.choices, value);
    else if (option.type === 'list') {
      const list = (values[name] = lists[name] ??= []);
      addWord = (word) => void list.push(wordOf(rawName, option.choices, word));
      addWord(value);
    } else values[name] = numberOf(rawName, option.type, option.min, value);
  }
  return { values: values as CommandLine<O>['values'], positionals };
}

function wordOf(name: string, choices: readonly string[] | undefined, text: string): string {
  if (choices === undefined || choices.includes(text)) return text;
  return refuse(`${name} must be one of ${choices.join(', ')}, not "${text}".`);
}

function numberOf(name: string, type: 'integer' | 'number', min: number | undefined, text: string): number {
  const number = text.trim() === '' ? NaN : Number(text);
  const isOfType = type === 'integer' ? Number.isSafeInteger(number) : !Number.isNaN(number);
  if (isOfType && number >= (min ?? -Infinity)) return number;
  const wanted = type === 'integer' ? 'a whole number' : 'a number';
  return refuse(`${name} must be ${wanted}${min === undefined ? '' : ` of at least ${min}`}, not "${text}".`);
}

function usageOf({ name, about, options, positionals, footer }: Command): string {
  const shown = Object.entries(options).filter(([, { hidden }]) => hidden !== true);
  const rows = [...shown.map(([key, option]) => rowOf(key, option)), ['--help', 'show this text'] as const];
  const indent = Math.max(...rows.map(([flag]) => flag.length)) + 4;
  return [
    `Usage: npm run ${name} -- [options]${positionals === undefined ? '' : ` [${positionals.value}...]`}`,
    wrap(about, 0),
    `Options:\n${rows.map(([flag, text]) => `  ${flag}`.padEnd(indent) + wrap(text, indent)).join('\n')}`,
    ...(footer === undefined ? [] : [footer]),
  ].join('\n\n');
}

function rowOf(name: string, option: Option): readonly [flag: string, text: string] {
  if (option.type === 'boolean') return [`--${option.default === true ? 'no-' : ''}${name}`, option.about];
  const value = option.value ?? (option.type === 'integer' || option.type === 'number' ? 'N' : 'TEXT');
  const notes = [
    ...('choices' in option ? [`of: ${option.choices.join(', ')}`] : []),
    ...(option.default === undefined ? [] : [`default: ${[option.default].flat().join(' ')}`]),
  ];
  const flag = `--${name} ${value}${option.type === 'list' ? '...' : ''}`;
  return [flag, notes.length === 0 ? option.about : `${option.about} (${notes.join('; ')})`];
}

/** Breaks a text that begins at a column into lines of at most 100 columns. */
function wrap(text: string, indent: number): string {
  return text.replaceAll(new RegExp(`(?=.{${101 - indent}})(.{1,${100 - indent}}) `, 'g'), `$1\n${' '.repeat(indent)}`);
}
