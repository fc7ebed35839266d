/** `npm run pack:machines`: the package `waystate-machines`, with the machines, the hub and its client, as an archive
 *  in the current folder. It is made of the same sources as `waystate`, and depends on XState alone. @module */
import { execSync } from 'node:child_process';
import { cpSync, globSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkMachines } from '../machine-formats/source/derived.ts';
import whole from '../../package.json' with { type: 'json' };
import { change, compile, keepPublicDeclarations } from './build.ts';

const root = join(import.meta.dirname, '..', '..');

const entries = Object.entries({
  '.': whole.exports['./machines'],
  './accounts': whole.exports['./accounts'],
  './hub': whole.exports['./hub'],
  './client': whole.exports['./client'],
});

const manifest = {
  name: 'waystate-machines',
  version: whole.version,
  description: 'Session, presence and route as state machines, for a chat server of your own',
  license: whole.license,
  type: 'module',
  sideEffects: false,
  exports: {
    ...Object.fromEntries(entries.map(([name, entry]) => [name, { types: entry.types, default: entry.default }])),
    './declarations/*': whole.exports['./declarations/*'],
    './package.json': './package.json',
  },
  engines: whole.engines,
  dependencies: { xstate: whole.dependencies.xstate },
};

/** Names the entry points as this package has them. */
const renamed = (text: string): string =>
  text
    .replaceAll(/waystate\/machines\b/g, manifest.name)
    .replaceAll(/waystate(?=\/(accounts|hub|client)[`' ])/g, manifest.name);

/** The compiler indents by four spaces, which are a seventh of its output. A file in which a line has an odd number of
 *  backticks stays as it is, since that may begin a text of several lines. */
function withTabs(text: string): string {
  if (text.split('\n').some((line) => line.split('`').length % 2 === 0)) return text;
  return text.replaceAll(/^(?: {4})+/gm, (spaces) => '\t'.repeat(spaces.length / 4));
}

async function assemble(folder: string): Promise<void> {
  checkMachines();
  const sources = entries.map(([, entry]) => join(root, entry['waystate-source']));
  await compile(sources, join(folder, 'dist'));
  const exported = entries.map(([, entry]) => entry);
  keepPublicDeclarations(join(folder, 'dist'), exported, renamed);
  for (const name of globSync('dist/**/*.{js,ts}', { cwd: folder })) change(join(folder, name), withTabs);
  const features = globSync('examples/host-features/*.ts', { cwd: join(root, 'docs') });
  const copies = {
    LICENSE: 'LICENSE',
    'README.md': 'machines/README.md',
    'examples/xmpp-server.ts': 'docs/examples/xmpp-server.ts',
    'examples/node-xmpp-server.js': 'docs/examples/node-xmpp-server.js',
    ...Object.fromEntries(features.map((name) => [name, `docs/${name}`])),
  };
  for (const [name, source] of Object.entries(copies)) {
    cpSync(join(root, source), join(folder, name));
    change(join(folder, name), renamed);
  }
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
}

const folder = mkdtempSync(join(tmpdir(), 'waystate-machines-'));
try {
  await assemble(folder);
  execSync('npm pack --silent', { cwd: folder });
  const archive = `${manifest.name}-${manifest.version}.tgz`;
  cpSync(join(folder, archive), archive);
  console.log(archive);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
