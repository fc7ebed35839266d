/** Runs the code of a page on the sources, without a built package. @module */
import { stripTypeScriptTypes } from 'node:module';
import { runInThisContext } from 'node:vm';
import * as waystate from '../../../src/index.ts';
import { sqliteHubStore } from '../../../src/stores/hub/sqlite.ts';

type Names = Readonly<Record<string, unknown>>;

/** An excerpt has no imports, so all exports are in scope.
 *  @param replaced stands in for exports and globals, and under its specifier for another module */
export async function runPrinted(code: string, replaced: Names): Promise<void> {
  const body = stripTypeScriptTypes(code)
    .replaceAll(/^import (\{[^}]*\}) from '(.*)';/gm, (_, names: string, from: string) => {
      return `const ${names.replaceAll(' as ', ': ')} = await load('${from}');`;
    })
    .replaceAll(/^export /gm, '');
  const scope = { ...waystate, sqliteHubStore, console: { ...console, log() {}, error() {} }, ...replaced };
  const load = (from: string): unknown => (from.startsWith('waystate') ? scope : (replaced[from] ?? import(from)));
  const run = runInThisContext(`async (scope, load) => { with (scope) {\n${body}\n} }`) as (
    ...parts: unknown[]
  ) => Promise<void>;
  await run(scope, load);
}

/** Runs code up to its first call of an export, and gives the first argument of that call. */
export async function optionsIn(code: string, name: string): Promise<never> {
  const reached = new Error(`${name} was called`);
  const stop = (options: unknown): never => {
    throw Object.assign(reached, { cause: options });
  };
  try {
    await runPrinted(code, { [name]: stop, process: { env: {}, argv: [] } });
  } catch (error) {
    if (error === reached) return reached.cause as never;
    throw error;
  }
  throw new Error(`The code doesn't call ${name}.`);
}
