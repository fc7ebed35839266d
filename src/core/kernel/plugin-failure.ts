/** What a plugin has thrown, so that the log blames the plugin and not the core. Not here: who catches it
 *  (src/server/plugins). @module */

export class PluginFailure extends Error {
  override readonly name = 'PluginFailure';
  readonly #facts: Record<string, unknown>;

  constructor(plugin: string, hook: string, err: unknown) {
    // The error has no `cause`, or at the start a plugin's own port or file would be explained as the server's.
    super(`The plugin ${plugin} has failed in ${hook}: ${err instanceof Error ? err.message : String(err)}`);
    this.#facts = { err, plugin, hook };
  }

  logLine(): [facts: Record<string, unknown>, sentence: string] {
    return [this.#facts, 'a plugin has failed'];
  }
}
