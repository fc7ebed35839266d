/** `waystate serve`: runs a server until a signal ends it. The first SIGTERM or SIGINT drains and says
 *  goodbye (RFC 6120 §4.9.3.20), a second one ends the process at once; SIGHUP reads the configuration,
 *  certificates and groups again. A store that fails ends it too, with 1. @module */
import type { EventEmitter } from 'node:events';
import type { Log } from '../../runtime/log.ts';
import type { Config } from '../../config/config.ts';
import { done, failed, type Outcome } from '../terminal/outcome.ts';
import type { LeveledLog } from '../../server/logging/log.ts';
import { Reloader } from '../../server/reload.ts';
import type { Addresses, RunningServer } from '../../server/running-server.ts';
import { explainError } from '../../server/data/server-error.ts';

/** Starts a server; rejects when it can't listen or can't open its store. `signal` ends a wait for the store. */
export type StartServer = (config: Config, deps: { readonly log: Log; signal: AbortSignal }) => Promise<RunningServer>;

/** What a serving process is made of. */
export interface ServeContext {
  readonly startServer: StartServer;
  readonly log: Log & Partial<Pick<LeveledLog, 'setLevel'>>;
  /** Reads the configuration again; absent where there is no file.
   *  @throws ConfigError */
  readonly readConfig?: () => Config;
  /** Shows the banner. */
  readonly announce: (
    addresses: Addresses, inspector: string | undefined, console: string | undefined,
    domains?: RunningServer['domains'],
  ) => void;
  /** Where signals arrive: `process`, but for tests. */
  readonly signals: EventEmitter;
  /** Ends the process at once. */
  readonly exit: (code: number) => void;
}

/** What a shell adds to the number of the signal that ended a process. */
const exitCodes = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143, SIGBREAK: 149 } as const;
type Ending = keyof typeof exitCodes;

/** On Windows SIGBREAK is Ctrl+Break, and SIGHUP says that the window has closed and the process is about to end. */
const stopSignals = (): readonly Ending[] =>
  process.platform === 'win32' ? ['SIGINT', 'SIGTERM', 'SIGBREAK', 'SIGHUP'] : ['SIGINT', 'SIGTERM'];

/** Serves until it is told to stop.
 *  @example
 *  await serve(config, { startServer, log, announce, signals: process, exit: process.exit }); */
export async function serve(config: Config, context: ServeContext): Promise<Outcome> {
  const { startServer, log, announce, signals, exit } = context;
  const ending = firstSignal(signals, exit);
  const renewals = renewing(config, context);
  const stopping = new AbortController();
  void ending.signal.then(() => stopping.abort());
  try {
    const server = await startServer(config, { log, signal: stopping.signal });
    announce(server.addresses, server.inspector, server.console, server.domains);
    log.info({ domain: config.domain, ...server.addresses }, 'serving');
    renewals.begin(server);
    return await untilTheEnd(server, { ending: ending.signal, log, config });
  } catch (error) {
    if (stopping.signal.aborted && error === stopping.signal.reason) {
      log.info({}, 'stopped');
      return done();
    }
    log.debug({ err: error }, 'stopped by an error');
    return failed(explainError(error, config));
  } finally {
    ending.forget();
    renewals.forget();
  }
}

async function untilTheEnd(
  server: RunningServer,
  { ending, log, config }: { readonly ending: Promise<Ending>; readonly log: Log; readonly config: Config },
): Promise<Outcome> {
  const end = await Promise.race([ending, ...(server.failure === undefined ? [] : [server.failure])]);
  if (end instanceof Error) log.error({ err: end }, 'the store has failed; closing all sessions');
  else log.info({ signal: end }, 'closing all sessions; another signal stops the server at once');
  await server.stop();
  log.info({}, 'stopped');
  return end instanceof Error ? failed(explainError(end, config)) : done();
}

function firstSignal(signals: EventEmitter, exit: (code: number) => void): { readonly signal: Promise<Ending>; forget(): void } {
  const { promise, resolve } = Promise.withResolvers<Ending>();
  let ended = false;
  const hear = (signal: Ending): void => {
    if (ended) exit(exitCodes[signal]);
    ended = true;
    resolve(signal);
  };
  const names = stopSignals();
  for (const name of names) signals.on(name, hear);
  return { signal: promise, forget: () => names.forEach((name) => signals.off(name, hear)) };
}

/** Hears SIGHUP from the beginning, or it would end the process; what is asked for while the server starts is
 *  done when it has started. */
function renewing(config: Config, context: ServeContext): { begin(server: RunningServer): void; forget(): void } {
  const { signals, log, readConfig } = context;
  const started = Promise.withResolvers<RunningServer>();
  const reloader = new Reloader(config, log, async (changed) => {
    await (await started.promise).reconfigure(changed);
    log.setLevel?.(changed.logLevel);
  });
  // One after the other, so that an older file never has the last word.
  let last = started.promise;
  const hear = (): void => {
    last = last.then(async (server) => {
      try {
        if (readConfig !== undefined) await reloader.take(readConfig());
      } catch (error) {
        log.error({}, `the configuration could not be read again, and stays as it is: ${(error as Error).message}`);
      }
      // Also after a mistake in the configuration: a renewed certificate must not wait for its repair.
      await Promise.all([renewCertificates(server, log), server.readGroups?.()]);
      return server;
    });
  };
  if (!stopSignals().includes('SIGHUP')) signals.on('SIGHUP', hear);
  return { begin: started.resolve, forget: () => void signals.off('SIGHUP', hear) };
}

async function renewCertificates(server: RunningServer, log: Log): Promise<void> {
  try {
    await server.renewCertificates();
    log.info({}, 'certificates read again');
  } catch (error) {
    log.error({ err: error }, 'certificates could not be read; the old ones stay in use');
  }
}
