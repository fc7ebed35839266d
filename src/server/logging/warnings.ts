/** The latest warnings and errors of a log, kept in memory for administrators. Not here: the log itself
 *  (./log.ts). @module */
import { DirectoryFailure } from '../../runtime/ldap/failure.ts';
import type { Log, LogLine } from '../../runtime/log.ts';
import { DatabaseFailure } from '../../stores/postgres/failure.ts';
import { isConfidential } from './log-keys.ts';

/** A sentence of the log, with the facts of its last occurrence. */
export interface Warning {
  readonly level: 'warn' | 'error';
  readonly message: string;
  /** Such as `address=192.0.2.7 error=ENOSPC`; empty without facts. */
  readonly details: string;
  /** The message of its error. */
  readonly cause?: {
    readonly text: string;
    /** Whether it is known to be about a system call, the store or the directory. An error that a program's code has
     *  thrown may quote what a user wrote. */
    readonly isOperational: boolean;
  };
  /** When it was last logged, in milliseconds since the epoch. */
  readonly at: number;
  readonly count: number;
}

const mostWarnings = 200;
const mostCharacters = 500;

/** Equal sentences are one entry, so that a stranger who causes thousands of one kind displaces no other. */
export class RecentWarnings {
  readonly #warnings = new Map<string, Warning>();

  add(warning: Warning): void {
    const key = `${warning.level} ${warning.message}`;
    const count = warning.count + (this.#warnings.get(key)?.count ?? 0);
    this.#warnings.delete(key);
    this.#warnings.set(key, { ...warning, count });
    const [oldest = key] = this.#warnings.keys();
    if (this.#warnings.size > mostWarnings) this.#warnings.delete(oldest);
  }

  /** The oldest first. */
  list(): readonly Warning[] {
    return [...this.#warnings.values()];
  }
}

/** A log that remembers its warnings. */
export interface LogWithWarnings extends Log {
  readonly warnings: RecentWarnings;
}

/** The same log, which also hands each warning and error to `keep`, whatever its level lets through. */
export function tapWarnings(log: Log, keep: (warning: Warning) => void): Log {
  const tapped =
    (level: Warning['level']): LogLine =>
    (facts, sentence) => {
      keep({
        level,
        message: shortened(sentence),
        details: detailsOf(facts),
        ...causeOf(facts['err']),
        at: Date.now(),
        count: 1,
      });
      log[level](facts, sentence);
    };
  return {
    debug: (facts, sentence) => log.debug(facts, sentence),
    info: (facts, sentence) => log.info(facts, sentence),
    warn: tapped('warn'),
    error: tapped('error'),
  };
}

/** A log that remembers its warnings: the given one if it does so already. */
export function withWarnings(log: Log | LogWithWarnings): LogWithWarnings {
  if ('warnings' in log && log.warnings instanceof RecentWarnings) return log;
  const warnings = new RecentWarnings();
  return { ...tapWarnings(log, (warning) => warnings.add(warning)), warnings };
}

/** The message of a SyntaxError, a TypeError or a broken invariant may quote the input, so only the log has it. */
function causeOf(error: unknown): Pick<Warning, 'cause'> {
  if (!(error instanceof Error) || !['Error', 'ConfigError', 'BackendError'].includes(error.name)) return {};
  const { syscall, code } = error as NodeJS.ErrnoException;
  const isOwn = error instanceof DatabaseFailure || error instanceof DirectoryFailure || error.name !== 'Error';
  const isOperational = isOwn || syscall !== undefined || code === 'ERR_SQLITE_ERROR';
  return { cause: { text: shortened(error.message), isOperational } };
}

/** Stricter than the log: only plain values, and of an error only its kind. */
function detailsOf(facts: Record<string, unknown>): string {
  const words = Object.entries(facts).flatMap(([key, value]) => {
    if (value instanceof Error) {
      const kind = (value as NodeJS.ErrnoException).code ?? value.name;
      return kind === 'Error' ? [] : `error=${kind}`;
    }
    const isPlain = typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean';
    return isPlain && key !== 'err' && !isConfidential(key) ? `${key}=${value}` : [];
  });
  return shortened(words.join(' '));
}

/** Without control characters, since peers choose some of what is logged. */
const shortened = (text: string): string =>
  text.slice(0, mostCharacters).replace(/[\p{Cc}\p{Cs}\p{Bidi_Control}\ufffe\uffff]/gu, ' ');
