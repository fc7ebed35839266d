/** How much a browser loads before it shows something, and at the most for each view: compressed, as any server on the way
 *  may send it. What is loaded is found as a browser finds it: from the page's links, and from what each module imports. @module */
import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import ts from 'typescript';
import { expect, test } from 'vitest';
import { playCode } from '../../../../src/inspector/http/code.ts';
import { pageFiles } from '../../../../src/inspector/http/files.ts';
import { sheets } from '../../../../src/inspector/data/sheets.ts';

const files = pageFiles({ live: 'server' });
const KB = 1_000;
const textOf = (path: string): string => files.get(path)?.body.toString() ?? '';
const size = (paths: Iterable<string>): number => [...paths].reduce((sum, path) => sum + gzipSync(files.get(path)?.body ?? '').length, 0);
const machines = gzipSync(JSON.stringify([...sheets.values()])).length;

/** A module, and all that it imports before it runs. */
function withImports(path: string, found = new Set<string>()): ReadonlySet<string> {
  if (found.has(path)) return found;
  expect(files.has(path), path).toBe(true);
  found.add(path);
  for (const [, name = ''] of textOf(path).matchAll(/^(?:import|export) [^(]*?['"](\.[^'"]+)['"];$/gm)) withImports(new URL(name, `http://page${path}`).pathname, found);
  return found;
}

/** What `index.html` names. */
const linked = [...textOf('/').matchAll(/(?:href|src)="([^"#]+\.\w+)"/g)].map(([, path = '']) => `/${path}`);
const shell = new Set(['/', ...linked, ...withImports('/app.js')]);

/** The modules of views, which `app.js` loads when they are looked at. */
const views = [...textOf('/app.js').matchAll(/import\('(\.\/[^']+)'\)\)\.show/g)].map(([, name = '']) => name.slice(1));

test('the first load is under 100 KB compressed: the page, its styles, the live view and what it needs', () => {
  expect(linked).toEqual(expect.arrayContaining(['/style.css', '/views/live/live.css', '/app.js']));
  const first = new Set([...shell, ...withImports('/views/live/live.js')]);
  expect([...first]).toEqual(expect.arrayContaining(['/shared/dom.js', '/views/live/opened.js', '/shared/sheets.js']));
  expect(size(first) + machines).toBeLessThan(100 * KB);
});

test('a script is served without its doc comments, and with all of its code', () => {
  const printer = ts.createPrinter({ removeComments: true });
  const codeOf = (text: string): string => printer.printFile(ts.createSourceFile('a.js', text, ts.ScriptTarget.Latest));
  expect(textOf('/app.js')).not.toContain('@module');
  for (const path of [...files.keys()].filter((each) => each.endsWith('.js'))) {
    const source = readFileSync(`${import.meta.dirname}/../../../../src/inspector/page${path}`, 'utf8');
    expect(codeOf(textOf(path)), path).toBe(codeOf(source));
  }
});

test('the code that Play runs is loaded by Play alone, and is under 500 KB compressed', async () => {
  const code = await playCode();
  const entries = ['/code/src/inspector/play/machines.js', '/code/src/inspector/play/server.js'];
  expect([...code.keys()]).toEqual(expect.arrayContaining(entries));
  expect(code.size).toBeLessThan(8);
  expect([...files].filter(([path, { body }]) => path.endsWith('.js') && body.includes('./code/')).map(([path]) => path)).toEqual(['/views/play/play-code.js']);
  expect([...shell, ...withImports('/views/live/live.js')]).not.toContain('/views/play/play-code.js');
  expect([...code.values()].reduce((sum, { body }) => sum + gzipSync(body).length, 0)).toBeLessThan(500 * KB);
});

test('no view needs more than 300 KB compressed, all diagrams and all data of the page included', () => {
  expect(views).toEqual(expect.arrayContaining(['/views/live/live.js', '/views/machines/machines.js']));
  // Diagrams and data are fetched by names that are known only when it runs: each view is charged with those in the folder of its name.
  const fetched = [...files.keys()].filter((path) => path.startsWith('/machines/'));
  for (const view of views) {
    const folder = view.replace(/^.*(\/[^/]+)\.js$/, '$1/');
    const own = [...files.keys()].filter((path) => path.startsWith(folder));
    expect(size(new Set([...shell, ...withImports(view), ...own, ...fetched])) + machines, view).toBeLessThan(300 * KB);
  }
});
