/** Writes the entry points as Node finds them. Each exports what the entry point for all other platforms does, and
 *  first warns if it is the build of a checkout whose sources have changed since. Programs resolve an entry point to
 *  serve or bundle it for a browser. So each lies beside the other one, and the single files that pages load have none.
 *  Part of `npm run build`. @module */
import { writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import packageFile from '../../package.json' with { type: 'json' };

/** It is CommonJS because test runners that rewrite modules, such as Jest, can't rewrite `import.meta`. A bundler finds
 *  no dependency in it. An installed package reads no file here, for which Deno would ask permission. */
const guard = `if (typeof __dirname === 'string' && !__dirname.includes('node_modules')) {
  const load = process.getBuiltinModule('node:module').createRequire(__filename);
  if (load('node:fs').existsSync(__dirname + '/../src/build/node-entries.ts'))
    load('./src/server/processes/built.js').warnIfOutdated('npx node --conditions=waystate-source FILE');
}
`;

/** @param out the built package */
export function writeNodeEntries(out: string): void {
  writeFileSync(join(out, 'checkout.cjs'), guard);
  for (const entry of Object.values(packageFile.exports)) {
    if (typeof entry === 'string' || !('node' in entry)) continue;
    const guardFile = posix.relative(posix.dirname(entry.node), 'dist/checkout.cjs');
    const text = `import '${guardFile}';\nexport * from './${posix.basename(entry.default)}';\n`;
    writeFileSync(join(out, entry.node.replace('./dist/', '')), text);
  }
}
