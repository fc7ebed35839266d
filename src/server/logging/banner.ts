/** What a person reads when the server has started: where to connect, how to get in, how to go on.
 *  @module */
import { relative, sep } from 'node:path';
import { isLoopback } from '../../runtime/address.ts';
import { readsProxyHeader } from '../../runtime/listeners/proxies.ts';
import { httpHostOf } from '../../config/addresses.ts';
import type { Config, ConfigArguments } from '../../config/config.ts';
import type { Addresses, Links, RunningServer } from '../running-server.ts';
import { placeOf } from '../data/store.ts';

/** How the command line was started, as far as commands that are shown must repeat it. */
export interface Invocation {
  /** What stands before the command, such as `npm run waystate --`. */
  readonly program: string;
  /** The options that name the same store. */
  readonly storeOptions: readonly string[];
}

/** The links of the first domain, and those of the further ones. */
export type AllLinks = Links & { readonly domains?: RunningServer['domains'] };

/** The text shown once the server listens.
 *  @param addresses where it really listens, in `host:port` form, and the links to its pages. */
export function banner(
  config: Config, addresses: Addresses & AllLinks, version: string, invocation: Invocation,
): string {
  // Off loopback a WebSocket without TLS is refused, unless a proxy is in front (RFC 7395 §6).
  const plainWebSocket =
    config.webSocket.behindProxy
    || (httpHostOf(config).every(isLoopback) && !readsProxyHeader(config.proxyProtocol, 'http'));
  const rows: Row[] = [
    ['Clients', addresses.c2s && `${addresses.c2s} (STARTTLS)`],
    ['Clients', addresses.c2sTls && `${addresses.c2sTls} (TLS from the start)`],
    ['WebSocket', plainWebSocket && addresses.http && `ws://${addresses.http}/xmpp-websocket`],
    ['WebSocket', addresses.https && `wss://${addresses.https}/xmpp-websocket`],
    ['BOSH', config.bosh?.enabled && plainWebSocket && addresses.http && `http://${addresses.http}/http-bind`],
    ['BOSH', config.bosh?.enabled && addresses.https && `https://${addresses.https}/http-bind`],
    ['Servers', addresses.s2s && `${addresses.s2s} (STARTTLS)`],
    ['Servers', addresses.s2sTls && `${addresses.s2sTls} (TLS from the start)`],
    ['Transfers', addresses.transferProxy && `${addresses.transferProxy} (XEP-0065)`],
    ['Components', addresses.component && `${addresses.component} (XEP-0114)`],
    ['Rooms', config.rooms.domain],
    ...linkRows(addresses),
    ['Health', addresses.health && `http://${addresses.health}/health, /ready, /metrics`],
    ...ownRows(config, invocation),
    ['Next steps', 'docs/start.md'],
  ];
  const further = (config.domains ?? []).flatMap((own) => {
    const links = addresses.domains?.find(({ domain }) => domain === own.domain) ?? {};
    const ofDomain: Row[] = [['Rooms', own.rooms.domain], ...linkRows(links), ...ownRows(own, invocation)];
    if (own.auth.anonymous && !own.memory) ofDomain.push(['Guests', 'anybody can log in without an account']);
    return ['', `It also serves ${own.domain}.`, '', ...linesOf(ofDomain)];
  });
  const lines = [...linesOf(rows), ...further];
  return [`Waystate ${version} serves ${config.domain}.`, '', ...lines, '', ...warnings(config), 'Press Ctrl-C to stop the server.'].join('\n');
}

/** The text of `--demo`, which has one link. */
export const demoBanner = (link: string, version: string): string =>
  [
    `Waystate ${version} runs a demo, in memory and for this machine only. Juliet and Romeo chat here:`,
    `  ${link}`,
    'Press Ctrl-C to stop the server.',
  ].join('\n\n');

/** The banner's lines for the links, which are shown again when a new worker has new tokens. */
export const linkLines = ({ domains = [], ...first }: AllLinks): readonly string[] => [
  ...linesOf(linkRows(first)),
  ...domains.flatMap((links) => linesOf(linkRows(links)).map((line) => `${line} (${links.domain})`)),
];

type Row = readonly [name: string, text: string | false | undefined];

/** The inspector comes first, since scripts may take the first token of the banner for its token. */
const linkRows = (links: Links): readonly Row[] => [['Inspector', links.inspector], ['Console', links.console]];

const ownRows = (config: Config, invocation: Invocation): readonly Row[] => [
  ['Certificate', config.tls.certFile ?? 'self-signed: your client asks once whether to trust it'],
  ['Stored in', config.memory ? 'memory: all data is lost when the server stops' : placeOf(config)],
  ['Files in', !config.memory && config.store.url !== undefined && config.data],
  ['Accounts', accountsLine(config, invocation)],
];

const linesOf = (rows: readonly Row[]): readonly string[] =>
  rows.filter(([, text]) => text).map(([name, text]) => `  ${name.padEnd(12)}${text}`);

function accountsLine(config: Config, { program, storeOptions }: Invocation): string {
  const add = [program, 'account add', `juliet@${config.domain}`, ...storeOptions].join(' ');
  const register = `register at ${config.domain} from your client`;
  if (config.jwt !== undefined) return `created at the first login with a JWT of ${config.jwt.issuer}`;
  if (!config.memory) return config.registration ? `${register}, or: ${add}` : add;
  if (config.registration) return register;
  if (config.auth.anonymous) return 'not needed: anybody can log in';
  return 'none, and nobody can create one: start with --open-registration or --data';
}

function warnings(config: Config): readonly string[] {
  const { insecurePlain, s2s, ports, componentHost, webSocket } = config;
  const exposed = httpHostOf(config).filter((address) => !isLoopback(address));
  const sentences = [
    webSocket.behindProxy && ports.http !== false && exposed.length > 0
      && `  ports.http accepts unencrypted passwords on ${exposed.join(', ')} (webSocket.behindProxy): `
        + 'make sure that only the proxy can reach it, for example with httpHost.',
    config.jwt !== undefined && ports.http !== false && exposed.length === 0 && !webSocket.behindProxy && !insecurePlain
      && '  ports.http accepts no JWT, since it has no TLS: set webSocket.behindProxy, or insecurePlain for tests.',
    insecurePlain && '  Passwords may be unencrypted (insecurePlain): use this only for tests on this machine.',
    s2s.enabled && !s2s.requireTls && '  Connections with other servers may be unencrypted (s2s.requireTls).',
    ports.component !== false && !componentHost.every(isLoopback) && '  Connections of components are unencrypted (ports.component): make sure that nobody else can reach that port.',
  ].filter((sentence) => sentence !== false);
  return sentences.length > 0 ? [...sentences, ''] : [];
}

/** An installed program has a name, which in a project only npx finds. */
function programOf(script: string): string {
  if (!script.endsWith('.ts')) return script.startsWith('node_modules/') ? 'npx waystate' : 'waystate';
  // `npm run` would resolve relative paths from the top of the checkout, wherever it is typed.
  return script === 'src/cli/main.ts' ? 'npm run waystate --' : `node ${shellWord(script)}`;
}

/** How this process was started.
 *  @param script the program's file, `process.argv[1]`. */
export function invocationOf(script: string, directory: string, { file, options }: ConfigArguments): Invocation {
  const data = options['data'];
  const { url, passwordFile } = (options['store'] ?? {}) as Partial<Config['store']>;
  return {
    program: programOf(relative(directory, script).replaceAll(sep, '/')),
    storeOptions: [
      ...(file === undefined ? [] : ['--config', shellWord(file)]),
      ...(typeof data === 'string' ? ['--data', shellWord(data)] : []),
      ...(url === undefined ? [] : ['--store', shellWord(url)]),
      ...(passwordFile === undefined ? [] : ['--store-password-file', shellWord(passwordFile)]),
    ],
  };
}

/** A word as a shell takes it. On Windows only double quotes suit both `cmd` and PowerShell. */
function shellWord(text: string): string {
  if (/^[\w@%+=:,./-]+$/.test(text)) return text;
  // Backslashes before the closing quote would escape it.
  if (process.platform === 'win32') return `"${text.replace(/\\+$/, '$&$&')}"`;
  return `'${text.replaceAll("'", `'\\''`)}'`;
}
