/** The plugins of one process: what they and its program add to its server, their start and their stop. Not here: how
 *  they are loaded (load.ts), the calls and events that they get (src/embedded/api.ts). @module */
import type { Element } from 'ltx';
import type { Config } from '../../config/config.ts';
import type { AsyncExtension } from '../../core/kernel/async-extension.ts';
import type { Feature } from '../../core/kernel/feature.ts';
import { PluginFailure } from '../../core/kernel/plugin-failure.ts';
import type { Store } from '../../core/store/store.ts';
import type { Log, LogLine } from '../../runtime/log.ts';
import type { RunningServer } from '../../runtime/server.ts';
import { within } from '../calls/deadline.ts';
import { OwnLogins } from './authenticator.ts';
import { extensionsOf, type ExtensionOptions } from './extensions.ts';
import { guarded } from './guard.ts';
import { loadPlugins, type LoadedPlugin, type Plugin } from './load.ts';

const limitSeconds = { start: 20, stop: 5 } as const;

export class Plugins {
  readonly extensions: readonly Feature[];
  readonly logins: OwnLogins | undefined;
  readonly #plugins: readonly Plugin[];
  readonly #log: Log;
  readonly #runtime = Promise.withResolvers<Pick<RunningServer, 'send'>>();
  /** What each `start` has returned, until the stop. */
  readonly #stops = new Map<Plugin, () => unknown>();

  /** @param program what the program around the server adds, which comes behind the plugins under the same rules
   *  @throws (rejects) Error for a plugin that doesn't load, or an authenticator that is none or not the only one */
  static async load(config: Config, log: Log, store: Store, program?: ExtensionOptions): Promise<Plugins> {
    const plugins = await loadPlugins(config.plugins ?? [], log);
    const [first, second] = [
      ...plugins.filter(({ exports }) => exports.authenticator).map(({ name }) => `the plugin ${name}`),
      ...(program?.authenticator ? ['the option authenticator'] : []),
      ...(config.ldap ? ['the key ldap'] : config.jwt ? ['the key jwt'] : []),
    ];
    if (second !== undefined) throw new Error(`Both ${first} and ${second} decide who logs in. Keep one of them.`);
    const plugin = plugins.find(({ exports }) => exports.authenticator);
    const given = plugin?.exports.authenticator ?? program?.authenticator;
    const logins = given && new OwnLogins(plugin?.name, given, { config, store, log });
    return new Plugins(plugins, program?.extensions ?? [], logins, log);
  }

  private constructor(
    plugins: readonly Plugin[],
    ofProgram: readonly AsyncExtension[],
    logins: OwnLogins | undefined,
    log: Log,
  ) {
    this.#plugins = plugins;
    this.#log = log;
    this.logins = logins;
    const send = async (stanza: Element): Promise<void> => (await this.#runtime.promise).send(stanza);
    this.extensions = [
      ...plugins.flatMap(({ name, exports }) => guarded(extensionsOf(exports, name), name, log, send)),
      ...guarded(ofProgram, undefined, log, send),
    ];
  }

  /** What each plugin adds, in their order. */
  get loaded(): readonly LoadedPlugin[] {
    return this.#plugins.map(({ name, exports }) => ({
      name,
      exports: (['filter', 'authenticator', 'extensions', 'start'] as const).filter((key) => exports[key]),
    }));
  }

  /** Whether a plugin exports `start`. */
  get needServer(): boolean {
    return this.#plugins.some(({ exports }) => exports.start !== undefined);
  }

  configure(config: Config): Config {
    return this.logins?.configure(config) ?? config;
  }

  /** Calls each `start` at once, so that no plugin misses events while an earlier one waits.
   *  @param apiOf makes the server for the plugin with this log
   *  @throws (rejects) PluginFailure, when all have settled; the others are yet to be stopped */
  async start(runtime: Pick<RunningServer, 'send'>, apiOf: (log: Log) => unknown): Promise<void> {
    this.#runtime.resolve(runtime);
    const starts = this.#plugins.map(async (plugin) => {
      const stop = await this.#call(plugin, 'start', () => plugin.exports.start?.(apiOf(logOf(plugin, this.#log))));
      if (typeof stop === 'function') this.#stops.set(plugin, stop as () => unknown);
    });
    await Promise.allSettled(starts);
    await Promise.all(starts);
  }

  /** Stops the plugins, the last one first. One that fails or hangs doesn't keep the server from stopping. */
  async stop(): Promise<void> {
    for (const plugin of this.#plugins.toReversed()) {
      const stop = this.#stops.get(plugin);
      this.#stops.delete(plugin);
      if (stop !== undefined) await this.#call(plugin, 'stop', stop).catch(() => {});
    }
  }

  /** @throws (rejects) PluginFailure, which it has logged */
  async #call({ name }: Plugin, hook: keyof typeof limitSeconds, call: () => unknown): Promise<unknown> {
    const seconds = limitSeconds[hook];
    try {
      return await within(1_000 * seconds, Promise.resolve(call()), `it has not finished in ${seconds} seconds`);
    } catch (error) {
      const failure = new PluginFailure({ plugin: name }, hook, error);
      this.#log.error(...failure.logLine());
      throw failure;
    }
  }
}

/** The server's log, with the plugin's name in each line. Like pino, it also takes a sentence alone. */
function logOf({ name: plugin }: Plugin, log: Log): Log {
  const named =
    (level: keyof Log): LogLine =>
    (facts, sentence = '') =>
      typeof facts === 'string' ? log[level]({ plugin }, facts) : log[level]({ ...facts, plugin }, sentence);
  return { debug: named('debug'), info: named('info'), warn: named('warn'), error: named('error') };
}
