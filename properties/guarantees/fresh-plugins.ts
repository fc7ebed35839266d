/** Loads an operator's plugins anew for each play, since new servers remember nothing of the history before. @module */
import { createRequire, registerHooks } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Log } from '../../src/runtime/log.ts';
import { loadPlugins } from '../../src/server/plugins/load.ts';
import type { Plugin } from '../../src/server/plugins/load.ts';

const { cache } = createRequire(import.meta.url);
let loads = 0;

/** Evaluates the plugins' files again, and those that they import by a path. Packages are evaluated once.
 *  @throws (rejects) as `loadPlugins` */
export async function loadFreshPlugins(files: readonly string[], log: Log): Promise<readonly Plugin[]> {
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
    return await loadPlugins(files, log);
  } finally {
    hooks.deregister();
  }
}
