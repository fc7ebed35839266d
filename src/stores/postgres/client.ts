/** The driver's client for one host: its TLS, its password and channel binding. Not here: the choice among several
 *  hosts, and statements (connection.ts). @module */
import { readFileSync } from 'node:fs';
import { getCACertificates } from 'node:tls';
import type { ConnectionOptions } from 'node:tls';
import pg from 'pg';
import { DatabaseFailure } from './failure.ts';
import type { PostgresStoreOptions } from './options.ts';
import { systemAuthorities } from './url.ts';
import type { DatabaseHost, DatabaseUrl } from './url.ts';

const keepAliveMs = 15_000;

/** A host of a database, with all that a connection to it needs.
 *  @internal */
export interface Target {
  readonly options: PostgresStoreOptions;
  readonly url: DatabaseUrl;
  readonly host: DatabaseHost;
}

/** A client that is not connected yet.
 *  @param name under which `pg_stat_activity` shows it
 *  @internal */
export function clientFor({ options, url, host }: Target, name: string): pg.Client {
  const password = async (): Promise<string> => {
    const found = (await options.getPassword?.()) || options.password || url.password || process.env['PGPASSWORD'];
    if (!found) throw new DatabaseFailure(options.url, 'asks for a password', 'password');
    return found;
  };
  const client = new pg.Client({
    host: host.host,
    port: host.port,
    database: url.database,
    user: url.user,
    password,
    application_name: name,
    ssl: tlsOf(url, host),
    enableChannelBinding: url.channelBinding !== 'disable',
    pipeline: true,
    keepAlive: true,
    keepAliveInitialDelayMillis: keepAliveMs,
  });
  // No number of a store is above 2^53.
  client.setTypeParser(pg.types.builtins.INT8, Number);
  if (url.channelBinding === 'require') requireBinding(client, options.url);
  return client;
}

/** The files are read for each connection, so that renewed ones need no restart. */
function tlsOf({ files: { ca, cert, key } }: DatabaseUrl, { sslmode }: DatabaseHost): ConnectionOptions | false {
  return (
    sslmode !== 'disable' && {
      ...(ca !== undefined && { ca: ca === systemAuthorities ? getCACertificates('system') : readFileSync(ca) }),
      ...(cert !== undefined && { cert: readFileSync(cert) }),
      ...(key !== undefined && { key: readFileSync(key) }),
      // As in libpq, an authority that is named is asked with `require` too.
      rejectUnauthorized: sslmode !== 'require' || ca !== undefined,
      ...(sslmode !== 'verify-full' && { checkServerIdentity: () => undefined }),
    }
  );
}

/** The driver prefers channel binding but can't require it. These listeners run before its own, so the socket is closed
 *  before a password can leave in a weaker form. The driver itself checks the server's final message. */
function requireBinding({ connection, ssl }: pg.Client, url: string): void {
  let isBound = false;
  const refuse = (): void => {
    const problem = 'does not authenticate with SCRAM-SHA-256-PLUS over TLS, which channel_binding=require demands';
    const failure = new DatabaseFailure(url, problem, 'address');
    connection.stream.destroy();
    connection.emit('error', failure);
  };
  connection
    .on('authenticationCleartextPassword', refuse)
    .on('authenticationMD5Password', refuse)
    .on('authenticationSASL', ({ mechanisms }: { readonly mechanisms: readonly string[] }) => {
      if (!ssl || !mechanisms.includes('SCRAM-SHA-256-PLUS')) refuse();
    })
    .on('authenticationSASLFinal', () => (isBound = true))
    .once('readyForQuery', () => isBound || refuse());
}
