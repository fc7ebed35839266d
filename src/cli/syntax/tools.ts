/** The arguments and options of the commands for seeing and checking. Not here: what they do (../commands).
 *  @module */
import { Command, InvalidArgumentError, Option } from 'commander';
import type { ExportOptions } from '../commands/export.ts';
import type { GuaranteesOptions } from '../commands/guarantees.ts';
import { addConfigOptions, addDomainOption, configArguments } from '../../config/options.ts';
import { exportText, guaranteesText, inspectText, replayText, verifyText } from '../help.ts';
import { answerFrom } from '../commands/keys.ts';
import { type Outcome } from '../terminal/outcome.ts';
import type { VerifyOptions } from '../commands/verify.ts';
import { print, report, warn } from '../terminal/output.ts';

/** Adds `replay`, `inspect`, `verify`, `guarantees` and `export`. */
export function addToolCommands(program: Command): void {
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
    .argument('[file]', 'a source file or a folder whose machines to show, or a trace (docs/reference/trace.md)')
    .addOption(new Option('--port <port>', 'The port on loopback; 0 means any free port.').default(0).argParser(portOf))
    .option(
      '--listen',
      'Show the XState actors of other programs, which report them with waystate/reporter or @statelyai/inspect. '
        + 'The default port is then 8080.',
    )
    .option('--html <out>', 'Write the trace into a self-contained HTML file instead of serving the page.')
    .option('--svg <directory>', "Write the diagrams of the module's machines as SVG instead of serving the page.")
    .option('--no-run', "Never run a file: read its machines from the source, and mark what can't be known.")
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

  program
    .command('verify')
    .summary('check any XMPP server that you run')
    .description(
      'Checks an XMPP server that you run: random histories of three users, judged by RFC 6120 and RFC 6121.',
    )
    .argument('<server>', 'its host and port for clients, such as localhost:5222, or its ws:// or wss:// URL')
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
      'The certificates that vouch for the server, as PEM. '
        + 'On loopback any certificate is accepted without this option.',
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
    .option('--wait <ms>', 'How long a message that is due may take, as behind a slow store (default: 2000).', countOf)
    .option('--room <jid>', 'Also join and leave this room of your server, such as test@rooms.localhost.')
    .option('--stories', 'Tell each failure as a story, with what each client has read.')
    .option('--junit <file>', 'Write the results as JUnit XML.')
    .option('--traces <directory>', 'Write each failure as a trace and as a scenario.')
    .option('--reports <directory>', "Write each failure as a bug report in Markdown, for the server's tracker.")
    .option('--replay <case>', 'Play only this case from a report. If it fails, print its bug report.')
    .option('--i-run-this-server', 'Confirm that you run this server. Required if it is on another machine.')
    .addHelpText('after', verifyText)
    .action((server: string, options: VerifyOptions) => report(checkServer(server, options)));

  const guarantees = program
    .command('guarantees')
    .summary('check the two guarantees with your configuration')
    .description('Checks the two guarantees in random histories, on simulated servers with your configuration.');
  addDomainOption(addConfigOptions(guarantees, []), 'the first')
    .addOption(
      new Option('--runs <number>', 'The number of random histories for each.').default(100).argParser(countOf),
    )
    .addOption(
      new Option('--seed <number>', 'Play the same histories as the run that printed this seed.').argParser(countOf),
    )
    .option('--path <path>', 'Play only the shrunk history of a failure. It needs the seed of that run.')
    .option('--details', 'List the cases that were judged, and those that were left out.')
    .addHelpText('after', guaranteesText)
    .action(async (options: GuaranteesOptions, command: Command) =>
      // Loaded only here: this command brings the simulation with it.
      report((await import('../commands/guarantees.ts')).checkGuarantees(configArguments(command), options)),
    );

  program
    .command('export')
    .summary('write the machines for other languages and tools')
    .description('Writes the machines into files for other languages and tools: docs/reference/export.md.')
    .argument('[file]', "a source file or a folder whose machines to write, as mermaid or svg, in place of Waystate's")
    .requiredOption(
      '--format <name>',
      'json, table, scxml, mermaid, dot, svg, golden, composition, bundle or promela; can be repeated.',
      oneMore,
    )
    .option('--machine <name>', 'Only this machine; can be repeated.', oneMore)
    .requiredOption('--out <directory>', 'The directory for the files (required). Existing files are overwritten.')
    .option('--no-run', 'Never run a file: read its machines from the source.')
    .addHelpText('after', exportText)
    .action((file: string | undefined, options: ExportOptions) => report(exportFiles(file, options)));
}

function portOf(text: string): number {
  if (!/^\d{1,5}$/.test(text) || Number(text) > 65_535)
    throw new InvalidArgumentError('It must be a whole number from 0 to 65535.');
  return Number(text);
}

function countOf(text: string): number {
  if (!/^\d{1,9}$/.test(text) || Number(text) < 1)
    throw new InvalidArgumentError('It must be a whole number from 1 on.');
  return Number(text);
}

function oneMore(text: string, previous: readonly string[] = []): readonly string[] {
  return [...previous, text];
}

async function replayFile(file: string, json: boolean): Promise<Outcome> {
  const { stdin, stdout } = process;
  const isInteractive = !json && stdin.isTTY && stdout.isTTY;
  // The reader may quit early, as with `q`; nothing else can fail here.
  stdout.on('error', () => process.exit());
  // Loaded only here: this command brings the properties with it.
  const { replay } = await import('../commands/replay.ts');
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
  const { inspect } = await import('../commands/inspect.ts');
  return inspect(file, { ...options, warn, print: (text) => print(process.stdout, text), signals: process });
}

async function checkServer(server: string, options: VerifyOptions): Promise<Outcome> {
  // Loaded only here: this command brings the properties with it.
  const { verifyServer } = await import('../commands/verify.ts');
  const { stderr, stdout } = process;
  return verifyServer(server, options, {
    print: (text) => print(stdout, text),
    signals: process,
    ...(stderr.isTTY && { progress: (played: number) => void stderr.write(`\r${played} histories played \x1b[K\r`) }),
  });
}

async function exportFiles(file: string | undefined, options: ExportOptions): Promise<Outcome> {
  // Loaded only here: the other commands need no machine as data.
  const { exportMachines, exportOwn } = await import('../commands/export.ts');
  return file === undefined ? exportMachines(options) : exportOwn(file, options, warn);
}
