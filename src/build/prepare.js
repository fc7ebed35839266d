/** Builds the package when npm wants it: after `npm ci` in a checkout, before it packs, and for whoever installs from a
 *  git address. @module */
import { existsSync } from 'node:fs';

/** @type {{ npm_command?: string }} */
const { npm_command: command } = process.env;

if (!existsSync(new URL('../../node_modules/typescript-native', import.meta.url))) {
  console.log('The package is not built: TypeScript, a development dependency, is not installed.');
  // A checkout runs without; what is packed does not.
  if (command === 'pack' || command === 'publish') process.exitCode = 1;
  else (await import('./generated.js')).writeGenerated();
} else {
  await (await import('./build.ts')).build();
}
