/** Finds the file and the line of an error that loading the sources has thrown. @module */
import { readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import { stripVTControlCharacters } from 'node:util';
import type { LoadFault } from '../../inspector/data/checkout.ts';
import { refusalBehind } from '../../machine-formats/source/targets.ts';
import { root } from '../../server/processes/built.ts';

const withinCheckout = (text: string): string =>
  stripVTControlCharacters(text)
    .replaceAll(pathToFileURL(join(root, sep)).href, '')
    .replaceAll(join(root, sep), '');

/** Node begins the stack of a syntax error with its place. Of other errors, the outermost frame in `machines` is the
 *  statement that was loading; the inner ones are in code that all machines share. */
export function faultOf(error: unknown): LoadFault {
  const refusal = refusalBehind(error);
  if (refusal) return { place: refusal.place, message: refusal.message.replace(`${refusal.place}: `, '') };
  const { message = String(error), stack = '' } = error instanceof Error ? error : {};
  const [text, frames] = [withinCheckout(message).trim(), withinCheckout(stack)];
  const inMachines = frames.match(/(?<![\w/])machines\/[\w/.-]+:\d+/g)?.at(-1);
  const place = importOf(text) ?? /^[\w/.-]+\.ts:\d+/.exec(frames)?.[0] ?? inMachines;
  return { message: text, ...(place !== undefined && { place }) };
}

/** For a module that is missing, Node names the importer and no line. */
function importOf(message: string): string | undefined {
  const [, name, importer] = /^Cannot find \w+ '(?:.*[\\/])?(.*?)' imported from (.*)/.exec(message) ?? [];
  if (name === undefined || importer === undefined) return undefined;
  const lines = readFileSync(join(root, importer), 'utf8').split('\n');
  const index = lines.findIndex((line) => /\b(from|import)\b/.test(line) && line.includes(`${name}'`));
  return index < 0 ? importer : `${importer}:${index + 1}`;
}

/** A fault as one text. */
export const faultText = ({ place, message }: LoadFault): string => (place ? `${place}: ${message}` : message);
