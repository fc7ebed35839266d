/** Writes the data of the inspector that follows from other files and is not committed: `theorems.json` and
 *  `requirements.json`. Each build runs it first. Not here: the drawings, which the manual links to (diagrams.ts); the
 *  sections, which need the specifications (sections.ts); the mutants, which take minutes (report.ts). @module */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { pages as requirementFiles, requirements } from './requirements.ts';
import { pages as theoremFiles } from './theorems.ts';

/** A file that is current is left alone: a server or a test may be reading it. */
function writeData(files: ReadonlyMap<string, string>): void {
  for (const [path, text] of files) {
    const isCurrent = existsSync(path) && readFileSync(path, 'utf8') === text;
    if (path.endsWith('.json') && !isCurrent) writeFileSync(path, text);
  }
}

// The requirements name theorems, so those come first.
writeData(theoremFiles());
writeData(requirementFiles(requirements()));
