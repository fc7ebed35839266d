/** Secrets in files: the server's own, made at the first start and kept, and those that the operator shares
 *  with components. None of them is logged or shown. Spec: XEP-0185 §3, XEP-0421 §3. @module */
import { randomBytes, randomUUID } from 'node:crypto';
import { statSync } from 'node:fs';
import { link, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { restrict } from '../runtime/tls/rights.ts';
import { isDamaged, savedText } from '../runtime/saved-text.ts';
import { giveToOwnerOfParent, makeDirectory } from '../stores/directory.ts';
import { readLimitedText } from './limited-file.ts';

/** A larger file holds no secret that somebody has typed. */
const mostBytes = 65_536;

/** Unpredictable characters enough for an HMAC with SHA-256 (RFC 2104 §3). */
export const makeSecret = (): string => randomBytes(48).toString('base64url');

/** Of the server's secret. */
export const leastCharacters = 32;

/** The server's secret, the same from start to start: keys of dialback that are under way stay good, and the
 *  occupants of rooms keep their identifiers.
 *  @param directory the data directory, made if need be
 *  @throws (rejects) when the directory can't be written, or the file has been cut short. */
export async function keptSecret(directory: string): Promise<string> {
  const file = join(directory, 'secret');
  const kept = await readSecret(file).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined;
    throw error;
  });
  if (kept === undefined) return makeKept(directory, file);
  if (kept.length < leastCharacters)
    throw new Error(`The secret in ${file} is shorter than ${leastCharacters} characters. Restore or delete the file.`);
  await restrict(file, 0o600);
  return kept;
}

/** The secret in a file of the operator's; line breaks at its end are none of it.
 *  @throws (rejects) when the file can't be read. */
export async function readSecret(file: string): Promise<string> {
  const text = savedText(await readFile(file));
  if (isDamaged(text)) throw new Error(`The secret in ${file} is not in UTF-8. Save the file as UTF-8.`);
  return text.replace(/[\r\n]+$/, '');
}

/** What is suspicious about the text of a secret or a password, as the rest of a sentence; undefined when nothing is.
 *  White space stays part of it, because it may be in use like that. */
export function whiteSpaceFault(text: string): string | undefined {
  const secret = text.replace(/[\r\n]+$/, '');
  if (secret === '') return undefined;
  const kept = 'Remove it unless it is meant.';
  const line = extraLineOf(secret);
  if (line !== undefined) return `has ${line}, which counts as part of it. ${kept}`;
  if (secret.trim() === '') return 'consists of white space only.';
  if (secret !== secret.trim()) return `has white space around it, which counts as part of it. ${kept}`;
  return /\n\r?\n$/.test(text) ? 'is followed by a blank line, which is ignored.' : undefined;
}

/** Names the line that a secret has too many, which its author may not see; undefined when it has only one. */
export function extraLineOf(secret: string): string | undefined {
  const [first = '', ...others] = secret.split(/\r\n?|\n/);
  if (others.length === 0) return undefined;
  const rest = others.join('');
  if (rest.trim() === '') return 'a second line with only white space';
  return first.trim() === '' ? 'a blank first line' : 'a second line';
}

/** A warning about the white space in a file with a secret. Whoever needs the secret reports an unreadable file. */
export function secretFileWarning(file: string): string | undefined {
  try {
    // A pipe can be read only once.
    const fault = statSync(file).isFile() ? whiteSpaceFault(readLimitedText(file, mostBytes) ?? '') : undefined;
    return fault && `The secret in ${file} ${fault}`;
  } catch {
    return undefined;
  }
}

/** Whether others on this machine can read the server's secret, and so everything beside it: not every file system has permissions. */
export async function isExposed(directory: string): Promise<boolean> {
  // A node of a cluster has its secret elsewhere.
  const { mode } = await stat(join(directory, 'secret')).catch(() => ({ mode: 0 }));
  return process.platform !== 'win32' && (mode & 0o077) !== 0;
}

/** Of two processes that start together one makes the secret: a link is made whole, and only where there is
 *  nothing. */
async function makeKept(directory: string, file: string): Promise<string> {
  makeDirectory(directory, 0o700);
  const draft = `${file}.${randomUUID()}`;
  try {
    await writeFile(draft, `${makeSecret()}\n`, { mode: 0o600, flag: 'wx', flush: true });
    giveToOwnerOfParent(draft);
    await link(draft, file).catch((error: NodeJS.ErrnoException) => {
      // Where there are no links (FAT, exFAT, many shared folders) there is nothing that is as good: the last of two has its way.
      if (error.code !== 'EEXIST') return rename(draft, file);
    });
  } finally {
    await rm(draft, { force: true });
  }
  return readSecret(file);
}
