/** Writes the texts of the sections that are cited, `src/inspector/page/sections/DOCUMENT.json`, for the inspector to
 *  show beside the machines. `node docs/tools/sections.ts FOLDER` is run by hand where something new is cited: the folder has
 *  `rfc/rfcNNNN.txt` as the RFC Editor has published them, `xep/xep-NNNN.xml` and `xep/xep.ent` of the XMPP Standards
 *  Foundation. Not here: this project's decisions (built-files.ts). @module */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileOf } from '../../src/inspector/page/shared/citation.js';
import type { SectionFile } from '../../src/inspector/data/section.ts';
import { numbersCited } from './sections/cited.ts';
import { directory, written } from './sections/files.ts';
import { rfcSections } from './sections/rfc.ts';
import { xepSections } from './sections/xep.ts';

function sectionsOf(folder: string, document: string, numbers: ReadonlySet<string>): SectionFile {
  const read = (...path: string[]): string => readFileSync(join(folder, ...path), 'utf8');
  return document.startsWith('RFC')
    ? rfcSections(document, read('rfc', `${fileOf(document)}.txt`), numbers)
    : xepSections(document, read('xep', `${fileOf(document)}.xml`), read('xep', 'xep.ent'), numbers);
}

if (process.argv[1] === import.meta.filename) {
  const [, , folder] = process.argv;
  mkdirSync(directory, { recursive: true });
  if (folder === undefined) throw new Error('Name the folder with the RFCs and XEPs.');
  if (!existsSync(join(folder, 'rfc'))) throw new Error(`There is no folder rfc in ${folder}.`);
  for (const [document, numbers] of numbersCited()) {
    if (document === 'DESIGN') continue;
    const file = sectionsOf(folder, document, numbers);
    for (const number of numbers) if (file.sections[number] === undefined) console.error(`${document} has no section ${number}.`);
    writeFileSync(join(directory, `${fileOf(document)}.json`), written(file));
  }
}
