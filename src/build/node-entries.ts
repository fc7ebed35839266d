/** Writes `dist/node/`: the entry points as Node finds them. Each exports what the entry point for all other platforms
 *  does, and first warns if it is the build of a checkout whose sources have changed since. Part of `npm run build`.
 *  @module */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import packageFile from '../../package.json' with { type: 'json' };

/** It is CommonJS because test runners that rewrite modules, such as Jest, can't rewrite `import.meta`. An installed
 *  package reads no file here, for which Deno would ask permission. */
const guard = `if (!__dirname.includes('node_modules') && require('node:fs').existsSync(__dirname + '/../../src/build'))
  require('../src/server/processes/built.js').warnIfOutdated('npx node --conditions=waystate-source FILE');
`;

/** @param out the built package */
export function writeNodeEntries(out: string): void {
  mkdirSync(join(out, 'node'));
  writeFileSync(join(out, 'node', 'checkout.cjs'), guard);
  for (const entry of Object.values(packageFile.exports)) {
    if (typeof entry === 'string') continue;
    const text = `import './checkout.cjs';\nexport * from '${entry.default.replace('./dist/', '../')}';\n`;
    writeFileSync(join(out, entry.node.replace('./dist/', '')), text);
  }
}
