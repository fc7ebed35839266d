/** The former meaning of `+` in a URL's parameters. libpq keeps the sign, but up to 0.3.0 it was read as a space, which
 *  `URLSearchParams` writes that way. A URL that works with the space keeps that meaning. @module */
import { existsSync } from 'node:fs';
import { unescape } from 'node:querystring';
import { DatabaseFailure } from './failure.ts';
import type { DatabaseOptions } from './options.ts';
import { rewriteParameters } from './url.ts';

const warning = 'a + in the URL of the database is read as a space, because that name exists; write %20 instead';

/** Whether the `+` in the user name was a space when a URL first worked, so that reconnecting tries no other user. */
const userHasSpace = new Map<string, boolean>();

/** Connects with the first meaning of the URL that works, and logs a warning if that is the former one.
 *  @param connect opens a connection to a URL
 *  @throws (rejects) as `connect` does
 *  @internal */
export async function connectAsMeant<T>(options: DatabaseOptions, connect: (url: string) => Promise<T>): Promise<T> {
  if (!options.url.includes('+')) return connect(options.url);
  const url = rewriteParameters(options.url, (name, value) =>
    name !== 'user' && existsWithSpaces(name, value) ? withSpaces(value) : value,
  );
  const former = rewriteParameters(url, (name, value) => (name === 'user' ? withSpaces(value) : value));
  const hasSpace = userHasSpace.get(options.url);
  if (hasSpace !== undefined) return connect(hasSpace ? former : url);
  const attempt = async (meaning: string): Promise<T> => {
    const connection = await connect(meaning);
    if (meaning !== options.url) options.log?.warn({}, warning);
    userHasSpace.set(options.url, meaning !== url);
    return connection;
  };
  return attempt(former).catch((error: unknown) => {
    if (former === url || !isRefused(error)) throw error;
    return attempt(url);
  });
}

const withSpaces = (value: string): string => value.replaceAll('+', '%20');

/** `host` may list several directories of Unix sockets. */
function existsWithSpaces(name: string, value: string): boolean {
  const paths = name === 'host' ? value.split(/,|%2C/i) : [value];
  return paths.some((path) => path.includes('+') && existsSync(unescape(withSpaces(path))));
}

/** PgBouncer refuses a user with the SQLSTATE of a broken connection, so only its words tell. */
const isRefused = (error: unknown): boolean =>
  error instanceof DatabaseFailure && (!error.isTransient || /authentication failed|no such user/.test(error.problem));
