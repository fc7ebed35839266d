/** Bundles the code that the page runs, after each save. The process of src/build/play.ts stays between saves, since
 *  loading the bundler takes longer than bundling. @module */
import { fork } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { codeFiles } from '../../inspector/http/code.ts';
import type { PageFile } from '../../inspector/http/files.ts';
import { root } from '../../server/processes/built.ts';
import { faultOf } from './load-fault.ts';
import { LoadError } from './revision.ts';

type Reply = { readonly modules: Readonly<Record<string, string>> } | { readonly error: string };

export class Bundler {
  #process: ChildProcess | undefined;
  #last: Promise<unknown> = Promise.resolve();

  /** Bundles the sources as they are when the bundle before is done.
   *  @returns the modules by their paths
   *  @throws (rejects) LoadError; the signal's reason if that is aborted before its turn */
  bundle(signal: AbortSignal): Promise<ReadonlyMap<string, PageFile>> {
    const bundled = this.#last.then(async () => {
      signal.throwIfAborted();
      const reply = await this.#ask();
      if ('error' in reply) throw new LoadError(faultOf(new Error(reply.error)));
      return codeFiles(reply.modules);
    });
    this.#last = bundled.catch(() => {});
    return bundled;
  }

  stop(): void {
    this.#process?.kill('SIGKILL');
  }

  #ask(): Promise<Reply> {
    const child = (this.#process ??= fork(join(root, 'src/build/play.ts'), { execArgv: [], stdio: 'ignore' }));
    const { promise, resolve } = Promise.withResolvers<Reply>();
    const end = (): void => {
      this.#process = undefined;
      resolve({ error: 'The bundler has ended. It needs the development dependencies: run npm ci.' });
    };
    child.removeAllListeners().once('message', resolve).once('exit', end).on('error', end).send('bundle');
    return promise;
  }
}
