/** Settings from environment variables, as containers get them: `WAYSTATE__PORTS__C2S_TLS` sets `ports.c2sTls`. The
 *  prefix has two underscores because names such as `WAYSTATE_DOMAIN` and `WAYSTATE_PORT` are in use by operators'
 *  scripts and by Kubernetes. @module */
import { ConfigError, type Place } from './config-error.ts';
import { configKeys, pathText, type KeyPath, type SchemaNode } from './config-schema.ts';
import { fileSource, type ConfigSource, type JsonObject } from './config-source.ts';
import { nearestKey } from './nearest-key.ts';
import { faultsOf } from './schema-check.ts';

/** Environment variables, by name. */
type Environment = Readonly<Record<string, string | undefined>>;

const prefix = 'WAYSTATE__';

/** The variable that stands for `--config`. */
export const fileVariable = `${prefix}CONFIG`;

/** The variable that sets a key. */
export const variableOf = (key: string): string =>
  prefix
  + key
    .replaceAll('.', '__')
    .replace(/(?<=[a-z\d])[A-Z]/g, '_$&')
    .toUpperCase();

/** The settings of an environment; no source if it has none. An empty variable counts as unset.
 *  @throws ConfigError `config-unknown-key` */
export function environmentSources(env: Environment): readonly ConfigSource[] {
  const names = Object.keys(env).filter((name) => name.startsWith(prefix) && name !== fileVariable && env[name]);
  if (names.length === 0) return [];
  const keys = new Map([...configKeys].map(([key, node]) => [variableOf(key), { key, node }]));
  const value: Record<string, unknown> = {};
  for (const name of names.sort()) {
    const { key, node } = keys.get(name) ?? refuseUnknown(name);
    // `store` is a URL or a group of keys, and only the group can be combined with other variables.
    if (node.properties !== undefined) refuseUnknown(name, `${key}.url`);
    setAt(value, key.split('.'), valueOf(env[name] ?? '', node));
  }
  return [{ value, directory: process.cwd(), none: 'false', place: placeOf }];
}

/** A sentence for each variable that is ignored because it has single underscores. Only an environment with settings is
 *  searched: in another, such a variable is the operator's own. */
export function misspelledVariables(env: Environment): readonly string[] {
  if (!Object.keys(env).some((name) => name.startsWith(prefix))) return [];
  return [fileVariable, ...[...configKeys.keys()].map(variableOf)].flatMap((name) => {
    const spellings = new Set([name.replaceAll('__', '_'), name.replace('__', '_')]);
    const found = env[name] ? [] : [...spellings].filter((spelling) => env[spelling]);
    return found.map((spelling) => `${spelling} is ignored. Did you mean ${name}?`);
  });
}

/** The first reading of a text that the key allows. JSON comes first, so that `false` is no domain; a secret of digits
 *  stays a text, because its key allows no number. */
function valueOf(text: string, node: SchemaNode): unknown {
  const json = jsonOf(text);
  const list = text.split(',').map((entry) => entry.trim());
  const readings = [json, ...(text === 'off' ? [false] : []), text, list].filter((reading) => reading !== undefined);
  const allowed = readings.find((reading) => faultsOf(reading, node).length === 0);
  return allowed ?? json ?? (node.items === undefined ? text : list);
}

/** Quotation marks around a text are part of it, as they are for every other program. */
function jsonOf(text: string): unknown {
  try {
    const value: unknown = fileSource(text, '').value;
    return typeof value === 'string' ? undefined : (value ?? undefined);
  } catch {
    return undefined;
  }
}

function setAt(object: Record<string, unknown>, [name = '', ...rest]: readonly string[], value: unknown): void {
  if (rest.length === 0) object[name] = value;
  else setAt((object[name] ??= {}) as JsonObject, rest, value);
}

const placeNamed = (subject: string): Place => ({ prefix: '', subject, page: 'docs/reference/config.md' });

/** A place inside a list or table is named as in `WAYSTATE__ADMINS[1]`. */
function placeOf(path: KeyPath): Place {
  const depth = path.findLastIndex((_, index) => configKeys.has(path.slice(0, index + 1).join('.'))) + 1 || path.length;
  return placeNamed(pathText([variableOf(path.slice(0, depth).join('.')), ...path.slice(depth)]));
}

function refuseUnknown(name: string, meant?: string): never {
  const key = name.slice(prefix.length).replaceAll('__', '.').replaceAll('_', '').toLowerCase();
  const nearest = meant ?? nearestKey(key);
  const hint = nearest && (configKeys.has(nearest) ? `Did you mean ${variableOf(nearest)}?` : groupHint(nearest));
  const mistake = { code: 'config-unknown-key', key, problem: 'sets no key', ...(hint && { hint }) } as const;
  throw new ConfigError(mistake, placeNamed(pathText([name])));
}

function groupHint(group: string): string | undefined {
  const member = [...configKeys.keys()].find((key) => key.startsWith(`${group}.`));
  return member && `Set each key of the group, such as ${variableOf(member)}.`;
}
