/** Starts the server of `waystate serve` with what a program adds, and puts the API for backend code around it.
 *  @module */
import type { Config } from '../config/config.ts';
import type { ServerSettings } from '../config/settings.ts';
import { requireContract } from '../core/store/contract.ts';
import { loadCounterexamples } from '../counterexamples/load.ts';
import { explainError } from '../server/data/server-error.ts';
import { cleanUp } from '../server/cleanup.ts';
import { LogFile } from '../server/logging/log-file.ts';
import { createLog, type LeveledLog } from '../server/logging/log.ts';
import { withWarnings } from '../server/logging/warnings.ts';
import { startHere } from '../server/processes/processes.ts';
import type { OperatedServer } from '../server/operations/operation.ts';
import type { Program } from '../server/program-parts.ts';
import { Reloader, type Reloaded } from '../server/reload.ts';
import type { RunningServer } from '../server/running-server.ts';
import type { Log } from '../runtime/log.ts';
import { apiOf, pluginApiOf } from './api.ts';
import type { Calls } from '../server/calls/calls.ts';
import { extensionsOf } from '../server/plugins/extensions.ts';
import { configOf, splitOptions, type EmbeddedServerOptions, type OwnOptions } from './options.ts';
import type { EmbeddedServer } from './server.ts';
import { attach, describeHttp, reserve } from './shared-http.ts';

/** A started server, and what it was started with. */
interface Started {
  readonly own: OwnOptions;
  readonly settings: ServerSettings;
  readonly config: Config;
  readonly log: Log;
  readonly setLevel: LeveledLog['setLevel'] | undefined;
  /** Lets another XMPP server have the program's HTTP server. */
  readonly release: (() => void) | undefined;
  readonly running: RunningServer;
  readonly parts: OperatedServer;
}

/** One for all servers of the process, so that their lines don't mix. */
let standardError: LogFile | undefined;

export async function start(options: EmbeddedServerOptions): Promise<EmbeddedServer> {
  const { own: given, settings } = splitOptions(options);
  const own = { ...given, store: given.store && (await requireContract(given.store)) };
  const warnings: string[] = [];
  const config = configOf(settings, own, (sentence) => warnings.push(sentence));
  const { log, setLevel } =
    own.log === undefined ? defaultLog(config) : { log: withWarnings(own.log), setLevel: undefined };
  for (const sentence of warnings) log.warn({}, sentence);
  const { promise: parts, resolve: onStarted } = Promise.withResolvers<OperatedServer>();
  const program = { ...programOf(own), onStarted };
  const loaders = { loadTraces: loadCounterexamples, loadPluginApi: () => Promise.resolve(pluginApiOf) };
  const release = own.http && reserve(own.http);
  const running = await startHere(config, { log, program, ...loaders }).catch((cause: unknown) => {
    release?.();
    throw new Error(explainError(cause, config), { cause });
  });
  log.info({ domain: config.domain, ...running.addresses }, 'serving');
  return serverOf({ own, settings, config, log, setLevel, release, running, parts: await parts });
}

function defaultLog({ logLevel: level }: Config): Pick<Started, 'log' | 'setLevel'> {
  const log = createLog({ level, plain: process.stderr.isTTY, destination: (standardError ??= new LogFile(2)) });
  return { log, setLevel: (next) => log.setLevel(next) };
}

function programOf(own: OwnOptions): Omit<Program, 'onStarted'> {
  const { authenticator, store, http, metrics = false } = own;
  return {
    extensions: extensionsOf(own, 'filter'),
    authenticator: typeof authenticator === 'object' ? () => authenticator : authenticator,
    http: http && describeHttp(http),
    isCounted: metrics,
    store,
  };
}

function serverOf(started: Started): EmbeddedServer {
  const { own, log, release, running, parts } = started;
  const { calls } = parts;
  const detach = own.http && attach(own.http, parts.runtime);
  let stopping: Promise<void> | undefined;
  const stopServer = (): Promise<void> => calls.during(() => running.stop()).finally(detach);
  const stop = (): Promise<void> => {
    // A successor need not wait until the sessions have ended.
    if (stopping === undefined) release?.();
    return (stopping ??= running.stopPlugins?.().then(stopServer) ?? stopServer());
  };
  return {
    ...apiOf(parts, running.addresses),
    inspector: running.inspector,
    console: running.console,
    reload: reloading(started, calls),
    failure: (running.failure ?? new Promise<never>(() => {})).then(async (error) => {
      log.error({ err: error }, 'the store has failed; closing all sessions');
      await stop().catch(() => {});
      return error;
    }),
    stop,
  };
}

function reloading({ own, settings, config, log, setLevel, running }: Started, calls: Calls): EmbeddedServer['reload'] {
  const reloader = new Reloader(config, log, async (changed) => {
    await running.reconfigure(changed);
    setLevel?.(changed.logLevel);
  });
  let given = settings;
  async function reload(changes: ServerSettings): Promise<Reloaded> {
    calls.requireRunning();
    let reloaded: Reloaded = { applied: [], needsRestart: [] };
    const takeKeys = async (): Promise<void> => {
      const next = { ...given, ...changes };
      reloaded = await reloader.take(configOf(next, own, (sentence) => log.warn({}, sentence)));
      given = next;
    };
    // As with SIGHUP, a renewed certificate doesn't wait for the repair of a mistake in the keys.
    await cleanUp(
      takeKeys,
      () => running.renewCertificates(),
      () => running.readGroups?.(),
    );
    return reloaded;
  }
  let last: Promise<unknown> = Promise.resolve();
  return (changes = {}) => {
    const next = last.then(() => reload(changes));
    last = next.catch(() => {});
    return next;
  };
}
