/** Commands in the pages, and what is wrong with one: each names a script, a subcommand, an option or a file that there is, or
 *  a program of somebody else's that is known here. @module */
import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { Command } from 'commander';
import packageFile from '../../../package.json' with { type: 'json' };
import { addOperations } from '../../../src/cli/syntax/admin.ts';
import { soloRunOf } from '../../bench/solo.ts';
import { pages, root } from './pages.ts';

/** Programs of others, and what the pages want of them. */
const others: Readonly<Record<string, string>> = {
  docker: 'not run; test/system/docs/dockerfile.long.test.ts carries out what the Dockerfile says of a running container',
  jq: 'reads what a command has printed with --json',
  xargs: 'runs a command for each line of a file',
  cat: 'writes a file from the lines below it',
  dot: 'draws what `waystate export --format dot` wrote',
  export: 'sets a variable of the shell',
  cd: 'goes into the checkout',
  git: 'fetches the checkout',
  certbot: 'gets a certificate',
  systemctl: 'reloads the server after a renewal',
  install: 'makes a folder that belongs to the server',
  useradd: 'makes the user of the server',
  mkdir: 'makes a folder',
  sqlite3: 'copies a database that is in use',
  sudo: 'installs packages, and runs the programs of PostgreSQL as its administrator',
  alias: 'names the command of a checkout',
  openssl: 'makes a secret',
  kill: 'ends a server of a trial',
  rm: 'removes the folder of a trial',
  set: 'stops a script at its first error',
  umask: 'keeps a backup private',
  cp: 'copies files to and from a backup',
  mv: 'moves old data aside',
  mktemp: 'makes a folder for old data',
  curl: 'calls the HTTP API',
  mvn: 'fetches Smack for the table of libraries, and runs the example for the JVM',
  'venv/bin/pip': 'installs the packages of the Python example',
  'venv/bin/python': 'runs a copy of that example',
  echo: 'writes a secret into a file',
  grep: 'checks the output of a command',
  '[': 'tests whether a file exists',
};

const scripts: Readonly<Record<string, string>> = packageFile.scripts;
/** What npm does without a script. */
const ofNpm: ReadonlySet<string> = new Set(['ci', 'init', 'install', 'ls', 'pack', 'pkg', 'update']);

/** The usage and the options of each command, by its words: the page is the help of them all (test/src/cli/help.long.test.ts). */
const helps = new Map([...(pages.find(({ path }) => path === 'docs/reference/cli.md')?.text ?? '').matchAll(/^```text\nUsage: waystate((?: [a-z]+)*)(.*?)^```/gms)]
  .map(([, words = '', text = '']) => [words.trim(), text] as const));

// The page leaves out the help of each operation, so that comes from the commands themselves.
const admin = new Command('admin');
addOperations(admin);
for (const subject of admin.commands) {
  helps.set(`admin ${subject.name()}`, ` ${subject.usage()}`);
  for (const verb of subject.commands) helps.set(`admin ${subject.name()} ${verb.name()}`, verb.helpInformation());
}

/** What is no command: subshell brackets, the keywords of loops and conditions, and assignments. */
const shellSyntax = /^(?:[()]|for \w+ in .*|do|done|fi|(?:\w+=[\w/-]+ ?)+)$|^(?:if |then |\w+=\$\()/;

/** The commands of a block, each as its words; what a file is written from is none. */
export function commandsIn(code: string): readonly (readonly string[])[] {
  const withoutDocuments = code.replace(/<<'(\w+)'\n[\s\S]*?\n\1\n/g, '\n').replaceAll('\\\n', ' ');
  return withoutDocuments.split('\n').flatMap((line) => line.replace(/^\$ /, '').replace(/(^|\s)#.*$/, '').split(/ (?:&&|\|) |; (?=then |do$|fi$)/))
    .map((command) => command.trim().replace(shellSyntax, ''))
    .map((command) => (command.match(/'[^']*'|"[^"]*"|[^\s'"]+(?:'[^']*')?/g) ?? []).map((word) => word.replace(/^(['"])(.*)\1$/, '$2')))
    .filter((words) => words.length > 0);
}

/** The options that are Node's, and not those of the file that it runs. */
const nodeFlags = ['--test', '--conditions=waystate-source'];

/** The file that the first pages tell their reader to save. */
const savedFile = 'try.mjs';

/** What is wrong with a command, if anything is. */
export function faultOf([program = '', ...words]: readonly string[]): string | undefined {
  switch (program) {
    case 'npm': return faultOfNpm(words);
    case 'npx':
      if (words[0] === 'tsc') return faultOfFile(words.at(-1));
      if (['vitest', 'waystate'].includes(words[0] ?? '')) return faultOf(words);
      return `npx ${words[0] ?? ''} is not known here`;
    case 'vitest':
      if (words[0] !== 'run') return `vitest ${words[0] ?? ''} is not known here`;
      return faultOfFile(words[words[1] === '--mode' ? 3 : 1]);
    case 'python3': return /^-m (venv venv$|pip install )/.test(words.join(' ')) ? undefined : faultOfFile(words[0]);
    case 'java': return faultOfFile(words[0]);
    case 'runuser': return faultOf(words.slice(words.indexOf('--') + 1));
    case 'node': return faultOfNode(words.filter((word) => !nodeFlags.includes(word)));
    case 'waystate': return faultOfWaystate(words);
    default: return program in others ? undefined : `${program} is not known here`;
  }
}

function faultOfNpm([first = '', ...words]: readonly string[]): string | undefined {
  if (ofNpm.has(first)) return undefined;
  const [name, rest] = first === 'run' ? [words[0] ?? '', words.slice(1)] : [first, words];
  // The flags of Node itself are not the script's.
  const script = scripts[name]?.replace(/^node( --\S+)+/, 'node');
  if (script === undefined) return `there is no script ${name}`;
  if (rest.length > 0 && rest[0] !== '--') return `npm keeps ${rest[0] ?? ''} for itself; -- belongs before it`;
  return rest.length < 2 ? undefined : faultOf([...(script.split(' && ').at(-1) ?? '').split(' '), ...rest.slice(1)]);
}

function faultOfNode([file, ...words]: readonly string[]): string | undefined {
  if (file === 'src/cli/main.ts' || file === 'src/build/start.js') return words.length === 0 ? undefined : faultOfWaystate(words);
  if (file === 'properties/commands/prove.ts') return faultOfNode(['properties/prove/command.ts', ...words]);
  if (file === savedFile && words.length === 0) return undefined;
  const solo = file === 'test/bench/run.ts' ? soloRunOf(words) : undefined;
  if (solo !== undefined) return faultOfNode([`test/bench/${solo.names[0]}.ts`, ...solo.rest]);
  const fault = faultOfFile(file);
  if (fault !== undefined || file === undefined) return fault;
  const text = readFileSync(pathOf(file) ?? file, 'utf8');
  const isKnown = (word: string): boolean => new RegExp(`['\\s{]${word.slice(2)}'?: |'${word}( <|')`).test(text);
  const isHelp = (word: string): boolean => word === '--help' && text.includes('readCommandLine(');
  const strange = words.find((word) => word.startsWith('--') && !isKnown(word) && !isHelp(word));
  return strange === undefined ? undefined : `${file} has no option ${strange}`;
}

/** A file of the checkout, or an example that somebody has copied. */
const pathOf = (file: string): string | undefined =>
  ['', 'docs/examples', 'docs/guides'].map((folder) => join(root, folder, file)).find((path) => existsSync(path));

/** Capitals and brackets stand for a name of the reader's. */
function faultOfFile(file = ''): string | undefined {
  if (/[A-Z<[]/.test(basename(file)) || pathOf(file) !== undefined) return undefined;
  return `there is no file ${file}`;
}

function faultOfWaystate(words: readonly string[]): string | undefined {
  let command = '';
  for (const word of words) {
    if (word.startsWith('-') || !/^ \[options\] \[command\]/.test(helps.get(command) ?? '')) break;
    const next = `${command} ${word}`.trim();
    if (!helps.has(next)) return `waystate ${command} has no command ${word}`.replace('  ', ' ');
    command = next;
  }
  const strange = words.find((word) => word.startsWith('--') && !new RegExp(`\\s${word.split('=')[0]}[\\s,]`).test(helps.get(command) ?? ''));
  return strange === undefined ? undefined : `waystate ${command} has no option ${strange}`;
}
