/** Decides when the generated files that are not committed are written. It is JavaScript for the reason that start.js
 *  gives. Not here: the files (types/write.ts, docs/tools/built-files.ts). @module */
import { execFileSync } from 'node:child_process';
import { readFileSync, readdirSync, statSync, utimesSync } from 'node:fs';
import { join } from 'node:path';

const checkout = join(import.meta.dirname, '..', '..');

/** The generated file whose modification time is that of the last complete run. */
const stamp = 'docs/reference/requirements.md';

/** The core and the properties are left out, or each edit there would delay the next test by seconds. A change of the
 *  theorems shows in their page, and a test finds an example that no longer fits the core. */
const inputs = [
  'package.json',
  'machines',
  'docs/explanation',
  'docs/reference/requirements.json',
  'docs/reference/theorems.md',
  'docs/reference/traced',
  'docs/tools',
  'src/inspector/data',
  'src/machine-formats',
];

/** When a file, or anything in a folder, was last modified; -1 if it is missing.
 *  @param {string} path
 *  @returns {number} */
function modifiedAt(path) {
  const stats = statSync(path, { throwIfNoEntry: false });
  const names = stats?.isDirectory() ? readdirSync(path) : [];
  return Math.max(stats?.mtimeMs ?? -1, ...names.map((name) => modifiedAt(join(path, name))));
}

/** Writes the sources with the types of keys and operations, if one is missing or a module that they are made of has
 *  changed since. That takes about a second.
 *  @throws Error when the generator fails; it has printed why */
export function updateTypes(root = checkout) {
  const list = join(root, 'src/build/types/inputs.txt');
  const writtenAt = modifiedAt(list);
  const times =
    writtenAt < 0
      ? [-1]
      : readFileSync(list, 'utf8')
          .split('\n')
          .map((file) => modifiedAt(join(root, file)));
  if (times.some((time) => time < 0 || time > writtenAt))
    execFileSync(process.execPath, [join(root, 'src/build/types/write.ts')], { stdio: 'inherit' });
}

/** Writes the files.
 *  @throws Error when the generator fails; it has printed why */
export function writeGenerated(root = checkout) {
  updateTypes(root);
  execFileSync(process.execPath, [join(root, 'docs/tools/built-files.ts')], { stdio: 'inherit' });
  utimesSync(join(root, stamp), new Date(), new Date());
}

/** Writes the files if they were never written, or are older than their inputs, as after `git pull`.
 *  @throws as `writeGenerated` does */
export function updateGenerated(root = checkout, sources = inputs) {
  updateTypes(root);
  const writtenAt = modifiedAt(join(root, stamp));
  if (sources.some((input) => modifiedAt(join(root, input)) > writtenAt)) writeGenerated(root);
}

/** The same before an inspector starts. Its examples are played by the core and the checker, so these count too.
 *  @throws as `writeGenerated` does */
export function updateForInspector(root = checkout) {
  updateGenerated(root, [...inputs, 'src/core', 'properties/checker']);
}

if (import.meta.main) writeGenerated();
