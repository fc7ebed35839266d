/** The primary of a server with workers. It serves no client, and has what there is only one of: the store, uploaded
 *  files, the secret, the self-signed certificate and the log. Not here: a worker (worker.ts), how workers are kept
 *  alive (src/cluster/workers/supervisor.ts). @module */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { FIRST_SHARD, keepsNotes } from '../../core/shards.ts';
import type { KeyAndCertificate } from '../../runtime/tls/certificate.ts';
import type { Log } from '../../runtime/log.ts';
import { reshardNotes } from '../../stores/reshard.ts';
import { loginThrottle, type LoginThrottle } from '../../runtime/logins/throttle.ts';
import { version } from '../../support/version.ts';
import { Channel, type Call } from '../../cluster/workers/channel.ts';
import { forkWorker } from '../../cluster/workers/child.ts';
import type { MemberCalls, WorkerSlot } from '../../cluster/workers/membership.ts';
import { makeMeshDirectory } from '../../cluster/workers/mesh.ts';
import { SharedFiles } from '../../cluster/workers/shared-files.ts';
import { SharedStore } from '../../cluster/workers/shared-store.ts';
import { Supervisor, type Worker } from '../../cluster/workers/supervisor.ts';
import { Certificates } from '../network/certificates.ts';
import type { Config } from '../../config/config.ts';
import { cleanUp } from '../cleanup.ts';
import { storageOf } from '../data/files.ts';
import { keptSecret, makeSecret } from '../../config/secret.ts';
import { withWarnings, type LogWithWarnings } from '../logging/warnings.ts';
import type { Links, RunningServer } from '../running-server.ts';
import { stopTimeoutOf, throttleOptionsOf } from '../network/start-runtime.ts';
import { domainsOf, openStore, type OpenedStore } from '../data/store.ts';
import type { PrimaryCalls, WorkerAddresses, WorkerCalls } from './worker.ts';

/** The options of a primary, beside its configuration. */
export interface PrimaryOptions {
  readonly workers: number;
  /** The environment variables by which a process knows that it is a worker. */
  readonly env: Readonly<Record<string, string>>;
  readonly log: Log;
  /** Ends a wait for the store. */
  readonly signal?: AbortSignal;
  /** The destination of the log's lines. */
  readonly logFile: { write(line: string): void };
  /** Shows the links to the inspector and the console: each worker that serves them has tokens of its own. */
  readonly showLinks: (links: Links) => void;
}

/** The resources that all workers share. */
interface Shared extends PrimaryOptions {
  /** The configuration in use, which a worker that replaces another gets too. */
  config: Config;
  readonly secret: string;
  readonly store: SharedStore;
  readonly files: SharedFiles;
  readonly ownCertificate: () => Promise<KeyAndCertificate>;
  readonly countLogin: LoginThrottle;
  readonly log: LogWithWarnings;
  readonly onAddresses: (reported: WorkerAddresses) => void;
}

/** The time for a stop beyond the drain. Each step of a worker's stop has a deadline of its own, so this is for a
 *  worker that doesn't keep them. */
const stopGraceMs = 60_000;

/** Starts the workers.
 *  @throws (rejects) as `startServer` does; then no worker is left */
export async function startPrimary(config: Config, options: PrimaryOptions): Promise<RunningServer> {
  const store = await openStore(config, options.log, true, options.signal);
  try {
    const server = await supervise(config, store, options);
    return {
      ...server,
      stop: () =>
        cleanUp(
          () => server.stop(),
          () => store.close(),
        ),
      ...(store.failure && { failure: store.failure }),
    };
  } catch (error) {
    await store.close().catch(() => {});
    throw error;
  }
}

async function supervise(config: Config, store: OpenedStore, options: PrimaryOptions): Promise<RunningServer> {
  const { workers: shards, showLinks } = options;
  const log = withWarnings(options.log);
  let reported: WorkerAddresses | undefined;
  if (keepsNotes(store)) await reshardNotes(store, shards);
  const shared: Shared = {
    ...options,
    log,
    config,
    secret: config.memory ? makeSecret() : await keptSecret(config.data),
    store: new SharedStore(store, () => domainsOf(store, config.data)),
    files: new SharedFiles(storageOf(config)),
    ownCertificate: await certificateMaker(config, log),
    countLogin: loginThrottle(throttleOptionsOf(config), () => performance.now()),
    onAddresses(latest) {
      if (reported !== undefined) showLinks(latest);
      reported = latest;
    },
  };
  const directory = await makeMeshDirectory();
  const supervisor = new Supervisor({
    shards,
    directory,
    log,
    start: (slot, calls) => startWorker(slot, calls, shared),
  });
  const leaveNothing = (): void => {
    process.off('exit', leaveNothing);
    supervisor.kill();
    rmSync(directory, { recursive: true, force: true });
  };
  process.on('exit', leaveNothing);
  const stop = (): Promise<void> =>
    cleanUp(() => supervisor.stop(2 * stopTimeoutOf(config) + stopGraceMs), leaveNothing);
  await supervisor.start().catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  return {
    addresses: {},
    ...reported,
    stop,
    async reconfigure(changed) {
      shared.config = changed;
      // A worker that dies meanwhile is replaced by one with the new configuration.
      await Promise.allSettled(supervisor.workers.map(({ call }) => call('reconfigure', changed)));
    },
    renewCertificates: async () =>
      void (await Promise.all(supervisor.workers.map(({ call }) => call('renewCertificates')))),
    readGroups: async () => void (await Promise.allSettled(supervisor.workers.map(({ call }) => call('readGroups')))),
  };
}

/** Workers that ask at the same time get the same certificate: clients remember the one that their users have
 *  accepted. */
async function certificateMaker(config: Config, log: Log): Promise<() => Promise<KeyAndCertificate>> {
  // Without the files: a reload may remove their keys, and then the workers ask for the server's own.
  const certificates = new Certificates(
    { ...config, tls: { minVersion: config.tls.minVersion, required: false } },
    log,
  );
  // The first read happens in the primary, where an error still has its details and can be explained.
  if (config.tls.certFile === undefined) await certificates.read();
  let reading: Promise<KeyAndCertificate> | undefined;
  return () => (reading ??= certificates.read().finally(() => (reading = undefined)));
}

function startWorker(
  slot: WorkerSlot,
  calls: MemberCalls,
  shared: Shared,
): Worker & { readonly call: Call<WorkerCalls> } {
  const { config, secret, log, logFile, ownCertificate } = shared;
  const { pid, port, ended, admit, kill } = forkWorker(shared.env);
  const store = shared.store.serve((name, ...args) => channel.tell(name, ...args));
  const call: Call<WorkerCalls> = (name, ...args) => channel.call(name, ...args);
  const channel = new Channel<PrimaryCalls, WorkerCalls>(port, {
    ...calls,
    ...store.calls,
    ...shared.files.serve(call),
    ownCertificate,
    countLogin: shared.countLogin,
    clearLoginDelay: (network) => shared.countLogin.clear(network),
    log: (line) => logFile.write(line),
    keepWarning: (warning) => log.warnings.add(warning),
    warnings: () => log.warnings.list(),
  });
  void ended.then((reason) => channel.close(new Error(`A worker has ended unexpectedly (${reason}).`)));
  return {
    pid,
    ended,
    kill,
    call,
    started: call('start', { version, config, slot, secret }).then((reported) => {
      admit();
      if (slot.shard === FIRST_SHARD) shared.onAddresses(reported);
    }),
    setMembers: (names) => call('setMembers', names),
    ping: () => call('ping'),
    async stop() {
      await call('stop').catch((error: unknown) =>
        log.error({ err: error, worker: slot.shard }, 'a worker has not stopped in order'),
      );
      await call('exit');
    },
    async release() {
      rmSync(join(slot.directory, slot.name), { force: true });
      await store.release();
    },
  };
}
