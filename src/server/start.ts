/** The order in which the parts of a server start; they stop in the opposite one. Not here: the parts (start-*.ts), signals and messages (serve.ts). @module */
import type { Cluster } from '../cluster/node/cluster.ts';
import type { CoreConfig } from '../core/config.ts';
import type { Feature } from '../core/kernel/feature.ts';
import type { Observer } from '../core/kernel/observer.ts';
import type { DisplayNames, Groups } from '../core/groups.ts';
import type { AnyOrder } from '../core/input.ts';
import { keepsNotes } from '../core/shards.ts';
import type { WorkerAddress } from '../runtime/bosh/relay.ts';
import type { Driver } from '../runtime/driver/driver.ts';
import type { KeyAndCertificate } from '../runtime/tls/certificate.ts';
import type { FileStorage } from '../runtime/files/storage.ts';
import type { Log } from '../runtime/log.ts';
import { loginThrottle, type CountAttempt } from '../runtime/logins/throttle.ts';
import { startServer as startRuntime } from '../runtime/server.ts';
import { reshardNotes } from '../stores/reshard.ts';
import { startOperatorServices } from './operator-services.ts';
import { BlockedDomains, BlockList } from './blocked-domains.ts';
import { authoritiesOf, Certificates } from './certificates.ts';
import type { Config } from '../config/config.ts';
import { accountsOf, type Accounts } from './control/accounts.ts';
import { cleanUp } from './cleanup.ts';
import { hasHealthPort, watchingStore, type Engine, type EngineParts, type Phase } from './engine.ts';
import { Files } from './data/files.ts';
import { GroupsKeeper } from './groups.ts';
import type { Health } from './health.ts';
import { LastLogins } from './control/last-logins.ts';
import { reportKeeper } from './control/reports.ts';
import { openQueries, type MachineState } from './monitoring/queries.ts';
import { withWarnings } from './monitoring/warnings.ts';
import { Calls } from './operations/calls.ts';
import type { OperatedServer } from './operations/operation.ts';
import { pageHandler } from './pages/handler.ts';
import { isExposed } from '../config/secret.ts';
import type { Program } from './program-parts.ts';
import { reloadableOf } from './reload.ts';
import type { RunningServer } from './running-server.ts';
import { startAlone } from './start-alone.ts';
import { coreConfigOf, featuresOf, recoveryOf } from './start-core.ts';
import { startNodeprep } from './start-nodeprep.ts';
import { addressesOf, runtimeOptionsOf, throttleOptionsOf } from './start-runtime.ts';
import { openStore, type OpenedStore } from './data/store.ts';
import { collectAfterStart } from './young-generation.ts';
import type { BareJid } from '../../machines/vocabulary.ts';
import { isDisabledMark, readDisabled } from '../core/accounts/disabled.ts';

/** What a server is started with, beside its configuration. */
export interface Surroundings {
  readonly log: Log;
  /** What the program adds that has the server inside it. */
  readonly program?: Program | undefined;
  /** Who watches the machines at work; nobody when left out. */
  readonly observer?: Observer;
  /** The store of the configuration, where it is being opened already. */
  readonly store?: Promise<OpenedStore>;
  /** Where this process is one of several that are the server together. */
  readonly cluster?: Cluster;
  /** False where another process of this machine is there for the operator: it has the control socket and the inspector. */
  readonly servesOperators?: boolean;
  /** Where another process keeps the uploaded files, and the self-signed certificate. */
  readonly fileStorage?: FileStorage;
  readonly ownCertificate?: () => Promise<KeyAndCertificate>;
  /** Where another process counts failed logins, for all workers together. */
  readonly countLogin?: CountAttempt;
  /** Where another process keeps these counts and the recent warnings. */
  readonly machine?: MachineState;
  /** Where other processes take connections on the same ports. */
  readonly worker?: WorkerAddress;
}

/** Starts the server that a configuration describes.
 *  @throws (rejects) when a port can't be opened, or the store or a certificate can't be read; then nothing is left open.
 *  @example
 *  const server = await startServer(parseConfig('{ "memory": true }', 'config.json'), { log });
 *  await server.stop(); */
export async function startServer(config: Config, surroundings: Surroundings): Promise<RunningServer> {
  const store = await (surroundings.store ?? openStore(config, surroundings.log));
  const endings: (() => unknown)[] = surroundings.program?.store === undefined ? [() => store.close()] : [];
  let phase: Phase = 'starting';
  let stopping: Promise<void> | undefined;
  const stop = (): Promise<void> => {
    phase = 'stopping';
    return (stopping ??= cleanUp(...endings));
  };
  try {
    const server = await startParts(config, surroundings, store, { phase: () => phase, atStop: (end) => endings.unshift(end) });
    phase = 'serving';
    return { ...server, stop, ...(store.failure && { failure: store.failure }) };
  } catch (error) {
    await stop().catch(() => {});
    throw error;
  }
}

async function startParts(config: Config, surroundings: Surroundings, store: OpenedStore, { phase, atStop }: Pick<EngineParts, 'phase' | 'atStop'>): Promise<Omit<RunningServer, 'stop'>> {
  const log = withWarnings(surroundings.log);
  const { observer, cluster, servesOperators = true, fileStorage, ownCertificate, program } = surroundings;
  const files = Files.of(config, log, program?.http);
  const recovers = cluster === undefined && !config.memory && keepsNotes(store);
  if (recovers) await reshardNotes(store, 1);
  const coreConfig = {
    ...(await coreConfigOf(config, cluster?.secret)),
    ...(await commandsOf(config)),
    ...(files && { files: files.core }),
    ...(recovers && { recovery: recoveryOf(config, Date.now()) }),
  };
  if (servesOperators && !config.memory && await isExposed(config.data)) log.warn({ directory: config.data }, 'the file system of the data directory has no permissions: every user who can open the directory can read the keys of the server');
  // The core takes asynchronous extensions; to the recorder, which needs only names, they are like others.
  const extensions = (program?.extensions ?? []) as readonly Feature[];
  const features = [...featuresOf(config, program?.authenticator !== undefined), ...extensions];
  const isCounted = hasHealthPort(config) || program?.isCounted === true;
  const isDisabled = async (account: string) => isDisabledMark(await store.perform(readDisabled(account as BareJid)));
  const parts = { coreConfig, features, isCounted, log, servesOperators, isDisabled, phase, atStop };
  const engine = watchingStore(await startEngine(config, cluster, parts), store);
  const health = servesOperators ? await startHealth(config, engine) : undefined;
  atStop(() => health?.close());
  if (observer !== undefined) engine.driven.core.observe?.(observer);
  const lastLogins = new LastLogins(store, log);
  engine.driven.core.observe?.({ ...lastLogins.observer, ...reportKeeper(store, config.domain, log) });
  atStop(() => lastLogins.flush());

  const { secret } = coreConfig;
  const certificates = new Certificates(config, log, ownCertificate);
  let feed: Driver['feed'] = () => {};
  let members: AnyOrder | undefined;
  const regroup = (groups: Groups, names?: DisplayNames): void =>
    feed((members = { type: 'groups.changed', groups, ...(names && { names }) }));
  const add: Accounts['add'] = (account, credentials) => {
    const own = accountsOf(store, server);
    return (engine.accounts?.(own) ?? own).add(account, credentials);
  };
  const ldapHost = { domain: config.domain, store, log, engine, add, regroup };
  const ldap = config.ldap && await (await import('./start-ldap.ts')).startLdap(config.ldap, ldapHost);
  const setGroups = (read: Groups): void => (ldap?.sync ? ldap.sync.setGroups(read) : regroup(read));
  const groups = new GroupsKeeper(config, log, setGroups, servesOperators ? store : undefined);
  // Before the core recovers: restored sessions have their groups' members as contacts already.
  await groups.read();
  let blocks: AnyOrder | undefined;
  const blockList = config.s2s.enabled ? BlockList.of(store, config.domain) : undefined;
  const blocked = new BlockedDomains(blockList, (domains) => feed((blocks = { type: 'domains.blocked', domains })));
  // Likewise, or what a former core has left would go to a blocked domain.
  await blocked.read();
  const onDriver: Engine['driven']['onDriver'] = (driver) => {
    feed = (input) => driver.feed(input);
    engine.driven.onDriver?.(driver);
    for (const order of [members, blocks]) if (order !== undefined) feed(order);
  };
  const throttle = loginThrottle(throttleOptionsOf(config), () => performance.now());
  const { countLogin = throttle } = surroundings;
  const authenticator = program?.authenticator?.(store) ?? ldap?.authenticator;
  const options = {
    ...(await runtimeOptionsOf(config, store, secret, countLogin)),
    ...(authenticator && { authenticator }),
    ...(config.nodeprep === true && { addressMapping: await startNodeprep(config, store) }),
    ...(surroundings.worker && { worker: surroundings.worker }),
    ...(program?.http && { sharedHttp: program.http.kind }),
  };
  const tls = await certificates.read();
  const started = Promise.withResolvers<OperatedServer>();
  const server = await startRuntime({
    performOperation: async (request) => (await adHoc()).performCommand(await started.promise, request),
    ...engine.driven, onDriver, recovers, log, tls, ...options,
    pages: pageHandler(started.promise, countLogin),
    savesSessions: coreConfig.recovery?.acrossRestarts === true,
    ...(files !== undefined && secret !== undefined && { files: files.options(secret, fileStorage) }),
  });
  atStop(() => server.stop());
  files?.listen(server.addresses);

  const { machine = { warnings: () => log.warnings.list(), clearLoginDelay: throttle.clear } } = surroundings;
  const data = config.memory ? undefined : config.data;
  const askNodes = openQueries({ engine, runtime: server, certificates, blocked, machine, data });
  await engine.begin?.();
  if (cluster !== undefined) atStop(blocked.keep(log));
  atStop(groups.keep());
  if (ldap?.sync) atStop(ldap.sync.keep(server));
  if (program === undefined) collectAfterStart(() => server.streams === 0);

  const own = { runtime: server, engine, store, feed, deriveCredentials: options.deriveCredentials };
  let current = config;
  const operated: OperatedServer = { ...own, config: () => current, calls: new Calls(own), askNodes, lastLogins, log };
  started.resolve(operated);

  const addresses = addressesOf(server.addresses);
  // The commands know only the stores that a configuration can name.
  if (servesOperators && !config.memory && program?.store === undefined) {
    const address = addresses.c2s ?? Object.values(addresses)[0];
    atStop(await startOperatorServices(config, { server, engine, store, log, operated }, address));
  }
  const adminConsole = servesOperators && config.console !== undefined
    ? await (await import('./start-console.ts')).startConsole(config.console, operated, { ...options, tls })
    : undefined;
  atStop(() => adminConsole?.stop());
  const renew = (pair: KeyAndCertificate, authorities?: string): void => {
    server.renew(pair, authorities);
    adminConsole?.renew(pair);
  };
  atStop(certificates.keep(renew));
  program?.onStarted(operated);
  return {
    addresses: { ...addresses, ...(health && { health: health.address }) },
    ...(engine.inspector !== undefined && { inspector: engine.inspector }),
    ...(adminConsole && { console: adminConsole.address }),
    async reconfigure(changed) {
      const before = current;
      const commands = await commandsOf(changed);
      current = changed;
      certificates.reconfigure(changed);
      groups.reconfigure(changed);
      feed({ type: 'config.changed', config: { ...reloadableOf(changed), ...commands } });
      await adminConsole?.reconfigure(before, changed);
    },
    renewCertificates: async () => renew(await certificates.read(), (await authoritiesOf(config)).authorities),
    readGroups: () => groups.look().then(() => ldap?.sync?.refresh()),
  };
}

/** Loaded only for a server that has administrators. */
const adHoc = () => import('./control/ad-hoc.ts');

async function commandsOf({ admins = [] }: Config): Promise<Pick<CoreConfig, 'operations'>> {
  return admins.length === 0 ? {} : { operations: (await adHoc()).offeredOperations() };
}

async function startEngine(config: Config, cluster: Cluster | undefined, parts: EngineParts): Promise<Engine> {
  // Loaded only here: one process needs nothing of a cluster.
  return cluster === undefined ? startAlone(config, parts) : (await import('./start-member.ts')).startMember(config, cluster, parts);
}

async function startHealth({ health }: Config, engine: Engine): Promise<Health | undefined> {
  return health === undefined || health.port === false ? undefined : (await import('./health.ts')).openHealth(health.host, health.port, engine);
}
