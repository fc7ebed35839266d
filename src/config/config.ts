/** The configuration of a server: defaults, under the file, under the options of the command line.
 *  The keys and their defaults are in config.schema.json, what is wrong with a value is said by
 *  config-check.ts; here they become the one value that the server is started with. @module */
import { resolve } from 'node:path';
import type { AccountLimits, ContactAddresses, PrivacyLimits } from '../core/config.ts';
import type { Groups } from '../core/groups.ts';
import { parseBare, prepareDomainpart } from '../core/stanzas/jid.ts';
import { isLoopback } from '../runtime/address.ts';
import type { Limits } from '../runtime/limits.ts';
import type { ProxyProtocolOptions } from '../runtime/listeners/listener.ts';
import { addressesOf, isLoopbackOnly } from './addresses.ts';
import { checkSource, conflict } from './config-check.ts';
import { consoleOf, type ConsoleSettings, type WrittenConsole } from './config-console.ts';
import { ConfigError } from './config-error.ts';
import { otherDomains, type OtherDomains, type WrittenDomains } from './config-federation.ts';
import { defaultsWithJwt, jwtOf, type JwtSettings } from './config-jwt.ts';
import { checkLandingPage, ldapOf, type InvitationSettings, type LdapSettings } from './config-logins.ts';
import { nodesOf, type NodesSettings, type WrittenNodes } from './config-nodes.ts';
import { refuseEqualPorts } from './config-ports.ts';
import { configKeys } from './config-schema.ts';
import { fileSource, optionSource, settingsText, wholeFile } from './config-source.ts';
import type { ConfigSource, JsonObject } from './config-source.ts';
import { checkStoreKeys, storeIn } from './config-store.ts';
import { asMeant, type Warn } from './config-typed.ts';
import { webhooksOf, type WebhookSettings } from './config-webhooks.ts';
import { environmentSources, misspelledVariables } from './environment.ts';

/** A port to listen on; 0 is any free one, false is none. */
export type Port = number | false;

/** How much is logged. */
export type LogLevel = 'silent' | 'fatal' | 'error' | 'warn' | 'info' | 'debug' | 'trace';

/** Everything a server needs to know, complete and checked. `docs/reference/config.md` has a row for
 *  each key.
 *  @public */
export interface Config extends OtherDomains {
  /** Prepared (RFC 7622 §3.2). */
  readonly domain: string;
  /** The addresses to listen on: IPv4 or IPv6, never a name. */
  readonly host: readonly string[];
  /** The addresses on which `ports.http` listens; those of `host` unless given. */
  readonly httpHost?: readonly string[];
  /** Where `ports.component` is open. */
  readonly componentHost: readonly string[];
  readonly ports: {
    readonly c2s: Port; readonly c2sTls: Port; readonly http: Port; readonly https: Port;
    /** Both false where there are no other servers. */
    readonly s2s: Port; readonly s2sTls: Port;
    readonly component: Port;
  };
  /** The absolute path of the data directory; with `memory` nothing may be written there. */
  readonly data: string;
  readonly memory: boolean;
  /** With `url` it is in PostgreSQL, unless `memory` is set; `passwordFile` is an absolute path. */
  readonly store: { readonly synchronous: 'full' | 'normal'; readonly url?: string; readonly passwordFile?: string; readonly patienceMs?: number };
  /** How many processes serve clients; one unless given. */
  readonly workers?: number | 'auto';
  /** Only where the server is one node of a cluster. */
  readonly nodes?: NodesSettings;
  /** Both files or neither; absolute paths. */
  readonly tls: {
    readonly keyFile?: string;
    readonly certFile?: string;
    readonly minVersion: 'TLSv1.2' | 'TLSv1.3';
    /** TLS before authentication on loopback too. */
    readonly required: boolean;
  };
  /** Only behind proxies that send a PROXY header. */
  readonly proxyProtocol?: ProxyProtocolOptions;
  readonly webSocket: {
    readonly behindProxy: boolean; readonly origins?: readonly string[]; readonly url?: string;
    readonly trustedProxies?: readonly string[];
  };
  /** Off unless given. */
  readonly bosh?: { readonly enabled: boolean; readonly url?: string };
  readonly auth: {
    readonly mechanisms: readonly string[]; readonly anonymous: boolean; readonly iterations: number;
    readonly downgradeProtection?: boolean; readonly tokenDays?: number; readonly tokenLimit?: number;
    readonly freeFailures?: number; readonly maxDelayMs?: number;
  };
  /** Only where a directory checks the passwords. */
  readonly ldap?: LdapSettings;
  /** Only where an application's tokens are taken in place of passwords. */
  readonly jwt?: JwtSettings;
  /** Off unless given. */
  readonly invitations?: InvitationSettings;
  readonly insecurePlain: boolean;
  /** Set also when `openRegistration` is. */
  readonly registration: boolean;
  readonly openRegistration: boolean;
  /** Unless it is given, true on a new store, and false on one that an earlier release has created. */
  readonly strangersMayAsk?: boolean;
  /** Whether the names of accounts and rooms have the further spellings of RFC 6122; off unless given. */
  readonly nodeprep?: boolean;
  /** Members by the name of their group, or the absolute path of a file with them. */
  readonly groups?: string | Groups;
  /** Prepared, and of the domain. */
  readonly admins?: readonly string[];
  /** What one account may grow to, and how many may be made from one address in an hour. */
  readonly accounts: AccountLimits & {
    readonly registrationsPerHour: number; readonly strangerMessagesPerHour?: number;
  };
  readonly streamManagement?: boolean;
  /** How long clients may be away and come back, and how much is kept for them. */
  readonly resumption?: {
    readonly seconds: number; readonly longestSeconds: number; readonly pushSeconds: number; readonly sessions: number;
    readonly queueBytes: number; readonly waitingBytes: number; readonly acrossRestarts?: boolean;
  };
  readonly privacy: PrivacyLimits;
  readonly limits: Limits;
  readonly drainTimeoutMs: number;
  readonly unauthenticatedTimeoutMs: number;
  /** Two minutes where neither this nor `unauthenticatedTimeoutMs` is given. */
  readonly slowLoginTimeoutMs?: number;
  readonly offline: { readonly limit: number; readonly asideDays: number; readonly waitMs?: number | false };
  /** The accounts whose archived messages don't wait for a client. */
  readonly archiveOnly?: readonly string[];
  /** Whose messages are archived, and for how long. */
  readonly archive?: { readonly accounts: boolean; readonly rooms: boolean; readonly days: number | false };
  /** Whether telephones are woken. */
  readonly push?: boolean;
  readonly pushText?: readonly string[];
  /** Small extensions that are left out, by name. */
  readonly without?: readonly string[];
  /** The STUN and TURN server that clients are told of; none without a host. It has at most one of the two secrets. */
  readonly calls?: CallsSettings;
  readonly contacts?: ContactAddresses;
  /** Only where events are sent to an application. */
  readonly webhooks?: WebhookSettings;
  /** Every session is recorded when there is a directory; an absolute path. */
  readonly record: { readonly directory?: string; readonly bodies: boolean; readonly maxBytes: number };
  /** `port` is false when it is off; 0 is any free one. */
  readonly inspector: { readonly host: string; readonly port: Port; readonly bodies: boolean };
  /** Only where the console is on. */
  readonly console?: ConsoleSettings;
  /** Health, readiness and metrics over HTTP; off unless given. */
  readonly health?: { readonly host: string; readonly port: Port };
  /** Whether the theorems are held against the server while it runs; as the inspector unless given. */
  readonly monitors?: boolean;
  readonly logLevel: LogLevel;
}

/** Which server helps clients to call each other.
 *  @public */
export interface CallsSettings {
  readonly host?: string;
  readonly ports: { readonly plain: number; readonly tls: number | false };
  readonly secret?: string;
  /** An absolute path. */
  readonly secretFile?: string;
}

/** The settings that the command line gives. */
export interface ConfigArguments {
  /** The configuration file, if one was named. */
  readonly file?: string;
  /** What the options set, in the shape of the file. */
  readonly options: JsonObject;
  /** The option behind each key, for the messages. */
  readonly flags: ReadonlyMap<string, string>;
  /** Environment variables, of which those such as `WAYSTATE__DOMAIN` set keys: over the file, and under the options.
   *  None is read unless given. */
  readonly env?: Readonly<Record<string, string | undefined>>;
}

/** Reads and checks a configuration file, with options that override its keys as those of the command line do.
 *  @param warn is told of each setting that is valid, but probably not what was meant.
 *  @throws ConfigError for the first mistake.
 *  @example
 *  import { writeFileSync } from 'node:fs';
 *  writeFileSync('config.json', '{ "domain": "example.org" }');
 *  loadConfig({ file: 'config.json', options: { memory: true } }).rooms.domain; // 'rooms.example.org'
 *  @public */
export function loadConfig(given: Partial<ConfigArguments> = {}, warn?: (sentence: string) => void): Config {
  const args = { options: {}, flags: new Map<string, string>(), ...given };
  const { env = {} } = args;
  for (const sentence of misspelledVariables(env)) warn?.(sentence);
  const overrides = [...environmentSources(env), optionSource(args.options, args.flags)];
  return combine([...sourcesIn(args.file), ...overrides.map(withoutMemoryBelow)], warn);
}

/** `--data` or `--store` takes the place of a file's `memory`, as `--memory` does that of its `data`. */
function withoutMemoryBelow(source: ConfigSource): ConfigSource {
  const { value } = source;
  return 'data' in value || 'url' in storeIn(value) ? { ...source, value: { memory: false, ...value } } : source;
}

/** Reads a configuration file, if one is named.
 *  @internal */
export const sourcesIn = (file: string | undefined): readonly ConfigSource[] =>
  file === undefined ? [] : [fileSource(readText(file), file)];

/** The configuration that the text of a file describes.
 *  @param text JSON with comments.
 *  @param fileName what the messages call the file; relative paths begin in its directory.
 *  @throws ConfigError for the first mistake.
 *  @example
 *  parseConfig('{ "domain": "example.org" } // all else by default', 'config.json').ports.c2s; // 5222
 *  @public */
export const parseConfig = (text: string, fileName: string): Config => combine([fileSource(text, fileName)]);

/** Lays the sources over the defaults, the last one on top.
 *  @internal */
export function combine(sources: readonly ConfigSource[], warn: Warn = () => {}): Config {
  for (const source of sources) checkSource(source);
  for (const source of sources) checkStoreKeys(source);
  const given = sources.map((source) => withAbsolutePaths(asMeant(source, warn))).reduce(merge);
  const { $schema, nodes, ldap, jwt, httpHost, console: writtenConsole, proxyProtocol, webhooks, ...settings } =
    [defaults(), 'jwt' in given ? defaultsWithJwt(given['jwt'] as JsonObject) : {}, given].reduce(merge);
  const config = settings as unknown as Written;
  const domain = prepareDomainpart(config.domain) ?? config.domain;
  const host = addressesOf(config.host, domain);
  const proxies = proxyProtocol as Partial<ProxyProtocolOptions> | undefined;
  const hosts = {
    host,
    ...(httpHost !== undefined && { httpHost: addressesOf(httpHost as Hosts, domain) }),
    ...(proxies?.trustedProxies && { proxyProtocol: { ...proxies, trustedProxies: proxies.trustedProxies } }),
  };
  const others = otherDomains({ ...config, domain }, sources);
  const isAtHome = domain === 'localhost' && isLoopbackOnly(hosts);
  const inspector = inspectorOf(config.inspector, isAtHome);
  // An operator who has turned the inspector off gets no other port unasked.
  const hasConsoleByDefault = isAtHome && inspector.port !== false;
  const complete: Config = {
    ...config,
    ...others,
    ...webhooksOf(webhooks as WebhookSettings, sources),
    ...nodesOf(nodes as WrittenNodes, config, sources),
    ...jwtOf(jwt as JwtSettings, config, sources, warn),
    ...ldapOf(ldap as LdapSettings, config, sources),
    domain,
    ports: others.s2s.enabled ? config.ports : { ...config.ports, s2s: false, s2sTls: false },
    ...hosts,
    componentHost: componentHostOf(config.componentHost, host),
    data: resolve(sources[0]?.directory ?? '', config.data),
    admins: accountsOf('admins', config.admins, domain, sources),
    ...(config.archiveOnly && { archiveOnly: accountsOf('archiveOnly', config.archiveOnly, domain, sources) }),
    ...(config.pushText && { pushText: accountsOf('pushText', config.pushText, domain, sources) }),
    // An operator who has chosen a time for logins gets no other unasked.
    ...(sources.every(({ value }) => value['unauthenticatedTimeoutMs'] === undefined)
      && { slowLoginTimeoutMs: config.slowLoginTimeoutMs ?? 120_000 }),
    registration: config.registration || config.openRegistration,
    inspector,
    ...consoleOf(writtenConsole as WrittenConsole, config, hasConsoleByDefault, sources),
  };
  refuseInsecurePlain(complete, sources);
  refuseTwoSecrets(complete, sources);
  checkLandingPage(complete, sources);
  refuseNoMechanism(complete, sources);
  refuseRecordOfCluster(complete, sources);
  refuseEqualPorts(complete, sources);
  return complete;
}

type Hosts = string | readonly string[];

/** What is given of the configuration and its defaults. */
type Written = Omit<Config, 'host' | 'componentHost' | 'inspector' | keyof OtherDomains> & WrittenDomains & {
  readonly inspector: WrittenInspector;
  readonly host?: string | readonly string[];
  readonly componentHost?: string | readonly string[];
};

/** Components are mostly on the same machine, and have no TLS. */
function componentHostOf(given: string | readonly string[] | undefined, host: readonly string[]): readonly string[] {
  const own = host.filter(isLoopback);
  return given === undefined && own.length > 0 ? own : addressesOf(given ?? 'localhost', 'localhost');
}

/** An account of another server is not ours to trust: its server could log in as it. */
function accountsOf(
  key: 'admins' | 'archiveOnly' | 'pushText',
  accounts: readonly string[] = [],
  domain: string,
  sources: readonly ConfigSource[],
): readonly string[] {
  const prepared = accounts.map((account) => parseBare(account) ?? account);
  const stranger = prepared.findIndex((account) => !account.endsWith(`@${domain}`));
  const source = sources.findLast(({ value }) => value[key] !== undefined);
  if (stranger >= 0 && source !== undefined) conflict(source, [key, stranger], `is no account of ${domain}`, 'Name an account of the domain, or remove the entry.');
  return prepared;
}

interface WrittenInspector {
  readonly enabled?: boolean;
  readonly host: string;
  readonly port?: Port;
  readonly bodies: boolean;
}

/** Whoever asks for a port asks for the inspector; for a server that only this machine can reach it is there unasked. */
function inspectorOf({ enabled, host, port, bodies }: WrittenInspector, isAtHome: boolean): Config['inspector'] {
  const isWanted = enabled ?? (port !== undefined || isAtHome);
  return { host, bodies, port: isWanted ? port ?? 0 : false };
}

/** Mechanisms none of which any of the ports could offer (sasl/authenticator.ts) would let nobody in. */
function refuseNoMechanism({ auth, insecurePlain, ports, webSocket }: Config, sources: readonly ConfigSource[]): void {
  const source = sources.findLast(({ value }) => isObject(value['auth']) && 'mechanisms' in value['auth']);
  const overTls = ports.c2s !== false || ports.c2sTls !== false || ports.https !== false;
  if (source === undefined || auth.anonymous || overTls || ports.http === false) return;
  const usable = auth.mechanisms.filter((name) => !name.endsWith('-PLUS') && (name !== 'PLAIN' || webSocket.behindProxy || insecurePlain));
  if (usable.length > 0) return;
  conflict(source, ['auth', 'mechanisms'], 'has no mechanism that the server can offer on ports.http, the only open port', 'Add SCRAM-SHA-256, or open another port.');
}

/** A trace is replayed on one core, and what homes tell each other is never written down. */
function refuseRecordOfCluster({ workers = 1, nodes }: Config, sources: readonly ConfigSource[]): void {
  const source = sources.findLast(({ value }) => isObject(value['record']) && 'directory' in value['record']);
  if (source !== undefined && (workers !== 1 || nodes !== undefined)) conflict(source, ['record', 'directory'], `needs one process, and contradicts ${nodes === undefined ? 'workers' : 'nodes'}`, 'Keep one of them.');
}

function refuseTwoSecrets({ calls }: Config, sources: readonly ConfigSource[]): void {
  const source = sources.findLast(({ value }) => isObject(value['calls']) && 'secret' in value['calls']);
  if (source !== undefined && calls?.secretFile !== undefined) conflict(source, ['calls', 'secret'], 'contradicts calls.secretFile', 'Keep one of them.');
}

function refuseInsecurePlain(config: Config, sources: readonly ConfigSource[]): void {
  const open = config.host.find((address) => !isLoopback(address));
  const source = sources.findLast(({ value }) => value['insecurePlain'] === true);
  if (!config.insecurePlain || !source) return;
  if (config.proxyProtocol) conflict(source, ['insecurePlain'], 'contradicts proxyProtocol', 'Keep one of them.');
  if (open === undefined) return;
  const problem = `would allow unencrypted passwords on ${open}, which is not a loopback address`;
  conflict(source, ['insecurePlain'], problem, 'Set host to 127.0.0.1, or remove insecurePlain.');
}

function defaults(): JsonObject {
  const nest = (path: readonly string[], value: unknown): JsonObject => {
    const [name = '', ...rest] = path;
    return { [name]: rest.length > 0 ? nest(rest, value) : value };
  };
  return [...configKeys]
    .filter(([, node]) => node.default !== undefined)
    .map(([key, node]) => nest(key.split('.'), structuredClone(node.default)))
    .reduce(merge, {});
}

function merge(under: JsonObject, over: JsonObject): JsonObject {
  const both = Object.entries(over).map(([key, value]) => {
    const below = under[key];
    return [key, isObject(below) && isObject(value) ? merge(below, value) : value] as const;
  });
  return { ...under, ...Object.fromEntries(both) };
}

const isObject = (value: unknown): value is JsonObject => typeof value === 'object' && value !== null && !Array.isArray(value);

function withAbsolutePaths({ value, directory }: ConfigSource): JsonObject {
  const absolute = (object: JsonObject, ...keys: string[]): JsonObject => {
    const paths = keys.filter((key) => key in object).map((key) => [key, resolve(directory, String(object[key]))] as const);
    return { ...object, ...Object.fromEntries(paths) };
  };
  const { tls, record, s2s, components, calls, nodes, ldap, jwt } = value;
  return {
    ...absolute(value, 'data'),
    ...(typeof value['groups'] === 'string' && absolute(value, 'groups')),
    store: absolute(storeIn(value), 'passwordFile'),
    ...(isObject(tls) && { tls: absolute(tls, 'keyFile', 'certFile') }),
    ...(isObject(calls) && { calls: absolute(calls, 'secretFile') }),
    ...(isObject(nodes) && { nodes: absolute(nodes, 'secretFile', 'caFile', 'clientCertFile', 'clientKeyFile') }),
    ...(isObject(ldap) && { ldap: absolute(ldap, 'caFile', 'bindPasswordFile') }),
    ...(isObject(jwt) && { jwt: absolute(jwt, 'secretFile', 'keyFile') }),
    ...(isObject(s2s) && { s2s: absolute(s2s, 'ca') }),
    ...(Array.isArray(components) && { components: components.map((component: JsonObject) => absolute(component, 'secretFile')) }),
    ...(isObject(value['webhooks']) && { webhooks: absolute(value['webhooks'], 'secretFile') }),
    ...(isObject(record) && { record: absolute(record, 'directory') }),
  };
}

function readText(file: string): string {
  try {
    return settingsText(file);
  } catch (error) {
    if (error instanceof ConfigError) throw error;
    const problem = `cannot be read (${(error as NodeJS.ErrnoException).code ?? 'unknown error'})`;
    throw new ConfigError({ code: 'config-unreadable', key: '', problem, hint: 'Check the path.' }, wholeFile(file));
  }
}
