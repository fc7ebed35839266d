/** Paths and URLs as people type them: with `~` for the home directory, or with spaces around them. Where the literal
 *  reading may be in use, it stays, with a warning. @module */
import { readdirSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { secretFileWarning } from './secret.ts';
import { schemaAt, type KeyPath } from './config-schema.ts';
import type { ConfigSource, JsonObject } from './config-source.ts';

/** Takes a sentence about a setting that is valid, but probably not what was meant. */
export type Warn = (sentence: string) => void;

/** The value of a checked source, with its paths and URLs as they were meant. The schema's format `path` says which
 *  values are paths, and these become absolute. */
export function asMeant(source: ConfigSource, warn: Warn): JsonObject {
  const visit = (value: unknown, path: KeyPath): unknown => {
    if (typeof value === 'string') return textAsMeant(value, path, source, warn);
    if (Array.isArray(value)) return value.map((item, index) => visit(item, [...path, index]));
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, visit(inner, [...path, key])]));
  };
  return visit(source.value, []) as JsonObject;
}

function textAsMeant(text: string, path: KeyPath, source: ConfigSource, warn: Warn): string {
  const node = schemaAt(path);
  const formats = (node?.anyOf ?? [node]).map((choice) => choice?.format);
  if (formats.includes('website') || formats.includes('websocket')) return text.trim();
  if (!formats.includes('path')) return text;
  const { prefix, subject } = source.place(path);
  const warnOfPath: Warn = (problem) => warn(`${prefix}${subject} ${problem}`);
  const meant = resolve(source.directory, pathAsMeant(text, source.directory, warnOfPath));
  const warning = /(secret|password)File$/i.test(String(path.at(-1))) ? secretFileWarning(meant) : undefined;
  if (warning !== undefined) warn(`${prefix}${subject}: ${warning}`);
  return meant;
}

function pathAsMeant(text: string, directory: string, warn: Warn): string {
  const literal = resolve(directory, text);
  if (text !== text.trim()) {
    warn(
      `has spaces around it, which are part of the path ${JSON.stringify(literal)}. Remove them unless it is meant.`,
    );
  }
  if (!/^~($|[/\\])/.test(text)) return text;
  const atHome = join(homedir(), text.slice(1));
  if (!hasData(literal)) return atHome;
  warn(`means ${literal}, because a folder named ~ has data there. To use the home directory, move it to ${atHome}.`);
  return text;
}

/** Whether a path is a file, or a directory that is not empty. */
function hasData(path: string): boolean {
  try {
    return !statSync(path).isDirectory() || readdirSync(path).length > 0;
  } catch (error) {
    // What this user may not look at may well have data.
    return (error as NodeJS.ErrnoException).code === 'EACCES';
  }
}
