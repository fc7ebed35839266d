#!/usr/bin/env node
/** Where the command begins: with a Node that is new enough, and for a server with the heap that suits it. Not here: what it can
 *  do (program.ts). @module */
import { nodeFault } from '../support/node-version.ts';
import { isSource, servingFor, warnIfOutdated } from '../server/processes/built.ts';
import { useCompileCache } from '../server/processes/compile-cache.ts';
import { boundYoungGeneration, resetFlags } from '../server/young-generation.ts';

const fault = nodeFault(process.versions.node);
if (fault === undefined) {
  // Whatever else starts the built code, such as `npm start`, has compared it with the sources.
  if (/(\bwaystate|cli[\\/]main\.js)$/.test(process.argv[1] ?? '')) warnIfOutdated('npm run waystate --');
  if (process.argv[2] === 'serve') boundYoungGeneration(() => servingFor(import.meta.filename));
  if (process.argv[2] === 'import') boundYoungGeneration(() => import.meta.filename);
  resetFlags();
  // The cache holds for one set of V8's flags, so it comes after them.
  if (process.argv[2] === 'serve' && !isSource) useCompileCache();
  hideExperiments();
  // Loaded only here: an older Node can't, and a server has begun anew before.
  const { run } = await import('./program.ts');
  await run();
} else {
  process.stderr.write(`waystate: ${fault}\n`);
  process.exitCode = 1;
}

/** Node 22 warns that SQLite may change, and the lines would stand between those of the log. Other warnings are printed as ever. */
function hideExperiments(): void {
  const printers = process.listeners('warning');
  process.removeAllListeners('warning').on('warning', (warning) => {
    if (warning.name !== 'ExperimentalWarning') for (const print of printers) print(warning);
  });
}
