/** What the code of a plugin or a program has thrown, so that the log blames that and not the core. Not here: who
 *  catches it (src/server/plugins). @module */

/** A plugin by its file, an extension of a program by its name, or neither for a program's authenticator. */
export interface Culprit {
  readonly plugin?: string | undefined;
  readonly extension?: string | undefined;
}

export class PluginFailure extends Error {
  override readonly name = 'PluginFailure';
  readonly #line: [facts: Record<string, unknown>, sentence: string];

  constructor({ plugin, extension }: Culprit, hook: string, err: unknown) {
    const ofProgram = extension === undefined ? 'The program' : `The extension ${extension}`;
    const subject = plugin === undefined ? ofProgram : `The plugin ${plugin}`;
    // The error has no `cause`, or at the start a plugin's own port or file would be explained as the server's.
    super(`${subject} has failed in ${hook}: ${err instanceof Error ? err.message : String(err)}`);
    const facts = { err, ...(plugin !== undefined && { plugin }), ...(extension !== undefined && { extension }), hook };
    this.#line = [facts, plugin === undefined ? 'a hook of the program has failed' : 'a plugin has failed'];
  }

  logLine(): [facts: Record<string, unknown>, sentence: string] {
    return this.#line;
  }
}
