/** Makes a server of a configuration: the core with its extensions, the store, SASL, the certificate
 *  and the ports. Not here: signals and messages (serve.ts). @module */
import { isIPv6 } from 'node:net';
import type { Cluster } from '../cluster/cluster.ts';
import type { RunningMember } from '../cluster/member.ts';
import { defaultConfig } from '../core/config.ts';
import type { CallsConfig, ComponentConfig, CoreConfig, FederationConfig, PubsubConfig, ResumptionLimits } from '../core/config.ts';
import { standardFeatures } from '../core/features/all.ts';
import { passwordChange, register } from '../core/features/register.ts';
import type { RegistrationLimit } from '../core/features/register.ts';
import type { Feature } from '../core/feature.ts';
import { recorded } from '../core/traces/recording.ts';
import { createCore } from '../core/server.ts';
import type { Core } from '../core/server.ts';
import type { Observer } from '../core/observer.ts';
import { sessionHeader } from '../core/traces/session-trace.ts';
import type { Store } from '../core/store.ts';
import type { Gate } from '../inspector/gate.ts';
import type { Inspector, SharedInspector } from '../inspector/port.ts';
import type { Monitors } from '../monitors/monitors.ts';
import type { ListenerAddress, ListenerKind } from '../runtime/listener.ts';
import type { DriverOptions } from '../runtime/driver.ts';
import type { Log } from '../runtime/log.ts';
import type { Authenticator } from '../runtime/authenticator.ts';
import { saslAuthenticator } from '../runtime/sasl/authenticator.ts';
import { deriveCredentials } from '../runtime/sasl/credentials.ts';
import { startServer as startRuntime } from '../runtime/server.ts';
import { authoritiesOf, Certificates } from './certificates.ts';
import { attend } from './attendance.ts';
import { endAll } from './endings.ts';
import type { ComponentSettings, PubsubSettings, S2sConfig } from './config-federation.ts';
import type { CallsSettings, Config } from './config.ts';
import { Files } from './files.ts';
import { GroupsKeeper } from './groups.ts';
import { openRecord, type RecordFile } from './record.ts';
import { isExposed, keptSecret, makeSecret, readSecret } from './secret.ts';
import type { Addresses, RunningServer } from './serve.ts';
import { openStore, type OpenedStore } from './store.ts';
import { collectAfterStart } from './young-generation.ts';
import { version } from '../version.ts';

/** What is left of a stop after the drain: closing tags, and the store's last answers. */
const stopGraceMs = 5_000;

/** What a server is started with, beside its configuration. */
export interface Surroundings {
  readonly log: Log;
  /** Who watches the machines at work; nobody when left out. */
  readonly observer?: Observer;
  /** The store of the configuration, where it is being opened already. */
  readonly store?: Promise<OpenedStore>;
  /** Where this process is one of several that are the server together. */
  readonly cluster?: Cluster;
  /** False where another process of this machine is there for the operator: it has the control socket and the inspector. */
  readonly isAttended?: boolean;
}

/** Starts the server that a configuration describes.
 *  @throws (rejects) when a port can't be opened, or the store or a certificate can't be read; then nothing is left open.
 *  @example
 *  const server = await startServer(parseConfig('{ "memory": true }', 'config.json'), { log });
 *  await server.stop(); */
export async function startServer(config: Config, { log, observer, cluster, isAttended = true, store: opening = openStore(config, log) }: Surroundings): Promise<RunningServer> {
  const store = await opening;
  let record: RecordFile | undefined;
  let inspector: Inspector | undefined;
  try {
    const files = Files.of(config, log);
    const coreConfig: CoreConfig = { ...(await coreConfigOf(config, cluster)), ...(files && { files: files.core }) };
    if (!config.memory && await isExposed(config.data)) log.warn({ directory: config.data }, 'the file system of the data directory has no permissions: every user who can open the directory can read the keys of the server');
    if (cluster !== undefined) {
      const { RunningMember } = await import('../cluster/member.ts');
      const member = new RunningMember(cluster, (home) => createCore({ ...coreConfig, home }, featuresOf(config)), config.drainTimeoutMs + stopGraceMs);
      if (observer !== undefined) member.observe(observer);
      const server = await listen(config, { core: member, store, log, secret: coreConfig.secret, files, isAttended, membership: { cluster, member } });
      return { ...server, ...(store.failure && { failure: store.failure }) };
    }
    record = openRecordOf(config, coreConfig, log);
    const core = createCore(coreConfig, featuresOf(config));
    const watched = record === undefined ? core : recorded(core, record.write, { keepBodies: config.record.bodies });
    if (observer !== undefined) watched.observe(observer);
    const monitors = config.monitors ?? config.inspector.port !== false ? await monitored(watched, log) : undefined;
    const looked = await inspected(config, monitors?.core ?? watched, monitors);
    inspector = looked.inspector;
    const server = await listen(config, { core: looked.core, store, log, secret: coreConfig.secret, files, isAttended });
    const stop = (): Promise<void> => endAll(() => server.stop(), () => inspector?.stop(), () => record?.close());
    return { ...server, stop, ...(inspector && { inspector: inspector.address }), ...(store.failure && { failure: store.failure }) };
  } catch (error) {
    await endAll(() => inspector?.stop(), () => record?.close(), () => store.close()).catch(() => {});
    throw error;
  }
}

/** Holds the theorems against a core; a broken one is a line of the log. */
async function monitored(core: Core, log: Log): Promise<Monitors> {
  const monitors = await import('../monitors/monitors.ts');
  return new monitors.Monitors(core, { onViolation: ({ theorem, sentence, steps }) => log.error({ theorem, steps }, `a theorem is broken: ${sentence}`) });
}

/** The core, and the inspector that looks at it where there is one. */
async function inspected({ inspector: { host, port, bodies } }: Config, core: Core, monitors: Monitors | undefined): Promise<{ readonly core: Core; readonly inspector?: Inspector }> {
  if (port === false) return { core };
  // Loaded only here: a server that nobody can look at needs none of it, and the rest is for whoever comes to look.
  const [{ Recorder }, { loadedLater, openPort }] = await Promise.all([import('../inspector/recorder.ts'), import('../inspector/port.ts')]);
  const recorder = new Recorder(core, { keepBodies: bodies });
  const load = async (gate: Gate): Promise<SharedInspector> => {
    const [{ inspectorBehind }, { counterexamples }] = await Promise.all([import('../inspector/server.ts'), import('./counterexamples.ts')]);
    return inspectorBehind(gate, { recorder, path: '/', traces: { ...counterexamples() }, ...(monitors && { monitors }) });
  };
  return { core: recorder.core, inspector: await openPort({ host, port }, () => loadedLater(load)) };
}

/** The file that sessions are recorded into, if they are. */
function openRecordOf(config: Config, coreConfig: CoreConfig, log: Log): RecordFile | undefined {
  const { directory, bodies, maxBytes } = config.record;
  if (directory === undefined) return undefined;
  const registration = registrationOf(config);
  const header = sessionHeader({ config: coreConfig, features: featuresOf(config), keepBodies: bodies, ...(registration && { registration }) });
  return openRecord({ directory, maxBytes, header, log });
}

/** What a server has when it begins to listen. */
interface Made {
  readonly core: DriverOptions['core'];
  readonly membership?: { readonly cluster: Cluster; readonly member: RunningMember };
  readonly isAttended: boolean;
  readonly store: Store;
  readonly log: Log;
  readonly secret: string | undefined;
  readonly files: Files | undefined;
}

async function listen(config: Config, { core, store, log, secret, files, isAttended, membership }: Made): Promise<RunningServer> {
  const { auth, domain, limits } = config;
  const certificates = new Certificates(config, log);
  const server = await startRuntime({
    core,
    store,
    authenticator: authenticatorOf(config, store, secret),
    deriveCredentials: (password) => deriveCredentials(password, auth.iterations),
    log,
    domain,
    limits,
    listeners: listenersOf(config),
    tls: await certificates.read(),
    requireTls: config.tls.required,
    insecurePlain: config.insecurePlain,
    webSocket: config.webSocket,
    s2s: { targets: config.s2s.targets, ...(await authoritiesOf(config)) },
    ...(membership && { onDriver: (driver) => void (membership.member.feed = (input) => driver.feed(input)) }),
    stopTimeoutMs: config.drainTimeoutMs + stopGraceMs,
    ...(files !== undefined && secret !== undefined && { files: files.options(secret) }),
  });
  files?.listen(server.addresses);
  const unkeep = certificates.keep((pair) => server.renew(pair));
  const groups = new GroupsKeeper(config, log, (members) => server.setGroups(members));
  await groups.read().then(() => membership?.cluster.begin(membership.member)).catch(async (error: unknown) => {
    await server.stop();
    throw error;
  });
  const stop = (): Promise<void> => endAll(() => membership?.cluster.leave(), () => server.stop(), () => membership?.cluster.end());
  const ungroup = groups.keep();
  collectAfterStart(() => server.streams === 0);
  const addresses = addressesOf(server.addresses);
  const leave = config.memory || !isAttended ? async () => {} : await attend(config, server, store, addresses.c2s ?? Object.values(addresses)[0], log).catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  return {
    addresses,
    stop: () => endAll(unkeep, ungroup, leave, stop, () => store.close()),
    async renewCertificates() {
      server.renew(await certificates.read(), (await authoritiesOf(config)).authorities);
    },
    readGroups: () => groups.look(),
  };
}

function authenticatorOf({ auth }: Config, store: Store, secret: string | undefined): Authenticator {
  const { anonymous, mechanisms, iterations, downgradeProtection = true, tokenDays = 21, tokenLimit = 50 } = auth;
  return saslAuthenticator({
    store, anonymous, iterations, downgradeProtection, tokenLimit,
    mechanisms: anonymous ? [...mechanisms, 'ANONYMOUS'] : mechanisms,
    tokenLifetimeMs: tokenDays * 86_400_000,
    ...(secret !== undefined && tokenDays > 0 && { secret }),
  });
}

async function coreConfigOf(config: Config, cluster: Cluster | undefined): Promise<CoreConfig> {
  const { domain, limits, drainTimeoutMs, unauthenticatedTimeoutMs, offline, archive, pubsub, push, memory, data, rooms, s2s, privacy, resumption, streamManagement = true, strangersMayAsk = false, calls, contacts, admins = [] } = config;
  const forCalls = calls && await callsOf(calls);
  const { registrationsPerHour: _, ...accounts } = config.accounts;
  const delays = {
    ...defaultConfig.delays, drainTimeout: drainTimeoutMs, unauthenticatedTimeout: unauthenticatedTimeoutMs, closeTimeout: limits.closeTimeoutMs,
    linkTimeout: s2s.waitMs, idleTimeout: s2s.idleMs,
    ...(resumption !== undefined && { resumptionTimeout: resumption.seconds * 1000 }),
  };
  return {
    ...defaultConfig,
    ...accounts,
    privacy,
    domain,
    software: { name: 'Waystate', version },
    delays,
    offlineLimit: offline.limit,
    asideTime: offline.asideDays * 86_400_000,
    ...(archive !== undefined && { archive: { accounts: archive.accounts, rooms: archive.rooms, time: archive.days * 86_400_000 } }),
    ...(push !== undefined && { push }),
    ...(config.pushText && { pushText: config.pushText }),
    ...(pubsub?.enabled === true && { pubsub: pubsubOf(pubsub, config) }),
    secret: cluster?.secret ?? (memory ? makeSecret() : await keptSecret(data)),
    components: await Promise.all(config.components.map(componentOf)),
    ...(forCalls && { calls: forCalls }),
    ...(contacts && { contacts }),
    startedAt: Date.now(),
    strangersMayAsk,
    ...(admins.length > 0 && { admins }),
    streamManagement,
    // A page has up to three bytes for each character.
    pageLength: Math.min(262_144, Math.floor(limits.maxQueuedBytes / 3)),
    ...(resumption !== undefined && { resumption: resumptionOf(resumption) }),
    ...(rooms.domain !== false && { rooms: { ...rooms, domain: rooms.domain } }),
    ...(s2s.enabled && { federation: federationOf(s2s) }),
  };
}

const pubsubOf = ({ domain, nodeLimit, itemLimit, itemLength }: PubsubSettings, { without = [] }: Config): PubsubConfig => ({
  ...(typeof domain === 'string' && { domain }),
  limits: { nodes: nodeLimit, items: itemLimit, itemCharacters: itemLength },
  convertsAvatars: !without.includes('avatar-conversion'),
  convertsBookmarks: !without.includes('bookmark-conversion'),
});

const resumptionOf = ({ longestSeconds, sessions, queueBytes, waitingBytes }: Required<Config>['resumption']): Partial<ResumptionLimits> =>
  ({ longest: longestSeconds * 1000, sessions, queue: queueBytes, waiting: waitingBytes });

async function componentOf({ domain, secret = '', secretFile }: ComponentSettings): Promise<ComponentConfig> {
  return { domain, secret: secretFile === undefined ? secret : await secretIn(secretFile, `the component ${domain}`) };
}

async function callsOf({ host, ports: { plain, tls }, secretFile, secret: given }: CallsSettings): Promise<CallsConfig | undefined> {
  if (host === undefined) return undefined;
  const secret = secretFile === undefined ? given : await secretIn(secretFile, 'the server for calls');
  return { host, port: plain, ...(tls !== false && { tlsPort: tls }), ...(secret !== undefined && { secret }) };
}

async function secretIn(file: string, of: string): Promise<string> {
  const read = await readSecret(file);
  if (read === '') throw new Error(`The secret of ${of} is missing: ${file} (secretFile) is empty.`);
  return read;
}

function federationOf({ allow, deny, requireTls, dialback, queueLimit, linkLimit, unacknowledgedLimit }: S2sConfig): FederationConfig {
  return { deny, tlsRequired: requireTls, dialback, queueLimit, linkLimit, ...(unacknowledgedLimit !== undefined && { unacknowledgedLimit }), ...(allow && { allow }) };
}

function featuresOf(config: Config): readonly Feature[] {
  return [...standardFeatures.filter(({ name }) => config.without?.includes(name) !== true), config.registration ? register(registrationOf(config)) : passwordChange];
}

/** What limits registration; undefined when it is off, or open to all. */
function registrationOf({ registration, openRegistration, accounts: { registrationsPerHour } }: Config): RegistrationLimit | undefined {
  return registration && !openRegistration ? { accounts: registrationsPerHour, perMs: 3_600_000 } : undefined;
}

const kinds: readonly ListenerKind[] = ['c2s', 'c2sTls', 'http', 'https', 's2s', 's2sTls', 'component'];

function listenersOf({ host, componentHost, ports }: Config): readonly ListenerAddress[] {
  return kinds.flatMap((kind) => {
    const port = ports[kind];
    return port === false ? [] : (kind === 'component' ? componentHost : host).map((address) => ({ kind, host: address, port }));
  });
}

/** The first address of each kind. */
function addressesOf(listening: readonly ListenerAddress[]): Addresses {
  const first = (kind: ListenerKind): Partial<Record<ListenerKind, string>> => {
    const found = listening.find((address) => address.kind === kind);
    return found === undefined ? {} : { [kind]: `${isIPv6(found.host) ? `[${found.host}]` : found.host}:${found.port}` };
  };
  return Object.assign({}, ...kinds.map(first)) as Addresses;
}
