/** Settings that a program passes to `createServer`, as a source like the file. @module */
import { ConfigError } from './config-error.ts';
import { pathText, type KeyPath } from './config-schema.ts';
import type { ConfigSource, JsonObject } from './config-source.ts';

/** More than any key of the schema has; it ends the walk through an object that contains itself. */
const MOST_DEPTH = 8;

const place: ConfigSource['place'] = (path) => ({
  prefix: '',
  subject: pathText(path) || 'the configuration',
  page: 'docs/reference/config.md',
});

/** Makes a source of a copy of the settings. A key whose value is `undefined` counts as left out.
 *  @param directory where relative paths begin
 *  @throws ConfigError `config-bad-value` for a value that JSON can't express, such as a Map or a function */
export function programSource(settings: object, directory = process.cwd()): ConfigSource {
  return { value: copyOf(settings, []) as JsonObject, directory, none: 'false', place };
}

function copyOf(value: unknown, path: KeyPath): unknown {
  if (value === null || ['string', 'number', 'boolean'].includes(typeof value)) return value;
  if (path.length < MOST_DEPTH && Array.isArray(value))
    return Array.from(value, (item, index) => copyOf(item, [...path, index]));
  if (path.length < MOST_DEPTH && Object.prototype.toString.call(value) === '[object Object]') {
    const entries = Object.entries(value as JsonObject).filter(([, each]) => each !== undefined);
    return Object.fromEntries(entries.map(([key, each]) => [key, copyOf(each, [...path, key])]));
  }
  const kind = Object.prototype.toString.call(value).slice('[object '.length, -1);
  const mistake = { key: pathText(path), problem: `is of the type ${kind}`, allowed: 'a value that JSON can express' };
  throw new ConfigError({ code: 'config-bad-value', ...mistake }, place(path));
}
