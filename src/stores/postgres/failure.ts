/** Why a database can't be used, in one sentence. An error of the driver is never passed on: its details may quote what
 *  people have written. @module */
import { databaseName } from './url.ts';

/** The kind of problem, which tells an operator what to check.
 *  @internal */
export type Matter = 'address' | 'password' | 'owner' | 'content';

/** A database that can't be used.
 *  @internal */
export class DatabaseFailure extends Error {
  readonly matter: Matter;

  /** @param problem what the sentence says of the database */
  constructor(url: string, problem: string, matter: Matter) {
    super(`The ${databaseName(url)} ${problem}.`);
    this.matter = matter;
  }
}

/** The SQLSTATE of an error that PostgreSQL has sent (its manual, appendix A).
 *  @internal */
export const stateOf = (error: unknown): string | undefined =>
  error instanceof Error && 'severity' in error && 'code' in error ? String(error.code) : undefined;

/** Whether an error is about what was asked, so that a new connection would not help. A database that has become
 *  read-only is about to be replaced.
 *  @internal */
export const isRefusal = (error: unknown): boolean => !/^(08|25|40|57)/.test(stateOf(error) ?? '08');

/** Whether an error is a deadlock, or a lock that was not to be had in time: the same may well succeed later.
 *  @internal */
export const isContention = (error: unknown): boolean => /^(40P01|55P03)$/.test(stateOf(error) ?? '');

/** Puts an error of the driver, of the network or of PostgreSQL into words.
 *  @internal */
export function failureOf(url: string, error: unknown): DatabaseFailure {
  return error instanceof DatabaseFailure
    ? error
    : new DatabaseFailure(url, ...problemOf(error as NodeJS.ErrnoException));
}

function problemOf(error: NodeJS.ErrnoException): readonly [problem: string, matter: Matter] {
  const { code, message, syscall, path } = error;
  const state = stateOf(error);
  if (state === '28P01') return ['refuses the user or the password', 'password'];
  if (state === '3D000') return ['does not exist', 'address'];
  if (state === '25006') return ['is read-only', 'address'];
  if (state === '42501') return [`must belong to the user (${message})`, 'address'];
  if (state !== undefined) return [`reports an error (${message})`, 'address'];
  if (syscall === 'open') return [`needs the file ${path}, which can't be read (${code})`, 'address'];
  if (message.includes('does not support SSL'))
    return ['offers no TLS, which is required without sslmode=disable', 'address'];
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return ['has a certificate for another name', 'address'];
  if (/CERT|SIGNATURE/.test(code ?? ''))
    return [`has a certificate that no trusted authority (sslrootcert) vouches for (${code})`, 'address'];
  if (/not queryable|terminated unexpectedly/.test(message))
    return ["can't be reached (the connection has ended)", 'address'];
  return [`can't be reached (${code ?? message})`, 'address'];
}
