/** Why a database can't be used, in one sentence. An error of the driver is never passed on: its details may quote what
 *  people have written. @module */
import { databaseName } from './url.ts';

/** The kind of problem, which tells an operator what to check.
 *  @internal */
export type Matter = 'address' | 'password' | 'owner' | 'content';

/** A database that can't be used.
 *  @internal */
export class DatabaseFailure extends Error {
  /** What the sentence says of the database. */
  readonly problem: string;
  readonly matter: Matter;
  /** Whether the failure may end without an operator, as while the server starts or fails over. */
  readonly isTransient: boolean;

  constructor(url: string, problem: string, matter: Matter, { isTransient } = { isTransient: false }) {
    super(`The ${databaseName(url)} ${problem}.`);
    this.problem = problem;
    this.matter = matter;
    this.isTransient = isTransient;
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

/** Whether PostgreSQL refuses a request for a reason that an operator must remove: a full disk, an I/O error, damaged
 *  data or a revoked privilege.
 *  @internal */
export const isFault = (error: unknown): boolean => /^(53|58|XX|42501)/.test(stateOf(error) ?? '');

/** Puts an error of the driver, of the network or of PostgreSQL into words.
 *  @internal */
export function failureOf(url: string, error: unknown): DatabaseFailure {
  return error instanceof DatabaseFailure
    ? error
    : new DatabaseFailure(url, ...problemOf(error as NodeJS.ErrnoException));
}

const transient = { isTransient: true };

function problemOf(error: NodeJS.ErrnoException): readonly [problem: string, matter: Matter, kind?: typeof transient] {
  const { code, message, syscall, path } = error;
  const state = stateOf(error);
  if (state === '28P01') return ['refuses the user or the password', 'password'];
  if (state === '3D000') return ['does not exist', 'address'];
  if (state === '25006') return ['is read-only', 'address', transient];
  if (state === '42501') return [`must belong to the user (${message})`, 'address'];
  if (/^(08|57|53300|55000)/.test(state ?? '')) return [`reports an error (${message})`, 'address', transient];
  if (state !== undefined) return [`reports an error (${message})`, 'address'];
  if (syscall === 'open') return [`needs the file ${path}, which can't be read (${code})`, 'address'];
  if (message.includes('does not support SSL'))
    return ['offers no TLS, which is required without sslmode=disable', 'address'];
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return ['has a certificate for another name', 'address'];
  if (/ALERT_.*(CERTIFICATE|UNKNOWN_CA)/.test(code ?? ''))
    return [`wants a client certificate that it trusts (sslcert, sslkey; ${code})`, 'address'];
  if (/CERT|SIGNATURE/.test(code ?? ''))
    return [`has a certificate that no trusted authority (sslrootcert) vouches for (${code})`, 'address'];
  if (/not queryable|terminated unexpectedly/.test(message))
    return ["can't be reached (the connection has ended)", 'address', transient];
  return [`can't be reached (${code ?? message})`, 'address', transient];
}
