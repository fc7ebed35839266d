/** Writes the entry points as Node finds them. Each exports from the bundle what the one for all other platforms does,
 *  and first warns if it is the build of a checkout whose sources have changed since. Programs resolve an entry point
 *  to serve or bundle it for a browser. So each lies beside the other one, and the single files that pages load have
 *  none. Part of `npm run build`. @module */
import { writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import packageFile from '../../package.json' with { type: 'json' };

/** It is CommonJS because test runners that rewrite modules, such as Jest, can't rewrite `import.meta`. A bundler finds
 *  no dependency in it. An installed package reads no file here, for which Deno would ask permission. */
const guard = `if (typeof __dirname === 'string' && !__dirname.includes('node_modules')) {
  const load = process.getBuiltinModule('node:module').createRequire(__filename);
  if (load('node:fs').existsSync(__dirname + '/../src/build/node-entries.ts'))
    load('./src/server/processes/built.js').warnIfOutdated('node --conditions=waystate-source FILE');
}
`;

/** The entry points that have a file for Node: their names in the bundle, and the paths in `dist` of both files. */
export const nodeEntries = Object.entries(packageFile.exports).flatMap(([path, entry]) => {
  if (typeof entry === 'string' || !('node' in entry)) return [];
  const [node, portable] = [posix.relative('dist', entry.node), posix.relative('dist', entry.default)];
  return [{ name: path.slice(2) || 'index', node, portable }];
});

/** @param out the built package */
export function writeNodeEntries(out: string): void {
  writeFileSync(join(out, 'checkout.cjs'), guard);
  for (const { name, node } of nodeEntries) {
    const top = posix.relative(posix.dirname(node), '.');
    writeFileSync(join(out, node), `import '${top}/checkout.cjs';\nexport * from '${top}/bundle/${name}.js';\n`);
  }
}
