/** Builds the package when npm wants it: after `npm ci` in a checkout, before it packs, and for whoever installs from a
 *  git address. `node` is that of the development dependencies; where it can't run, as on Alpine, the one that runs npm
 *  takes its place. So this is plain JavaScript, and says what is missing. @module */

/** @type {{ npm_command?: string }} */
const { npm_command: command } = process.env;

if (
  await import('typescript').then(
    () => false,
    () => true,
  )
) {
  console.log('The package is not built: TypeScript, a development dependency, is not installed.');
  // A checkout runs without; what is packed does not.
  if (command === 'pack' || command === 'publish') process.exitCode = 1;
  else if (process.features.typescript) (await import('./generated.js')).writeGenerated();
} else if (process.features.typescript) {
  (await import('./build.ts')).build();
} else {
  console.error(`The package is built by Node 26 or later; this is ${process.versions.node}.`);
  process.exitCode = 1;
}
