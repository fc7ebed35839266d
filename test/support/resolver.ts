/** Resolves the imports among this project's sources, which name their files in full. Node would search the disk for
 *  each, and vitest would report each to its main process, which needs that only to watch files. @module */
import { registerHooks } from 'node:module';

const root = new URL('../..', import.meta.url).href;
const isSource = (url: string): boolean => url.startsWith(root) && !url.includes('node_modules/', root.length);

if (process.env['VITEST_MODE'] === 'RUN') {
  registerHooks({
    resolve(specifier, context, nextResolve) {
      const { parentURL = '' } = context;
      if (!/^\.\.?\/.*\.ts$/.test(specifier) || !isSource(parentURL)) return nextResolve(specifier, context);
      return { url: new URL(specifier, parentURL).href, format: 'module-typescript', shortCircuit: true };
    },
  });
}
