/** What `store backup` and `store restore` say of their work. @module */
import { DatabaseFailure } from '../../stores/postgres/failure.ts';
import type { Config } from '../../config/config.ts';
import { explainStore, troubleOf } from '../../server/data/server-error.ts';
import { counted, misused } from '../terminal/outcome.ts';
import { uploadsEntry } from './contents.ts';

export const inMemory = misused('With the key memory, the server stores nothing.');

/** Such as `3 accounts and 1 uploaded file`. */
export function summaryOf(accounts: number, paths: Iterable<string>): string {
  const uploads = [...paths].filter((path) => path.startsWith(`${uploadsEntry}/`) && !path.endsWith('/owners'));
  return `${counted(accounts, 'account')} and ${counted(uploads.length, 'uploaded file')}`;
}

/** An error as one sentence. */
export function sentenceOf(error: unknown, config: Config): string {
  const { code, path, syscall, message } = error as NodeJS.ErrnoException;
  if (error instanceof DatabaseFailure) return explainStore(error, config) ?? message;
  if (code !== undefined && syscall !== undefined) return `${path ?? 'A file'} ${troubleOf(code)}.`;
  return message.replace(/\.?$/, '.');
}
