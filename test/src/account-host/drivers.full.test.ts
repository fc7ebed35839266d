/** `sqliteAccountsStore` on each driver that docs/guides/embed-machine.md names, in that driver's own runtime.
 *  Not here: the drivers of PostgreSQL (postgres.long.test.ts). @module */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'vite';
import { expect, test } from 'vitest';
import { programNamed } from '../../system/package/installed.ts';
import { temporaryFolder } from '../embedded/embedded.ts';

const onConnection = (module: string, name: string, options: string): string => `
  import { ${name} } from '${module}';
  import { tryDriver } from './trial.mjs';
  const database = new ${name}(':memory:', ${options});
  console.log(JSON.stringify(await tryDriver(database, (sql) => database.exec(sql))));`;

const inDurableObject = `
  import { DurableObject } from 'cloudflare:workers';
  import { tryDriver } from './trial.mjs';
  export class Accounts extends DurableObject {
    async run() {
      return JSON.stringify(await tryDriver(this.ctx.storage, (sql) => this.ctx.storage.sql.exec(sql)));
    }
  }
  export default { test: async (_controller, env) => console.log(await env.ACCOUNTS.getByName('all').run()) };`;

/** `workerd test` calls the worker's `test`, and opens no port. */
const workerdConfig = `
  using Workerd = import "/workerd/workerd.capnp";
  const config :Workerd.Config = (services = [
    (name = "disk", disk = (path = ".", writable = true)),
    (name = "main", worker = (
      compatibilityDate = "2026-01-01",
      modules = [(name = "main.mjs", esModule = embed "main.mjs"), (name = "trial.mjs", esModule = embed "trial.mjs")],
      durableObjectNamespaces = [(className = "Accounts", uniqueKey = "accounts", enableSql = true)],
      durableObjectStorage = (localDisk = "disk"),
      bindings = [(name = "ACCOUNTS", durableObjectNamespace = "Accounts")])),
  ]);`;

const drivers = [
  ['node:sqlite', 'node', ['main.mjs'], onConnection('node:sqlite', 'DatabaseSync', '{}')],
  ['bun:sqlite', 'bun', ['main.mjs'], onConnection('bun:sqlite', 'Database', '{ strict: true }')],
  [
    'bun:sqlite with safeIntegers',
    'bun',
    ['main.mjs'],
    onConnection('bun:sqlite', 'Database', '{ safeIntegers: true }'),
  ],
  ['a Durable Object', 'workerd', ['test', 'config.capnp'], inDurableObject],
] as const;

for (const [driver, runtime, args, main] of drivers) {
  const program = runtime === 'node' ? process.execPath : programNamed(runtime);
  const title = `the store works on ${driver}${program === undefined ? ` (skipped: ${runtime} is not installed)` : ''}`;
  test.runIf(program !== undefined || process.env['WAYSTATE_REQUIRE_ALL'])(title, async () => {
    const cwd = temporaryFolder();
    const entry = join(import.meta.dirname, 'driver-trial.ts');
    const lib = { entry, formats: ['es' as const], fileName: () => 'trial.mjs' };
    await build({
      configFile: false,
      logLevel: 'silent',
      build: { lib, outDir: cwd, minify: false, target: 'esnext' },
    });
    writeFileSync(join(cwd, 'main.mjs'), main);
    writeFileSync(join(cwd, 'config.capnp'), workerdConfig);
    const { stdout } = await promisify(execFile)(program ?? runtime, args, { cwd, timeout: 120_000 });
    expect(JSON.parse(stdout)).toEqual({
      brokenRules: [],
      saves: ['taken', 'refused', 'rejected'],
      stored: ['a'],
      withoutTable: 'temporary',
      migrated: ['old'],
      afterCrash: ['safe'],
    });
  });
}
