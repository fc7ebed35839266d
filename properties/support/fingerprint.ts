/** What a report records of the sources that it has measured: their release, and a fingerprint of the machines.
 *  @module */
import { createHash } from 'node:crypto';
import { readFileSync, readdirSync } from 'node:fs';
import { join, sep } from 'node:path';
import { version } from '../../src/support/version.ts';

/** A text in quotes, which is kept, or a comment. */
const COMMENTS = /('(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"|`[^`]*`)|\/\*[^]*?\*\/|\/\/.*/g;
/** In code without white space. Tags count as code, since the server decides by them. */
const DESCRIPTIONS = /\bdescription:(\+?('([^'\\]|\\.)*'|"[^"]*"))+,?/g;

const codeOf = (source: string): string =>
  source
    .replaceAll(COMMENTS, '$1')
    .replaceAll(/\s/g, '')
    .replaceAll(DESCRIPTIONS, '')
    .replaceAll(/,(?=[)\]}])/g, '');

/** A hash of the sources in a folder of machines. It reads the sources and not the machines' tables, because those lack
 *  the guards' code, the wires and the delivery decision. */
export function fingerprintOf(folder: string): string {
  const hash = createHash('sha256');
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((file) => file.replaceAll(sep, '/'));
  for (const file of files.filter((each) => each.endsWith('.ts')).sort())
    hash.update(`${file}\n${codeOf(readFileSync(join(folder, file), 'utf8'))}\n`);
  return hash.digest('hex').slice(0, 12);
}

/** The machines as this process has loaded them; an edit during a long run does not count. */
export const fingerprint = fingerprintOf(join(import.meta.dirname, '..', '..', 'machines'));

/** The fields with which every report begins. */
export const measuredAt = { release: version, fingerprint };
