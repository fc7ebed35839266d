/** The command line. It puts the commands together, prints what they come to, and ends with their
 *  exit code; what a command does is in a file of its own. Not here: which Node that is (main.ts). @module */
import { Command, CommanderError, InvalidArgumentError, Option } from 'commander';
import {
  addAccount,
  changePassword,
  listAccounts,
  listLackingKeys,
  removeAccount,
  setDisabled,
  type AccountContext,
  type AccountOptions,
} from './commands/account.ts';
import { banner, invocationOf } from './serve/banner.ts';
import { commandFor } from './built.ts';
import { ConfigError } from './config/config-error.ts';
import { loadConfig, type ConfigArguments } from './config/config.ts';
import type { CopyOptions } from './commands/copy.ts';
import type { ExportOptions } from './commands/export.ts';
import {
  backupText,
  checkText,
  copyText,
  exitCodesText,
  exportText,
  importText,
  inspectText,
  inviteText,
  moveText,
  passwordText,
  programText,
  replayText,
  restoreText,
  serveText,
  statusText,
  storeExportText,
  verifyText,
} from './help.ts';
import type { InviteOptions } from './commands/invite.ts';
import { answerFrom } from './commands/keys.ts';
import type { moveAccounts } from './commands/move.ts';
import { secretFileWarning } from './data/secret.ts';
import { LogFile } from './serve/log-file.ts';
import { createLog } from './serve/log.ts';
import { addConfigOptions, configArguments } from './config/options.ts';
import { failed, misused, type Outcome } from './terminal/outcome.ts';
import { isWorker, startProcesses } from './serve/processes.ts';
import { serve, type Addresses } from './serve/serve.ts';
import { showStatus } from './commands/status.ts';
import type { VerifyOptions } from './commands/verify.ts';
import { version } from '../version.ts';

// Whoever reads the output may stop, as `head` does: what is left to say is said to nobody, and nothing else is wrong.
// A disk may be full: then a command has failed, and a server goes on.
process.stdout.on('error', ({ code }: NodeJS.ErrnoException) => {
  if (code !== 'EPIPE') void report(Promise.resolve(failed(`can't write the output (${code}).`)));
});
process.stderr.on('error', () => {});

const program = new Command('waystate')
  .description('Waystate, an XMPP server whose lifecycles are explicit state machines.')
  .version(version, '--version', 'Show the version.')
  .helpOption('-h, --help', 'Show this help.')
  .helpCommand(false)
  .exitOverride()
  .configureOutput({ outputError: (text, write) => write(`waystate: ${text.replace(/^error: /, '')}`) })
  .configureHelp({ helpWidth: 100 })
  .addHelpText('after', programText)
  .addHelpText('afterAll', exitCodesText);

addConfigOptions(
  program.command('serve').summary('run the server').description('Runs the server until a signal ends it.'),
)
  .addHelpText('after', serveText)
  .action((_options, command: Command) => report(runServer(configArguments(command))));

addConfigOptions(
  program
    .command('check')
    .summary('check the setup of a server')
    .description('Checks the configuration, certificate, DNS records, ports and store without starting a server.'),
)
  .option('--resolver <address>', "The name server to ask (default: the system's).")
  .addHelpText('after', checkText)
  .action(async ({ resolver }: { readonly resolver?: string }, command: Command) =>
    report((await import('./commands/check.ts')).check(configArguments(command), resolver)),
  );

addConfigOptions(
  program
    .command('status')
    .summary('show how the running server and its cluster stand')
    .description('Shows the nodes, shards and sessions of the running server, and what waits.'),
  ['data'],
)
  .option('--json', 'Print the status as JSON.')
  .addHelpText('after', statusText)
  .action(({ json = false }: { readonly json?: boolean }, command: Command) =>
    report(showStatus(loadConfig(configArguments(command), warn), json)),
  );

/** The keys that say which store a command is about. */
const storeKeys = ['data', 'store.url', 'store.passwordFile'];

const account = program
  .command('account')
  .summary('add, change, remove and list accounts')
  .description('Manages the accounts of a server, also while the server runs.')
  .helpCommand(false);

takesPassword(accountCommand('add', 'Create an account.', addAccount));
takesPassword(
  accountCommand('passwd', 'Change the password of an account.', changePassword)
    .addOption(
      new Option('--end-sessions', 'End the open sessions of the account (the default).').conflicts('keepSessions'),
    )
    .option('--keep-sessions', 'Keep the open sessions of the account.'),
);
accountCommand('disable', 'End the sessions of an account and refuse its logins. Its data stays.', (context, jid) =>
  setDisabled(context, jid, true),
);
accountCommand('enable', 'Let a disabled account log in again.', (context, jid) => setDisabled(context, jid, false));
accountCommand('remove', 'Remove an account and all its data.', removeAccount).option(
  '--yes',
  'Remove the account without asking for confirmation.',
);
addConfigOptions(
  account
    .command('move')
    .description('Move all accounts of one domain to another, with all their data.')
    .argument('<from>', 'the old domain')
    .argument('<to>', 'the new domain'),
  storeKeys,
)
  .option('--dry-run', 'Print what would be moved, and change nothing.')
  .addHelpText('after', moveText)
  .action((from: string, to: string, { dryRun = false }: { readonly dryRun?: boolean }, command: Command) =>
    report(moveDomain(loadConfig(configArguments(command), warn), [from, to], dryRun)),
  );
addConfigOptions(account.command('list').description('List the accounts of the domain, one per line.'), [
  'domain',
  ...storeKeys,
])
  .option('--disabled', 'List only the disabled accounts.')
  .addOption(
    new Option('--missing-keys', 'List only the accounts that lack SCRAM keys, with those that they have.').conflicts(
      'disabled',
    ),
  )
  .action(({ disabled = false, missingKeys = false }: Readonly<Record<string, boolean>>, command: Command) =>
    report(missingKeys ? listLackingKeys(contextOf(command)) : listAccounts(contextOf(command), disabled)),
  );

addConfigOptions(
  program
    .command('invite')
    .summary('make a link with which one person can create an account')
    .description('Prints a link and a QR code that work once, also while registration is closed.')
    .argument('[name]', 'the name of the new account; without it, the invitee chooses one'),
  ['domain', ...storeKeys],
)
  .option('--contact <name>', 'Make the invitee and this account contacts of each other.')
  .option('--days <number>', 'For how many days the link is valid (default: the key invitations.days).', daysOf)
  .option('--no-qr', 'Print no QR code.')
  .option('--revoke <link>', 'Revoke the invitation of this link instead.')
  .addHelpText('after', inviteText)
  .action((name: string | undefined, options: InviteOptions, command: Command) =>
    report(inviteSomebody(configArguments(command), name, options)),
  );

function daysOf(text: string): number {
  if (!/^\d{1,3}$/.test(text) || Number(text) < 1 || Number(text) > 365)
    throw new InvalidArgumentError('It must be a whole number from 1 to 365.');
  return Number(text);
}

const store = program
  .command('store')
  .summary('back up, restore, export and copy the stored data')
  .description('Manages the data that a server has stored.')
  .helpCommand(false);

addConfigOptions(
  store
    .command('backup')
    .description('Back up all stored data, and verify the backup.')
    .argument('<target>', 'a new or empty directory'),
  storeKeys,
)
  .option('--quiet', 'Show no progress.')
  .addHelpText('after', backupText)
  .action(async (target: string, { quiet }: { readonly quiet?: boolean }, command: Command) => {
    const { backUp } = await import('./commands/backup.ts');
    return report(backUp(loadConfig(configArguments(command), warn), target, quiet ? undefined : process.stderr));
  });
addConfigOptions(
  store
    .command('restore')
    .description('Replace all stored data with a backup.')
    .argument('<source>', 'the directory of the backup'),
  storeKeys,
)
  .option('--dry-run', 'Check the backup, and change nothing. The server may be running.')
  .option('--quiet', 'Show no progress.')
  .addHelpText('after', restoreText)
  .action(
    async (source: string, options: { readonly dryRun?: boolean; readonly quiet?: boolean }, command: Command) => {
      const { restore } = await import('./commands/restore.ts');
      const output = options.quiet ? undefined : process.stderr;
      return report(restore(loadConfig(configArguments(command), warn), source, options, output));
    },
  );

addConfigOptions(
  store
    .command('export')
    .description('Write accounts as XEP-0227, for another server.')
    .argument('<folder>', 'a new or empty directory'),
  storeKeys,
)
  .option('--account <jid>', 'Export only this account.')
  .addHelpText('after', storeExportText)
  .action(async (folder: string, { account: only }: { readonly account?: string }, command: Command) => {
    const { exportStore } = await import('./commands/store-export.ts');
    return report(exportStore(loadConfig(configArguments(command)), folder, only, process.stderr));
  });

store
  .command('copy')
  .description('Copy all stored data into an empty store.')
  .argument('<from>', 'a data directory, or a URL such as postgres://user@host/database')
  .argument('<to>', 'the same, for the new store')
  .option('--store-password-file <file>', 'The file with the password of the database.')
  .addHelpText('after', copyText)
  .action((from: string, to: string, options: CopyOptions) => report(copyStore(from, to, options)));

addConfigOptions(
  program
    .command('import')
    .summary('bring accounts from Openfire, Prosody or ejabberd')
    .description('Imports the accounts and rooms of another server, with their passwords, contacts and messages.')
    .argument('<path>', "the export: a file, a folder of XML files, or Prosody's data directory"),
  ['domain', 'rooms.domain', ...storeKeys],
)
  .option('--dry-run', 'Check the export, print the report, and change nothing.')
  .addHelpText('after', importText)
  .action(async (path: string, { dryRun = false }: { readonly dryRun?: boolean }, command: Command) => {
    const { runImport } = await import('./commands/import.ts');
    return report(runImport(loadConfig(configArguments(command)), path, dryRun, process.stderr));
  });

program
  .command('replay')
  .summary('replay a trace')
  .description('Replays a trace on this build, and compares each step with the recorded one.')
  .argument('<file>', 'the trace to replay (docs/reference/trace.md)')
  .option('--json', 'Print the replayed steps as JSON lines, in the format of a trace.')
  .addHelpText('after', replayText)
  .action((file: string, { json = false }: { readonly json?: boolean }) => report(replayFile(file, json)));

program
  .command('inspect')
  .summary('show machines, yours too, or a trace in a browser')
  .description(
    'Serves the inspector without a live server: a web page that shows traces and the machines. A signal ends it.',
  )
  .argument('[file]', 'a .ts or .js module whose machines to show, or a trace (docs/reference/trace.md)')
  .addOption(new Option('--port <port>', 'The port on loopback; 0 means any free port.').default(0).argParser(portOf))
  .option(
    '--listen',
    'Show the XState actors of other programs, which report them with waystate/reporter or @statelyai/inspect. '
      + 'The default port is then 8080.',
  )
  .option('--html <out>', 'Write the trace into a self-contained HTML file instead of serving the page.')
  .option('--svg <directory>', "Write the diagrams of the module's machines as SVG instead of serving the page.")
  .addHelpText('after', inspectText)
  .action(
    (
      file: string | undefined,
      options: { readonly port: number; readonly html?: string; readonly listen?: boolean },
      command: Command,
    ) =>
      report(
        inspectFile(file, {
          ...options,
          ...(options.listen === true && command.getOptionValueSource('port') === 'default' && { port: 8080 }),
        }),
      ),
  );

function portOf(text: string): number {
  if (!/^\d{1,5}$/.test(text) || Number(text) > 65_535)
    throw new InvalidArgumentError('It must be a whole number from 0 to 65535.');
  return Number(text);
}

program
  .command('verify')
  .summary('check any XMPP server that you run')
  .description('Checks an XMPP server that you run: random histories of three users, judged by RFC 6120 and RFC 6121.')
  .argument('<server>', 'its host and port for clients, such as localhost:5222')
  .addOption(
    new Option(
      '--accounts <list>',
      'Three accounts for tests only, with empty rosters: a:secret,b:secret,c:secret.',
    ).env('WAYSTATE_VERIFY_ACCOUNTS'),
  )
  .option('--register', 'Register three accounts with random names, and remove them at the end.')
  .option('--domain <name>', 'The domain that the server serves (default: the host).')
  .option('--tls', 'Use TLS from the start. Otherwise STARTTLS is used if the server offers it.')
  .option(
    '--ca <file>',
    'The certificates that vouch for the server, as PEM. On loopback any certificate is accepted without this option.',
  )
  .option(
    '--as-server <domain>',
    'Also play the server of this domain, with a user and rooms. '
      + 'Your server must find and trust it: docs/guides/check-your-server.md.',
  )
  .option('--listen <address>', 'Where the server of --as-server listens (default: 127.0.0.2:5269).')
  .option('--s2s <address>', 'Where your server accepts other servers (default: port 5269 of its host).')
  .option(
    '--cert <file>',
    'The certificate of the server of --as-server, as PEM. Without this option it uses dialback.',
  )
  .option('--key <file>', 'The private key of --cert, as PEM.')
  .addOption(
    new Option(
      '--profile <name>',
      'rfc6121: every MUST. strict: presence also never decides whether a message is delivered.',
    )
      .choices(['rfc6121', 'strict'])
      .default('rfc6121'),
  )
  .addOption(new Option('--runs <number>', 'The number of histories.').default(100).argParser(countOf))
  .addOption(
    new Option('--seed <number>', 'Play the same histories as the run that printed this seed.').argParser(countOf),
  )
  .option('--junit <file>', 'Write the results as JUnit XML.')
  .option('--traces <directory>', 'Write each failure as a trace and as a scenario.')
  .option('--i-run-this-server', 'Confirm that you run this server. Required if it is on another machine.')
  .addHelpText('after', verifyText)
  .action((server: string, options: VerifyOptions) => report(checkServer(server, options)));

function countOf(text: string): number {
  if (!/^\d{1,9}$/.test(text) || Number(text) < 1)
    throw new InvalidArgumentError('It must be a whole number from 1 on.');
  return Number(text);
}

program
  .command('export')
  .summary('write the machines for other languages and tools')
  .description('Writes the machines into files for other languages and tools: docs/reference/export.md.')
  .requiredOption(
    '--format <name>',
    'json, table, scxml, mermaid, dot, svg, golden or promela; can be repeated.',
    oneMore,
  )
  .option('--machine <name>', 'Only this machine; can be repeated.', oneMore)
  .requiredOption('--out <directory>', 'The directory for the files (required). Existing files are overwritten.')
  .addHelpText('after', exportText)
  .action((options: ExportOptions) => report(exportFiles(options)));

function oneMore(text: string, previous: readonly string[] = []): readonly string[] {
  return [...previous, text];
}

function accountCommand(
  name: string,
  description: string,
  run: (context: AccountContext, jid: string, options: AccountOptions) => Promise<Outcome>,
): Command {
  const command = account
    .command(name)
    .description(description)
    .argument('<jid>', 'the address of the account, such as juliet@localhost');
  return addConfigOptions(command, storeKeys).action((jid: string, options: AccountOptions) =>
    report(run(contextOf(command), jid, options)),
  );
}

function takesPassword(command: Command): void {
  command
    .addOption(new Option('--password-stdin', 'Read the password from standard input.').conflicts('generate'))
    .option('--generate', 'Generate a password and print it once.')
    .addHelpText('after', passwordText);
}

function contextOf(command: Command): AccountContext {
  const terminal = { input: process.stdin, output: process.stderr };
  const args = configArguments(command);
  const isByDefault = args.file === undefined && !('data' in args.options);
  return { config: loadConfig(args, warn), sources: { stdin: process.stdin, env: process.env, terminal }, isByDefault };
}

async function runServer(args: ConfigArguments): Promise<Outcome> {
  const warnings: string[] = [];
  const config = loadConfig(args, (sentence) => warnings.push(sentence));
  const invocation = invocationOf(commandFor(process.argv[1] ?? ''), process.cwd(), args);
  const logFile = new LogFile(2);
  const log = createLog({ level: config.logLevel, plain: process.stderr.isTTY, destination: logFile });
  const logWarning = (sentence: string): void => log.warn({}, sentence);
  warnings.forEach(logWarning);
  return serve(config, {
    startServer: (given, { signal }) =>
      startProcesses(given, {
        log,
        signal,
        logFile,
        showInspector: (address) => print(process.stdout, `  Inspector   ${address}`),
      }),
    log,
    announce: (addresses: Addresses, inspector) =>
      print(process.stdout, banner(config, { ...addresses, inspector }, version, invocation)),
    ...(args.file !== undefined && { readConfig: () => loadConfig(args, logWarning) }),
    signals: process,
    exit: (code) => process.exit(code),
  });
}

async function replayFile(file: string, json: boolean): Promise<Outcome> {
  const { stdin, stdout } = process;
  const isInteractive = !json && stdin.isTTY && stdout.isTTY;
  // The reader may quit early, as with `q`; nothing else can fail here.
  stdout.on('error', () => process.exit());
  // Loaded only here: this command brings the properties with it.
  const { replay } = await import('./commands/replay.ts');
  return replay(file, {
    json,
    print: (text) => print(stdout, text),
    colours: stdout.isTTY && stdout.hasColors(),
    warn,
    progress: (sentence) => print(process.stderr, `waystate: ${sentence}`),
    ...(isInteractive && { ask: () => answerFrom(stdin) }),
  });
}

async function inspectFile(
  file: string | undefined,
  options: { readonly port: number; readonly html?: string; readonly listen?: boolean },
): Promise<Outcome> {
  // Loaded only here: the other commands need no page.
  const { inspect } = await import('./commands/inspect.ts');
  return inspect(file, { ...options, warn, print: (text) => print(process.stdout, text), signals: process });
}

async function checkServer(server: string, options: VerifyOptions): Promise<Outcome> {
  // Loaded only here: this command brings the properties with it.
  const { verifyServer } = await import('./commands/verify.ts');
  const { stderr, stdout } = process;
  return verifyServer(server, options, {
    print: (text) => print(stdout, text),
    signals: process,
    ...(stderr.isTTY && { progress: (played: number) => void stderr.write(`\r${played} histories played \x1b[K\r`) }),
  });
}

async function exportFiles(options: ExportOptions): Promise<Outcome> {
  // Loaded only here: the other commands need no machine as data.
  const { exportMachines } = await import('./commands/export.ts');
  return exportMachines(options);
}

async function inviteSomebody(
  args: ConfigArguments,
  name: string | undefined,
  options: InviteOptions,
): Promise<Outcome> {
  // Loaded only here: the other commands draw no QR code.
  const { invite } = await import('./commands/invite.ts');
  const hasDomain = args.file !== undefined || 'domain' in args.options;
  return invite(loadConfig(args, warn), name, { ...options, hasDomain, colours: process.stdout.isTTY === true });
}

async function moveDomain(...given: Parameters<typeof moveAccounts>): Promise<Outcome> {
  // Loaded only here: the other commands parse no stanza.
  return (await import('./commands/move.ts')).moveAccounts(...given);
}

async function copyStore(from: string, to: string, options: CopyOptions): Promise<Outcome> {
  const warning = options.storePasswordFile && secretFileWarning(options.storePasswordFile);
  if (warning) warn(warning);
  // Loaded only here: this command brings the PostgreSQL driver with it.
  return (await import('./commands/copy.ts')).copyStore(from, to, options);
}

async function report(command: Promise<Outcome>): Promise<void> {
  const { exitCode, output, complaint } = await command;
  if (output) print(process.stdout, output);
  if (complaint) print(process.stderr, `waystate: ${complaint}`);
  process.exitCode = exitCode;
}

function warn(sentence: string): void {
  print(process.stderr, `waystate: warning: ${sentence}`);
}

function print(stream: NodeJS.WritableStream, text: string): void {
  stream.write(`${text}\n`);
}

/** Runs the command that the arguments of this process name. */
export async function run(): Promise<void> {
  if (isWorker) return (await import('./serve/worker.ts')).runWorker();
  try {
    await program.parseAsync();
  } catch (error) {
    if (error instanceof ConfigError) await report(Promise.resolve(misused(error.message)));
    else if (error instanceof CommanderError) process.exitCode = error.exitCode === 0 ? 0 : 2;
    else throw error;
  }
}
