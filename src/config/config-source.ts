/** Where settings come from: the configuration file, or the options of the command line. A source
 *  is plain data and knows the place of each of its keys. @module */
import { dirname, resolve } from 'node:path';
import { findNodeAtLocation, parseTree, printParseErrorCode, type Node, type ParseError } from 'jsonc-parser';
import { isDamaged } from '../runtime/saved-text.ts';
import { readLimitedText } from './limited-file.ts';
import { ConfigError, type Place } from './config-error.ts';
import { pathText, type KeyPath } from './config-schema.ts';
import { configLimits, syntaxFaultOf } from './config-syntax.ts';

/** A JSON object. */
export interface JsonObject {
  readonly [key: string]: unknown;
}

/** Settings, and where each of them was written. */
export interface ConfigSource {
  readonly value: JsonObject;
  /** Where relative paths begin. */
  readonly directory: string;
  /** How "none" is written for a port. */
  readonly none: string;
  /** Whether other users of the machine can read it, as they can a command line. */
  readonly isPublic?: true;
  /** Where the settings stand in a larger source, as an entry of `domains` does. */
  readonly root?: KeyPath;
  /** The place of the value at a path, or of the key itself. */
  place(path: KeyPath, part?: 'key' | 'value'): Place;
}

const page = 'docs/reference/config.md';

/** Reads the text of a configuration file.
 *  @throws ConfigError `config-syntax` or `config-duplicate-key`. */
export function fileSource(text: string, file: string): ConfigSource {
  const clean = text.replace(/^\uFEFF/, '');
  const fault = syntaxFaultOf(clean);
  if (fault !== undefined) {
    const place = placeAt(clean, file, fault.offset, 'the text here');
    throw new ConfigError({ code: 'config-syntax', key: '', ...fault }, place);
  }
  const errors: ParseError[] = [];
  const tree = parseTree(clean, errors, { allowTrailingComma: true });
  const [error] = errors;
  if (error) {
    const problem = `is not valid JSON (${wordsOf(printParseErrorCode(error.error))})`;
    const place = placeAt(clean, file, error.offset, '');
    throw new ConfigError({ code: 'config-syntax', key: '', problem }, { ...place, subject: 'the text here' });
  }
  if (tree) refuseDuplicates(tree, clean, file);
  if (tree) refuseDamage(tree, clean, file);
  return {
    value: plain(tree) as JsonObject,
    directory: dirname(resolve(file)),
    none: 'false',
    place(path, part = 'value') {
      const value = tree && findNodeAtLocation(tree, [...path]);
      const node = part === 'key' ? value?.parent?.children?.[0] : value;
      return placeAt(clean, file, node?.offset ?? 0, pathText(path));
    },
  };
}

/** The text of a file with settings.
 *  @throws ConfigError `config-unreadable` when it is too large; the error of the file system */
export function settingsText(file: string): string {
  const text = readLimitedText(file, configLimits.bytes);
  if (text !== undefined) return text;
  const problem = `is larger than ${configLimits.bytes / 1_048_576} MiB, the limit for a file with settings`;
  throw new ConfigError({ code: 'config-unreadable', key: '', problem, hint: 'Check the path.' }, wholeFile(file));
}

/** Makes a source of settings that were given as options.
 *  @param flags the option by which each key was set, such as `ports.c2s` → `--c2s-port`. */
export function optionSource(value: JsonObject, flags: ReadonlyMap<string, string>): ConfigSource {
  return {
    value,
    directory: process.cwd(),
    none: 'off',
    isPublic: true,
    place: (path) => {
      const key = pathText(path.filter((step) => typeof step === 'string'));
      return { prefix: '', subject: flags.get(key) ?? key, page: 'docs/reference/cli.md' };
    },
  };
}

/** A place in a file that can't be read, or in the file as a whole. */
export const wholeFile = (file: string): Place => ({ prefix: '', subject: file, page, file });

function placeAt(text: string, file: string, offset: number, subject: string): Place {
  const before = text.slice(0, offset);
  const line = before.split('\n').length;
  const column = offset - before.lastIndexOf('\n');
  return { prefix: `${file}:${line}: `, subject: subject || 'the configuration', page, file, line, column };
}

function refuseDuplicates(node: Node, text: string, file: string, path: KeyPath = []): void {
  const seen = new Set<unknown>();
  for (const [index, child] of (node.children ?? []).entries()) {
    const [key, value] = child.type === 'property' ? (child.children ?? []) : [undefined, child];
    const childPath = [...path, key ? String(key.value) : index];
    if (key && seen.has(key.value)) {
      const mistake = { code: 'config-duplicate-key', key: pathText(childPath), problem: 'appears twice' } as const;
      throw new ConfigError(mistake, placeAt(text, file, key.offset, pathText(childPath)));
    }
    if (key) seen.add(key.value);
    if (value) refuseDuplicates(value, text, file, childPath);
  }
}

/** Lost letters may stand in a comment, but not where they mean something. */
function refuseDamage(node: Node, text: string, file: string): void {
  if (typeof node.value === 'string' && isDamaged(node.value)) {
    const mistake = { code: 'config-syntax', key: '', problem: 'is not in UTF-8', hint: 'Save the file as UTF-8.' } as const;
    throw new ConfigError(mistake, { ...placeAt(text, file, node.offset, ''), subject: 'the text here' });
  }
  for (const child of node.children ?? []) refuseDamage(child, text, file);
}

/** The value of a tree. Objects have no prototype, so that no key can reach one. */
function plain(node: Node | undefined): unknown {
  if (node?.type === 'array') return (node.children ?? []).map(plain);
  if (node?.type !== 'object') return node?.value as unknown;
  const object = Object.create(null) as Record<string, unknown>;
  for (const { children: [key, value] = [] } of node.children ?? []) object[String(key?.value)] = plain(value);
  return object;
}

const wordsOf = (code: string): string => code.replace(/(?<=[a-z])(?=[A-Z])/g, ' ').toLowerCase();
