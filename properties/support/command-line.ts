/** Gives the commands in package.json their arguments with types. Commander reads them, and writes `--help`. @module */
import * as commander from 'commander';

interface Described {
  /** What the option does, for `--help`. The default and the choices are added to it. */
  readonly about: string;
  /** The name of its value in `--help`, such as FILE. */
  readonly value?: string;
  /** Leaves it out of `--help`: for options that a command passes to itself. */
  readonly hidden?: boolean;
}

/** One option. A `boolean` is false unless it is given; if its default is true, `--no-NAME` turns it off. A `list`
 *  takes the words up to the next option. `min` is inclusive. */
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

/** Reads a command's arguments. For `--help` or `-h` it prints the usage and ends the process with exit code 0. An
 *  unknown option, or a value that is missing or not of the option's type, ends it with one line and exit code 2.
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
  const { name, about, positionals, footer } = command;
  const program = new commander.Command(`npm run ${name} --`)
    .description(about)
    .helpOption('-h, --help', 'show this text')
    .showSuggestionAfterError(false)
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2));
  if (footer !== undefined) program.addHelpText('after', `\n${footer}`);
  if (positionals !== undefined) {
    const words = new commander.Argument(`[${positionals.value}...]`);
    program.addArgument(positionals.choices === undefined ? words : words.choices(positionals.choices));
  }
  const options = Object.entries(command.options).map(([key, option]) => {
    const made = optionOf(key, option);
    program.addOption(made);
    if (made.negate) program.addOption(new commander.Option(`--${key}`).hideHelp());
    return { key, attribute: made.attributeName(), usual: option.type === 'boolean' ? made.negate : undefined };
  });
  const given = program.parse(args, { from: 'user' }).opts<Record<string, unknown>>();
  const values = options.map(({ key, attribute, usual }) => [key, given[attribute] ?? usual]);
  return { values: Object.fromEntries(values) as CommandLine<O>['values'], positionals: program.args };
}

function optionOf(name: string, option: Option): commander.Option {
  const made = new commander.Option(flagsOf(name, option), option.about).hideHelp(option.hidden === true);
  if (option.type === 'boolean') return made;
  made.default(option.default);
  if ('choices' in option) return made.choices(option.choices);
  if (option.type === 'integer' || option.type === 'number')
    return made.argParser((text) => numberOf(text, option.type, option.min));
  return option.type === 'string' ? made.argParser(textOf) : made;
}

function flagsOf(name: string, option: Option): string {
  if (option.type === 'boolean') return `--${option.default === true ? 'no-' : ''}${name}`;
  const value = option.value ?? (option.type === 'integer' || option.type === 'number' ? 'N' : 'TEXT');
  return `--${name} <${value}${option.type === 'list' ? '...' : ''}>`;
}

/** Commander would take the next option for a value that was forgotten. */
function textOf(text: string): string {
  if (text.startsWith('--')) throw new commander.InvalidArgumentError('It must be a value, and not an option.');
  return text;
}

function numberOf(text: string, type: 'integer' | 'number', min: number | undefined): number {
  const number = text.trim() === '' ? NaN : Number(text);
  const isOfType = type === 'integer' ? Number.isSafeInteger(number) : !Number.isNaN(number);
  if (isOfType && number >= (min ?? -Infinity)) return number;
  const wanted = type === 'integer' ? 'a whole number' : 'a number';
  throw new commander.InvalidArgumentError(`It must be ${wanted}${min === undefined ? '' : ` of at least ${min}`}.`);
}
