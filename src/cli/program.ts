/** The command line: it puts the commands together, and has those of the server itself. Not here: the others (syntax/),
 *  the flags of Node (main.ts). @module */
import { fileURLToPath } from 'node:url';
import { Command, CommanderError } from 'commander';
import { UnsupportedMachineError } from '../machine-formats/source/refusal.ts';
import { banner, demoBanner, invocationOf, linkLines, type AllLinks } from '../server/logging/banner.ts';
import { linksForLog } from '../server/logging/links.ts';
import { commandFor, isSource } from '../server/processes/built.ts';
import { saveCompileCache } from '../server/processes/compile-cache.ts';
import { ConfigError } from '../config/config-error.ts';
import { demoConfig } from '../config/config-demo.ts';
import { loadConfig, type Config, type ConfigArguments } from '../config/config.ts';
import { loadCounterexamples } from '../counterexamples/load.ts';
import { adminText, checkText, exitCodesText, programText, serveText, statusText } from './help.ts';
import { LogFile } from '../server/logging/log-file.ts';
import { createLog } from '../server/logging/log.ts';
import { addConfigOptions, addDomainOption, configArguments, storeKeys } from '../config/options.ts';
import { failed, misused, type Outcome } from './terminal/outcome.ts';
import { isWorker, startProcesses } from '../server/processes/processes.ts';
import { serve } from './commands/serve.ts';
import type { Addresses } from '../server/running-server.ts';
import { chosenOrFirst, loadDomains } from './domains.ts';
import { showLinks } from './commands/console.ts';
import { showDomains } from './commands/status.ts';
import { version } from '../support/version.ts';
import { print, report, warn } from './terminal/output.ts';
import { addAccountCommands } from './syntax/accounts.ts';
import { addStoreCommands } from './syntax/store.ts';
import { addToolCommands } from './syntax/tools.ts';

// Whoever reads the output may stop, as `head` does: what is left to say is said to nobody, and nothing else is wrong.
// A disk may be full: then a command has failed, and a server goes on.
process.stdout.on('error', ({ code }: NodeJS.ErrnoException) => {
  if (code !== 'EPIPE') void report(Promise.resolve(failed(`can't write the output (${code}).`)));
});
process.stderr.on('error', () => {});

/** Commander's message, without the surplus arguments that it lists: one of them may be a password. */
const complaintOf = (text: string): string =>
  text.replace(/^error: /, '').replace(/^(too many arguments.*? but got \d+): .*/s, '$1.\n');

const program = new Command('waystate')
  .description('Waystate, an XMPP server whose lifecycles are explicit state machines.')
  .version(version, '--version', 'Show the version.')
  .helpOption('-h, --help', 'Show this help.')
  .helpCommand(false)
  .exitOverride()
  .configureOutput({ outputError: (text, write) => write(`waystate: ${complaintOf(text)}`) })
  .configureHelp({ helpWidth: 100 })
  .addHelpText('after', programText)
  .addHelpText('afterAll', exitCodesText);

addConfigOptions(
  program.command('serve').summary('run the server').description('Runs the server until a signal ends it.'),
)
  .option('--demo', 'Let two users chat in the browser, beside their machines; in memory, and only on loopback.')
  .addHelpText('after', serveText)
  .action(({ demo = false }: { readonly demo?: boolean }, command: Command) =>
    report((demo ? runDemo : runServer)(configArguments(command))),
  );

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

const status = program
  .command('status')
  .summary('show how the running server and its cluster stand')
  .description('Shows the nodes, shards and sessions of the running server, and what waits.');
addDomainOption(addConfigOptions(status, ['data']), 'all')
  .option('--json', 'Print the status as JSON.')
  .addHelpText('after', statusText)
  .action(({ json = false }: { readonly json?: boolean }, command: Command) =>
    report(showDomains(loadDomains(configArguments(command), warn), json)),
  );

const links = program
  .command('console')
  .summary('print a link to the console of the running server')
  .description('Prints links to the console and the inspector. For a real domain, that to the console works once.');
addDomainOption(addConfigOptions(links, storeKeys), 'the first').action((_options: object, command: Command) =>
  report(showLinks(chosenOrFirst(loadDomains(configArguments(command), warn)))),
);

const admin = program
  .command('admin')
  .summary('manage the accounts, sessions, rooms and links of the running server')
  .description('Performs an operation on the running server, as the console does.')
  .helpCommand(false)
  .addHelpText('after', adminText);
// Loaded only here: the other commands need no table of operations.
program.hook('preSubcommand', async (_program, command) => {
  if (command === admin) (await import('./syntax/admin.ts')).addOperations(admin);
});

addAccountCommands(program);
addStoreCommands(program);
addToolCommands(program);

async function runServer(args: ConfigArguments): Promise<Outcome> {
  const warnings: string[] = [];
  const config = loadConfig(args, (sentence) => warnings.push(sentence));
  return (config.plugins?.length ? serveWithPlugins : serveConfig)(config, args, warnings);
}

/** A plugin imports the entry points, and the server's own bundle has other copies of their classes. So the bundle of
 *  the entry points serves, in the workers too. In a bundle, a module's URL is that of its original
 *  (src/build/bundle.ts). */
async function serveWithPlugins(...parameters: Parameters<typeof serveConfig>): Promise<Outcome> {
  const url = import.meta.url;
  const file = isSource ? url : new URL('../../bundle/program.js', url).href;
  // The configuration has been read, so a SIGHUP during these imports is repeated once the server listens for it.
  let isReloadDue = false;
  process.once('SIGHUP', () => (isReloadDue = true));
  const shared = (await import(/* @vite-ignore */ file)) as { readonly serveConfig: typeof serveConfig };
  (await import('../cluster/workers/child.ts')).forkFrom(fileURLToPath(url.replace(/program(?=\.\w+$)/, 'main')));
  const serving = shared.serveConfig(...parameters);
  if (isReloadDue) process.emit('SIGHUP', 'SIGHUP');
  const outcome = await serving;
  // A plugin's timers and connections would keep the process alive. The delay lets the last output leave.
  setTimeout(() => process.exit(), 500).unref();
  return outcome;
}

const loadPluginApi = async () => (await import('../embedded/api.ts')).pluginApiOf;

/** Serves until a signal ends it.
 *  @param warnings about the configuration, for the log */
export function serveConfig(config: Config, args: ConfigArguments, warnings: readonly string[]): Promise<Outcome> {
  const invocation = invocationOf(commandFor(process.argv[1] ?? ''), process.cwd(), args);
  const logFile = new LogFile(2);
  const log = createLog({ level: config.logLevel, plain: process.stderr.isTTY, destination: logFile });
  const logWarning = (sentence: string): void => log.warn({}, sentence);
  warnings.forEach(logWarning);
  const shown = (links: AllLinks): AllLinks => (process.stdout.isTTY ? links : linksForLog(config, links, invocation));
  return serve(config, {
    startServer: (given, { signal }) =>
      startProcesses(given, {
        log,
        signal,
        logFile,
        loadTraces: loadCounterexamples,
        loadPluginApi,
        showLinks: (links) => linkLines(shown(links)).forEach((line) => print(process.stdout, line)),
      }),
    log,
    announce: (addresses: Addresses, inspector, console, domains) => {
      print(
        process.stdout,
        banner(config, { ...addresses, ...shown({ inspector, console, domains }) }, version, invocation),
      );
      saveCompileCache();
    },
    ...(args.file !== undefined && { readConfig: () => loadConfig(args, logWarning) }),
    signals: process,
    exit: (code) => process.exit(code),
  });
}

async function runDemo(args: ConfigArguments): Promise<Outcome> {
  const config = demoConfig(args);
  return serve(config, {
    startServer: async (given, deps) => (await import('./demo.ts')).startDemo(given, deps),
    log: createLog({ level: config.logLevel, plain: process.stderr.isTTY, destination: new LogFile(2) }),
    announce: (_addresses, inspector = '') => print(process.stdout, demoBanner(inspector, version)),
    signals: process,
    exit: (code) => process.exit(code),
  });
}

/** Runs the command that the arguments of this process name. */
export async function run(): Promise<void> {
  if (isWorker) return (await import('../server/processes/worker.ts')).runWorker(loadCounterexamples, loadPluginApi);
  try {
    await program.parseAsync();
  } catch (error) {
    if (error instanceof ConfigError || error instanceof UnsupportedMachineError)
      await report(Promise.resolve(misused(error.message)));
    else if (error instanceof CommanderError) process.exitCode = error.exitCode === 0 ? 0 : 2;
    else throw error;
  }
}
