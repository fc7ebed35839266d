/** Writes docs/reference/theorems.md and the inspector's theorems.json. With `--check` it writes nothing, and fails on a
 *  difference. Not here: what they say (theorems-data.ts, theorems/), and the reports (report.ts). @module */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from 'commander';
import { pageData, theoremsData } from './theorems-data.ts';
import { theoremsPage } from './theorems/page.ts';

/** Both files as they ought to be, by their paths. */
export function pages(): ReadonlyMap<string, string> {
  const data = theoremsData();
  return new Map([
    [join(import.meta.dirname, '..', 'reference', 'theorems.md'), theoremsPage(data)],
    [join(import.meta.dirname, '..', '..', 'src', 'inspector', 'page', 'theorems.json'), `${JSON.stringify(pageData(data))}\n`],
  ]);
}

/** Whether one of them is not what the theorems and the reports say. */
export function isStale(): boolean {
  return [...pages()].some(([path, text]) => readFileSync(path, 'utf8') !== text);
}

if (process.argv[1] === import.meta.filename) {
  const { check } = new Command().option('--check', 'only fails if a page is out of date').parse().opts();
  if (!check) for (const [path, text] of pages()) writeFileSync(path, text);
  else if (isStale()) {
    console.error('docs/reference/theorems.md or the inspector\'s theorems.json is not what the theorems and the reports say. Run: node docs/tools/theorems.ts');
    process.exitCode = 1;
  }
}
