/** The defaults of a checkout, as its code applies them. `node test/released/defaults.ts CHECKOUT` prints them; that
 *  has made the files in the folder `defaults`. @module */
import { globSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { initialAccount } from '../../machines/index.ts';
import type { parseConfig } from '../../src/config/config.ts';
import type { configOf } from '../../src/embedded/options.ts';
import type { coreConfigOf } from '../../src/server/engine/start-core.ts';
import type { operationsByName } from '../../src/server/operations/all.ts';

/** Values by their paths, such as `config.offline.limit`. */
export type Defaults = Readonly<Record<string, unknown>>;

/** Early releases lack some of these. */
interface Exports {
  readonly parseConfig: typeof parseConfig;
  readonly configOf?: typeof configOf;
  readonly coreConfigOf?: typeof coreConfigOf;
  readonly initialAccount?: typeof initialAccount;
  readonly operationsByName?: typeof operationsByName;
}

/** Where the releases have had them. */
const sources = [
  '{src,machines}/index.ts',
  'src/{cli,cli/config,config}/config.ts',
  'src/**/start-core.ts',
  'src/embedded/options.ts',
  'src/server/operations/all.ts',
];

function leavesOf(value: unknown, path: string): (readonly [string, unknown])[] {
  if (typeof value === 'object' && value !== null && !Array.isArray(value))
    return Object.entries(value).flatMap(([key, inner]) => leavesOf(inner, `${path}.${key}`));
  if (typeof value === 'string') return [[path, value.replace(process.cwd(), '.')]];
  return value === undefined ? [] : [[path, value === Infinity ? 'Infinity' : value]];
}

export async function defaultsOf(checkout: string): Promise<Defaults> {
  const urls = globSync(sources, { cwd: checkout }).map((file) => pathToFileURL(join(checkout, file)).href);
  const all = Object.assign({}, ...(await Promise.all(urls.map((url) => import(url) as Promise<object>)))) as Exports;
  const config = all.parseConfig('{}', 'config.json');
  const groups = {
    ...Object.fromEntries(Object.entries(all).filter(([name]) => /^(default[A-Z]|recorderLimits)/.test(name))),
    config,
    createServer: all.configOf?.({}, { store: undefined }, () => {}),
    core: await all.coreConfigOf?.(config, 'secret'),
    initialAccount: all.initialAccount?.().settings,
  };
  const ofInputs = [...(all.operationsByName ?? [])].flatMap(([name, { input }]) => leavesOf(input, name));
  const leaves = Object.entries(groups).flatMap(([name, value]) => leavesOf(value, name));
  return Object.fromEntries([
    ...leaves.filter(([path]) => !/\.(startedAt|secret|software\.version)$/.test(path)),
    ...ofInputs.filter(([path]) => path.endsWith('.default')),
  ]);
}

if (import.meta.main) console.log(JSON.stringify(await defaultsOf(resolve(process.argv[2] ?? '.')), null, 2));
