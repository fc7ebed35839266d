/** Loads the modules that the key `plugins` names. Not here: what they may export (extensions.ts), why a server with
 *  plugins doesn't run from its bundle (src/cli/program.ts). @module */
import { accessSync, constants } from 'node:fs';
import { registerHooks, type ModuleHooks } from 'node:module';
import { basename } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Log } from '../../runtime/log.ts';
import { within } from '../calls/deadline.ts';
import { extensionChecks, type ExtensionOptions } from './extensions.ts';

/** A module that has been loaded and checked. */
export interface Plugin {
  /** The name of its file. */
  readonly name: string;
  readonly exports: ExtensionOptions & { readonly start?: ((server: unknown) => unknown) | undefined };
}

/** A plugin, as administrators see it. */
export interface LoadedPlugin {
  readonly name: string;
  readonly exports: readonly string[];
}

const checks = { ...extensionChecks, start: [(value: unknown) => typeof value === 'function', 'a function'] } as const;

/** How long a module may take with its top-level `await`, in seconds. */
const loadingSeconds = 20;

/** Loads the plugins in their order.
 *  @param files absolute paths
 *  @throws (rejects) Error with the file and the cause, for the first that doesn't load */
export async function loadPlugins(files: readonly string[], log: Log): Promise<readonly Plugin[]> {
  const plugins: Plugin[] = [];
  const hooks = files.length > 0 ? resolveOwnPackage() : undefined;
  try {
    for (const file of files) {
      plugins.push(await loadPlugin(file, log));
      log.info({ plugin: file }, 'plugin loaded');
    }
  } finally {
    hooks?.deregister();
  }
  return plugins;
}

async function loadPlugin(file: string, log: Log): Promise<Plugin> {
  let cause: string;
  try {
    accessSync(file, constants.R_OK);
    const loading = import(/* @vite-ignore */ pathToFileURL(file).href) as Promise<Record<string, unknown>>;
    const exported = await within(1_000 * loadingSeconds, loading, `it has not finished in ${loadingSeconds} seconds`);
    return { name: basename(file), exports: optionsIn(exported) };
  } catch (error) {
    log.debug({ err: error, plugin: file }, 'plugin not loaded');
    cause = String(error).replace(/^(Backend)?Error: /, '');
  }
  // The error has no `cause`, or a plugin's own port or file would be explained as one of the server's.
  throw new Error(`The plugin ${file} can't be loaded: ${cause}`);
}

/** Takes the named exports, and the members of a default export, as which a CommonJS module appears. */
function optionsIn(exported: Record<string, unknown>): Plugin['exports'] {
  const options: Record<string, unknown> = { ...(exported['default'] as object | undefined), ...exported };
  for (const [name, [isAllowed, allowed]] of Object.entries(checks))
    if (options[name] !== undefined && !isAllowed(options[name])) throw new Error(`"${name}" must be ${allowed}`);
  if (['extensions', 'filter', 'start', 'authenticator'].every((name) => options[name] === undefined))
    throw new Error('it exports neither "extensions" nor "filter", "start" or "authenticator"');
  return options;
}

/** Makes `waystate` mean the running package, wherever a plugin lies. The core knows a `StanzaError` by its class, and
 *  would not know that of another copy. Inside a program's bundle, the usual rules apply. */
function resolveOwnPackage(): ModuleHooks {
  const own = import.meta.url;
  return registerHooks({
    resolve(specifier, context, next) {
      if (!/^waystate(\/|$)/.test(specifier)) return next(specifier, context);
      const usual = { ...context };
      const conditions = [...(own.endsWith('.ts') ? ['waystate-source'] : []), ...context.conditions];
      try {
        return next(specifier, { ...context, parentURL: own, conditions });
      } catch {
        return next(specifier, usual);
      }
    },
  });
}
