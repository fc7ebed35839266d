/** `npm start` and `npm run waystate`. A server runs the built command if it is of the sources as they are; everything
 *  else runs the sources. This is JavaScript because Node needs longer to load what reads TypeScript than to start
 *  itself. Not here: what counts as built (src/server/processes/built.ts). @module */
import './installed.js';

const built = (file) => import(`../../dist/src/${file}`);
const [, , command] = process.argv;
// SIGHUP would end a server that is still loading, as in src/cli/main.ts.
if (command === 'serve') process.on('SIGHUP', () => {});

const isBuilt =
  command === 'serve'
  && (await built('server/processes/built.js')
    .then((module) => module.isBuilt())
    .catch(() => false));
if (!isBuilt) await import('./load-machines.ts');
if (!isBuilt && (command === 'serve' || command === 'inspect') && !process.argv.includes('--help')) {
  // Only the inspector needs these files. The command itself says why a machine is refused.
  await import('../machine-formats/source/derived.ts')
    .then(({ checkMachines }) => checkMachines())
    .then(() => import('./generated.js'))
    .then(({ updateForInspector }) => updateForInspector())
    .catch(() => console.error("The inspector's data could not be written, so some views may be old or fail."));
}
await (isBuilt ? built('cli/main.js') : import('../cli/main.ts'));
