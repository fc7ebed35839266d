/** Loads an operator's plugins anew for each simulated process, which remembers nothing of another. @module */
import { createRequire, registerHooks } from 'node:module';
import { resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Log } from '../../../src/runtime/log.ts';
import { Plugins } from '../../../src/server/plugins/plugins.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { configOf } from '../../simulator/environment/site.ts';
import { NotChecked } from '../not-checked.ts';

const { cache } = createRequire(import.meta.url);
let loads = 0;

/** Evaluates the plugins' files again, and those that they import by a path. Packages are evaluated once.
 *  @throws (rejects) NotChecked for a plugin that a server would refuse */
export async function loadFreshPlugins(files: readonly string[], log: Log): Promise<Plugins> {
  const query = `?load=${(loads += 1)}`;
  const roots = files.map((file) => pathToFileURL(file).href);
  const fresh = new Set<string>();
  const hooks = registerHooks({
    resolve(specifier, context, next) {
      const resolved = next(specifier, context);
      const isOwn = /^[./#]|^file:/.test(specifier) && fresh.has(context.parentURL?.replace(query, '') ?? '');
      if (!(isOwn || roots.includes(specifier)) || !/^file:[^?]*(?<!\.node)$/.test(resolved.url)) return resolved;
      // A CommonJS module is cached by its file, and any other by its URL.
      if (!fresh.has(resolved.url)) Reflect.deleteProperty(cache, fileURLToPath(resolved.url));
      fresh.add(resolved.url);
      return [...context.conditions].includes('import') ? { ...resolved, url: resolved.url + query } : resolved;
    },
  });
  try {
    // Only an authenticator gets this store, and no test user logs in by one.
    return await Plugins.load({ ...configOf({}), plugins: files.map((file) => resolve(file)) }, log, memoryStore());
  } catch (error) {
    throw new NotChecked((error as Error).message);
  } finally {
    hooks.deregister();
  }
}

/** What of some plugins no history can run, as sentences.
 *  @throws (rejects) as {@link loadFreshPlugins} */
export async function uncheckedIn(files: readonly string[]): Promise<string[]> {
  const { loaded } = await loadFreshPlugins(files, { debug() {}, info() {}, warn() {}, error() {} });
  return loaded
    .filter(({ exports }) => exports.includes('authenticator'))
    .map(({ name }) => `The authenticator of ${name} is not run, since it doesn't know the test's users.`);
}
