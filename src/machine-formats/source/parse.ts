/** The syntax tree of a source file, by the Babel that jiti brings. @module */
import { createRequire } from 'node:module';
import type { Program } from '@babel/types';
import type { Jiti, createJiti } from 'jiti';

let loader: Jiti | undefined;

/** Babel takes longer to load than a server to start, so it is loaded at the first use. */
function defaultLoader(): Jiti {
  const jiti = createRequire(import.meta.url)('jiti') as { createJiti: typeof createJiti };
  return (loader ??= jiti.createJiti(import.meta.url, { fsCache: false }));
}

/** @param file its suffix tells the language
 *  @throws SyntaxError with the line of the mistake */
export function parseSource(file: string, source: string, { options } = defaultLoader()): Program {
  let program: Program | undefined;
  // Babel hands a plugin the tree before it changes it, and is left with nothing to change.
  const pre = ({ ast }: { readonly ast: { readonly program: Program } }): void => {
    program = { ...ast.program };
    ast.program.body = [];
  };
  const language = { ts: !/\.[cm]?jsx?$/.test(file), jsx: /\.(jsx?|tsx)$/.test(file) };
  const failure = options.transform?.({ filename: file, ...language, source, babel: { plugins: [{ pre }] } });
  if (program !== undefined) return program;
  const { message, line } = JSON.parse(/\{.*\}/s.exec(failure?.code ?? '')?.[0] ?? '{}') as Record<string, unknown>;
  const reason = String(message).replace(/^.*?: /, '');
  throw new SyntaxError(`${reason.trim()} (${file}:${String(line)})`);
}
