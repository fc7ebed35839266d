/** Writes the generated files that are not committed: the inspector's data, the large golden matrices, and the page of
 *  the requirements. It needs no development dependency. Not here: when it runs (src/build/generated.js). @module */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { catalogue } from '../../machines/catalogue.ts';
import { matrixOf } from '../../src/inspector/data/matrix.ts';
import { styleSheet } from '../../src/machine-formats/diagram/style.ts';
import { examples } from './examples.ts';
import { isLarge, matrixPathOf, matrixText } from './matrices.ts';
import { pages as requirementFiles, requirements } from './requirements.ts';
import { designFile } from './sections/files.ts';
import { pages as theoremFiles } from './theorems.ts';

const page = join(import.meta.dirname, '..', '..', 'src', 'inspector', 'page');

/** A file that is current is left alone: a server or a test may be reading it. */
function write(path: string, text: string): void {
  if (existsSync(path) && readFileSync(path, 'utf8') === text) return;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

write(join(page, 'machines', 'machines.css'), styleSheet());
for (const entry of catalogue)
  write(join(page, 'machines', `${entry.name}.json`), `${JSON.stringify(matrixOf(entry))}\n`);
for (const entry of catalogue.filter(isLarge)) write(matrixPathOf(entry), matrixText(entry));
for (const [name, text] of await examples()) write(join(page, 'traces', name), text);
write(join(page, 'sections', 'design.json'), designFile());
// The requirements name theorems, so those come first.
for (const [path, text] of theoremFiles()) if (path.startsWith(page)) write(path, text);
for (const [path, text] of requirementFiles(requirements())) write(path, text);
