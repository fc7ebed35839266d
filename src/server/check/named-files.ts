/** Checks the files that a configuration names: secrets, groups, plugins and trusted authorities. Not here: the
 *  server's own certificate (certificate.ts), the keys for JWTs (jwt.ts). @module */
import { accessSync, constants, statSync } from 'node:fs';
import type { Groups } from '../../core/state/groups.ts';
import { pathText, type KeyPath } from '../../config/config-schema.ts';
import { settingsText } from '../../config/config-source.ts';
import { signingKeysOf } from '../../config/config-webhooks.ts';
import type { Config } from '../../config/config.ts';
import { readSecret } from '../../config/secret.ts';
import { authoritiesOf } from '../network/certificates.ts';
import { groupsIn } from '../shared-groups/groups.ts';
import { causeOf, error, warning, type Finding } from './finding.ts';

/** The fix for a file that can't be read. */
export const accessFix = "Correct the path, or let the server's user read the file and enter its folders.";

export async function checkNamedFiles(config: Config): Promise<readonly Finding[]> {
  const files = filesIn({ ...config, tls: {}, jwt: {} }, []);
  const findings = (await Promise.all(files.map(([key, file]) => checkFile(key, file)))).flat();
  try {
    await authoritiesOf(config);
    groupsOf(config);
    if (config.webhooks !== undefined) await signingKeysOf(config.webhooks);
  } catch (failure) {
    // A file that can't be read has its finding already.
    if ((failure as NodeJS.ErrnoException).syscall === undefined)
      findings.push(error((failure as Error).message, 'Correct the file.'));
  }
  return [...findings, ...checkUser(config)];
}

/** The groups of a configuration, from their file if they have one.
 *  @throws when that can't be read, or has a mistake */
export const groupsOf = ({ groups = {} }: Config): Groups =>
  typeof groups === 'string' ? groupsIn(settingsText(groups), groups) : groups;

function filesIn(value: unknown, path: KeyPath): readonly (readonly [key: string, file: string])[] {
  const key = pathText(path);
  if (typeof value === 'string') return /File$|^groups$|^plugins\[|^s2s\.ca$/.test(key) ? [[key, value]] : [];
  if (Array.isArray(value)) return value.flatMap((item, index) => filesIn(item, [...path, index]));
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, inner]) => filesIn(inner, [...path, name]));
}

async function checkFile(key: string, file: string): Promise<readonly Finding[]> {
  try {
    accessSync(file, constants.R_OK);
    if (statSync(file).isDirectory()) return [error(`${file} (${key}) is a directory.`, 'Name a file.')];
    const isEmptySecret = key.endsWith('secretFile') && (await readSecret(file)) === '';
    return isEmptySecret ? [error(`${file} (${key}) is empty.`, 'Write the secret into the file.')] : [];
  } catch (failure) {
    return [error(`${file} (${key}) can't be read (${causeOf(failure)}).`, accessFix)];
  }
}

/** Root can read every file, so a check as root says nothing about what the server's user can read. */
function checkUser({ data }: Config): readonly Finding[] {
  if (process.getuid?.() !== 0) return [];
  const owner = statSync(data, { throwIfNoEntry: false })?.uid ?? 0;
  if (owner === 0) return [];
  const text = `This check runs as root, but the data directory belongs to user ${owner}, who may read less.`;
  return [warning(text, "Run it as the server's user: runuser -u USER -- waystate check")];
}
