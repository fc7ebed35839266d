/** The configuration of `waystate serve --demo`: in memory, and with two ports on loopback. It takes a few keys and
 *  refuses all others, so that no key, present or future, leads it to real data or to another address. @module */
import { conflict } from './config-check.ts';
import { ConfigError } from './config-error.ts';
import { configKeys } from './config-schema.ts';
import { optionSource, type ConfigSource, type JsonObject } from './config-source.ts';
import { combine, type Config, type ConfigArguments } from './config.ts';
import { environmentSources, fileVariable } from './environment.ts';

const settings = {
  host: '127.0.0.1',
  memory: true,
  ports: { c2s: false, c2sTls: false, http: 0, https: false, component: false },
  files: { enabled: false },
  console: { enabled: false },
  inspector: { bodies: true },
  logLevel: 'warn',
};

/** The keys that the demo takes, and which of their values. */
const allowed: Readonly<Record<string, (value: unknown) => boolean>> = {
  'ports.http': (port) => port !== false,
  'inspector.port': (port) => port !== false,
  logLevel: () => true,
  memory: (isInMemory) => isInMemory === true,
};

const problem = 'contradicts --demo, which runs in memory, on two ports of 127.0.0.1';
const hint = 'Remove it: the demo takes only numbers for --http-port and --inspector-port, and --log-level.';

/** The demo's configuration.
 *  @throws ConfigError `config-conflict` for a file, and for an option or a variable that the demo doesn't take */
export function demoConfig({ file, options, flags, env = {} }: ConfigArguments): Config {
  if (file !== undefined) {
    const subject = file === env[fileVariable] ? fileVariable : '--config';
    const place = { prefix: '', subject, page: 'docs/reference/cli.md' };
    throw new ConfigError({ code: 'config-conflict', key: '', problem, hint }, place);
  }
  const sources = [...environmentSources(env), optionSource(options, flags)];
  for (const source of sources) refuseOthers(source, source.value, []);
  return combine([optionSource(settings, new Map()), ...sources]);
}

function refuseOthers(source: ConfigSource, group: JsonObject, above: readonly string[]): void {
  for (const [name, value] of Object.entries(group)) {
    const path = [...above, name];
    const key = path.join('.');
    const isGroup = [...configKeys.keys()].some((each) => each.startsWith(`${key}.`)) && typeof value === 'object';
    if (isGroup) refuseOthers(source, value as JsonObject, path);
    else if (allowed[key]?.(value) !== true) conflict(source, path, problem, hint);
  }
}
