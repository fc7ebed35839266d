/** Joins the compiled client of the hub and its parts into one file, which a page loads as it is. Part of the build of
 *  both packages, in a process of its own, since the bundler answers later. @module */
import { globSync, realpathSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'vite';

const hub = realpathSync(join(process.argv[2] ?? '', 'machines/hub'));

await build({
  root: join(hub, '..'),
  configFile: false,
  logLevel: 'warn',
  build: {
    lib: { entry: join(hub, 'client.js'), formats: ['es'], fileName: () => 'client.js' },
    target: 'esnext',
    minify: false,
    outDir: hub,
    emptyOutDir: false,
    copyPublicDir: false,
  },
});
for (const part of globSync('client/*.js', { cwd: hub })) rmSync(join(hub, part));
