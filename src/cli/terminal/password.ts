/** Where the password of an account comes from. Never from an argument: every user of the machine
 *  can read the arguments of every process, and shells keep them. @module */
import { randomInt } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import type { Readable } from 'node:stream';
import { isDamaged, savedText } from '../../runtime/saved-text.ts';
import { extraLineOf, whiteSpaceFault } from '../../config/secret.ts';
import { ask, type Terminal } from './prompt.ts';

/** The options that choose a source; with neither it is the environment, or else the terminal. */
export interface PasswordOptions {
  readonly passwordStdin?: true;
  readonly generate?: true;
}

/** What a password can be read from. */
export interface PasswordSources {
  readonly stdin: Readable & { readonly isTTY?: boolean };
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly terminal: Terminal;
}

/** A password, or why there is none. */
export type Password =
  | { readonly password: string; readonly generated: boolean; readonly warning?: string }
  | { readonly complaint: string };

const noTerminal = 'Can\'t ask for a password without a terminal: use --password-stdin, --generate or WAYSTATE_PASSWORD.';

/** Gets the password for an account.
 *  @param name the account, for the questions. */
export async function choosePassword(options: PasswordOptions, sources: PasswordSources, name: string): Promise<Password> {
  if (options.generate) return { password: generatePassword(), generated: true };
  if (options.passwordStdin) return written(savedText(await buffer(sources.stdin)));
  const fromEnvironment = sources.env['WAYSTATE_PASSWORD'];
  if (fromEnvironment !== undefined) return written(fromEnvironment);
  if (!sources.stdin.isTTY) return { complaint: noTerminal };
  const answers = await ask([`Password for ${name}: `, 'Repeat the password: '], sources.terminal, true);
  const [password, again] = answers ?? [];
  if (password === undefined) return { complaint: 'No password was given.' };
  return password === again ? { password, generated: false } : { complaint: 'The two passwords differ.' };
}

/** One that was in a file; line breaks at its end are none of it, and nobody could type them. */
function written(text: string): Password {
  if (isDamaged(text)) return { complaint: 'The password is not in UTF-8, so nobody could log in with it. Save the file as UTF-8.' };
  const password = text.replace(/[\r\n]+$/, '');
  // Both are control characters to SASLprep, whose refusal would not say what to look for in the file.
  const surplus = extraLineOf(password) ?? (password.includes('\t') ? 'a tab' : undefined);
  if (surplus) return { complaint: `The password has ${surplus}, which is not allowed. Remove it.` };
  const fault = whiteSpaceFault(text);
  const warning = fault && { warning: `Warning: the password ${fault}` };
  return { password, generated: false, ...warning };
}

/** 32 letters and digits that can't be taken for one another. */
const letters = 'abcdefghijkmnpqrstuvwxyz23456789';

/** Four groups of five: 100 bits. */
const generatePassword = (): string =>
  Array.from({ length: 4 }, () => Array.from({ length: 5 }, () => letters[randomInt(letters.length)]).join('')).join('-');
