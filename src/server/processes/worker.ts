/** One worker of a server: a process that the primary has started, and tells what to do. It reads no configuration, so
 *  that a replacement has that of the others. Not here: the primary (primary.ts). @module */
import { rmSync } from 'node:fs';
import { FIRST_SHARD } from '../../core/shards.ts';
import type { KeyAndCertificate } from '../../runtime/tls/certificate.ts';
import type { LogLine } from '../../runtime/log.ts';
import type { CountAttempt } from '../../runtime/logins/throttle.ts';
import { version } from '../../support/version.ts';
import { Channel, type Port } from '../../cluster/workers/channel.ts';
import { Membership, type MemberCalls, type WorkerSlot } from '../../cluster/workers/membership.ts';
import { remoteFiles, type FileCalls, type UploadCalls } from '../../cluster/workers/shared-files.ts';
import { RemoteStore, type OutcomeCalls, type StoreCalls } from '../../cluster/workers/shared-store.ts';
import type { Config } from '../../config/config.ts';
import type { LoadTraces } from '../engine/engine.ts';
import { createLog, type LeveledLog } from '../logging/log.ts';
import type { MachineState } from '../monitoring/queries.ts';
import { tapWarnings, type Warning } from '../logging/warnings.ts';
import type { LoadPluginApi } from '../program-parts.ts';
import type { RunningServer } from '../running-server.ts';
import { explainError } from '../data/server-error.ts';

/** A worker's configuration and slot. */
interface Assignment {
  readonly version: string;
  readonly config: Config;
  readonly slot: WorkerSlot;
  readonly secret: string;
}

/** The addresses at which a worker listens. */
export type WorkerAddresses = Pick<RunningServer, 'addresses' | 'inspector' | 'console'>;

/** What the primary asks of a worker. */
export interface WorkerCalls extends UploadCalls, OutcomeCalls {
  /** @throws (rejects) the sentence for the operator */
  start(assignment: Assignment): Promise<WorkerAddresses>;
  setMembers(names: readonly string[]): void;
  ping(): void;
  reconfigure(config: Config): Promise<void>;
  renewCertificates(): Promise<void>;
  readGroups(): Promise<void>;
  stop(): Promise<void>;
  exit(): void;
}

/** What a worker asks of the primary. */
export interface PrimaryCalls extends MemberCalls, StoreCalls, FileCalls, MachineState {
  ownCertificate(): Promise<KeyAndCertificate>;
  readonly countLogin: CountAttempt;
  /** Writes a log line through the primary. Lines that several processes write to one pipe may get mixed up. */
  log(line: string): void;
  /** The primary keeps the recent warnings, so that they outlive a worker that crashes. */
  keepWarning(warning: Warning): void;
}

/** Makes this process a worker. Node ends it when the primary is gone. */
export function runWorker(loadTraces: LoadTraces, loadPluginApi: LoadPluginApi): void {
  // A terminal or a service manager signals every process of the server; the primary sees to the order.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGBREAK']) process.on(signal, () => {});
  let cluster: Membership | undefined;
  let ownLog: LeveledLog | undefined;
  let server: Promise<RunningServer> | undefined;
  const channel: Channel<WorkerCalls, PrimaryCalls> = new Channel<WorkerCalls, PrimaryCalls>(process as Port, {
    async start({ config, slot, secret, version: running }) {
      if (running !== version)
        throw new Error(`The server runs version ${running}, and version ${version} is installed. Restart the server.`);
      // A primary that was killed has left the sockets' directory behind.
      process.prependOnceListener('disconnect', () => rmSync(slot.directory, { recursive: true, force: true }));
      const log = (ownLog = logOf(config, slot, channel));
      cluster = new Membership(slot, secret, call);
      const surroundings = {
        log,
        loadTraces,
        loadPluginApi,
        cluster,
        fileStorage,
        worker: { directory: slot.directory, number: slot.shard },
        store: Promise.resolve(store),
        servesOperators: slot.shard === FIRST_SHARD,
        ownCertificate: () => call('ownCertificate'),
        countLogin: (keys: readonly string[], isFailure: boolean) => call('countLogin', keys, isFailure),
        machine: {
          // One worker answers for all.
          warnings: () => (slot.shard === FIRST_SHARD ? call('warnings') : []),
          clearLoginDelay: (network: string) => call('clearLoginDelay', network),
        },
      };
      server = import('../start.ts').then(({ startServer }) => startServer(config, surroundings));
      return addressesOf(
        await server.catch((error: unknown) => {
          log.debug({ err: error }, 'stopped by an error');
          throw new Error(explainError(error, config));
        }),
      );
    },
    setMembers: (names) => cluster?.setMembers(names),
    settle: (numbers, outcomes) => store.settle(numbers, outcomes),
    ping: () => {},
    nextPiece: (upload) => fileStorage.nextPiece(upload),
    async reconfigure(config) {
      ownLog?.setLevel(config.logLevel);
      await (await server)?.reconfigure(config);
    },
    renewCertificates: async () => (await server)?.renewCertificates(),
    readGroups: async () => (await server)?.readGroups?.(),
    stop: async () => (await server)?.stop(),
    exit: () => process.exit(0),
  });
  const { call } = channel;
  const store: RemoteStore = new RemoteStore(call, channel.tell);
  const fileStorage = remoteFiles(call);
}

const addressesOf = ({ addresses, inspector, console }: RunningServer): WorkerAddresses => ({
  addresses,
  ...(inspector !== undefined && { inspector }),
  ...(console !== undefined && { console }),
});

/** A worker's log, in which each line names the worker. Standard error is that of the primary. */
function logOf(
  { logLevel: level }: Config,
  { shard }: WorkerSlot,
  { call, tell }: Channel<WorkerCalls, PrimaryCalls>,
): LeveledLog {
  const own = createLog({
    level,
    plain: process.stderr.isTTY,
    destination: { write: (line) => void call('log', line) },
  });
  const log = tapWarnings(own, (warning) => tell('keepWarning', warning));
  const named =
    (line: LogLine): LogLine =>
    (facts, sentence) =>
      line({ worker: shard, ...facts }, sentence);
  return { ...own, debug: named(log.debug), info: named(log.info), warn: named(log.warn), error: named(log.error) };
}
