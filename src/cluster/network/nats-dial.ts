/** Connects to one NATS server, or names the reason why it can't. Not here: the choice among several, and what is sent
 *  (nats-transport.ts). @module */
import { createConnection } from 'node:net';
import { unescape } from 'node:querystring';
import { connect } from '@nats-io/transport-node';
import type { NatsConnection, NodeConnectionOptions } from '@nats-io/transport-node';
import type { NodeOptions } from './options.ts';

/** @internal */
export type DialOptions = Pick<NodeOptions, 'caFile' | 'clientCertFile' | 'clientKeyFile' | 'name' | 'leaseMs'>;

/** The longest frame in UTF-8, with its header and authentication tag. */
const payloadBytes = 301_000;
const defaultPort = 4222;

/** @returns the connection, or the end of an error sentence about the server
 *  @internal */
export async function dial(url: URL, options: DialOptions, timeout: number): Promise<NatsConnection | string> {
  const { name, caFile, clientCertFile: certFile, clientKeyFile: keyFile, leaseMs } = options;
  // The client reads the files for each connection, so that renewed ones need no restart.
  const files = { ...(caFile && { caFile }), ...(certFile && keyFile && { certFile, keyFile }) };
  try {
    const connection = await connect({
      servers: url.host,
      name: `waystate ${name}`,
      timeout,
      reconnect: false,
      ignoreClusterUpdates: true,
      pingInterval: Math.max(500, leaseMs / 8),
      maxPingOut: 3,
      ...credentialsIn(url),
      ...((url.protocol === 'tls:' || Object.keys(files).length > 0) && { tls: files }),
    });
    if ((connection.info?.max_payload ?? 0) >= payloadBytes) return connection;
    await connection.close();
    return `needs a max_payload of at least ${payloadBytes}`;
  } catch (error) {
    const cause = causeOf(error as Error);
    if (!isCutOff(cause) || !(await verifiesClients(url, timeout))) return problemOf(cause);
    return certFile === undefined
      ? 'wants a client certificate (nodes.clientCertFile and nodes.clientKeyFile)'
      : 'refuses the client certificate in nodes.clientCertFile';
  }
}

function credentialsIn({ username, password }: URL): NodeConnectionOptions {
  if (password !== '') return { user: unescape(username), pass: unescape(password) };
  return username === '' ? {} : { token: unescape(username) };
}

const causeOf = (error: Error): NodeJS.ErrnoException => (error.cause instanceof Error ? causeOf(error.cause) : error);

/** Whether the server has ended the connection. Its TLS alert about a client certificate comes after the handshake, and
 *  is often lost to the reset that follows. */
const isCutOff = ({ code = '', name }: NodeJS.ErrnoException): boolean =>
  /ALERT|^ECONNRESET$|^EPIPE$/.test(code) || (code === '' && name === 'ConnectionError');

/** Whether a server says in its greeting, which is not encrypted, that it demands client certificates. */
function verifiesClients({ hostname, port }: URL, timeout: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createConnection({
      host: hostname.replace(/^\[|\]$/g, ''),
      port: Number(port || defaultPort),
      signal: AbortSignal.timeout(timeout),
    });
    let greeting = '';
    socket.on('error', () => {}).on('close', () => resolve(/"tls_verify":\s*true/.test(greeting)));
    socket.setEncoding('utf8').on('data', (text: string) => {
      greeting += text;
      if (text.includes('\n') || greeting.length > 65_536) socket.destroy();
    });
  });
}

function problemOf({ name, message, code = '' }: NodeJS.ErrnoException): string {
  if (name === 'AuthorizationError') return 'refuses the user, the password or the token';
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return 'has a certificate for another name';
  if (code.includes('ALERT')) return `refuses the TLS handshake (${code})`;
  if (code.startsWith('ERR_OSSL'))
    return `can't be used, since nodes.clientCertFile and clientKeyFile are not a certificate and its key (${code})`;
  if (/CERT|SIGNATURE/.test(code))
    return `has a certificate that no trusted authority (nodes.caFile) vouches for (${code})`;
  return message.includes("'tls'") ? 'offers no TLS' : `can't be reached (${code || name})`;
}
