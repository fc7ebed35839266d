/** What the pages point to is there, in the checkout and in the package that is installed: other pages and their headings, files,
 *  scripts. @module */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { describe, expect, test } from 'vitest';
import { pathsBelow } from '../../../docs/tools/layers.ts';
import packageFile from '../../../package.json' with { type: 'json' };
import { pages, proseOf, root } from './pages.ts';
import type { Page } from './pages.ts';

/** The anchor that a heading gets. */
const anchorOf = (heading: string): string =>
  heading.toLowerCase().replace(/[^\p{L}\p{N} _-]/gu, '').trim().replaceAll(' ', '-');

const anchorsIn = (file: string): string[] =>
  [...readFileSync(file, 'utf8').replace(/^```[\s\S]*?^```$/gm, '').matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) => anchorOf(heading));

/** Where a relative link leads, from the root. */
function targetOf(from: string, link: string): string {
  const [path = ''] = link.split('#');
  return path === '' ? from : join(dirname(from), path).replace(/\/$/, '');
}

/** What is wrong with a relative link, if anything is. */
function faultOf(from: string, link: string): string | undefined {
  const [, anchor] = link.split('#');
  const file = join(root, targetOf(from, link));
  if (!existsSync(file) || (isMade(file) && !link.startsWith('#'))) return `${link} is not there`;
  return anchor !== undefined && !anchorsIn(file).includes(anchor) ? `${link} has no such heading` : undefined;
}

const builtPage = 'docs/reference/requirements.md';

/** These pages are there once somebody has built them; whoever has cloned the project has none. */
const isMade = (file: string): boolean =>
  relative(root, file).startsWith(join('docs', 'reference', 'api', '/')) || file === join(root, builtPage);

/** The relative links of a page, pictures included. */
const linksIn = (page: Page): readonly string[] => [...proseOf(page).matchAll(/\]\(([^)\s]+)\)|<img src="([^"]+)"/g)]
  .map(([, link, picture]) => link ?? picture ?? '').filter((link) => !/^[a-z]+:/.test(link));

describe('docs: links', () => {
  test.each(pages)('$path: every relative link leads somewhere', (page) => {
    expect(linksIn(page).map((link) => faultOf(page.path, link)).filter(Boolean)).toEqual([]);
  });

  test('every relative link of every page in the package leads somewhere in the package', () => {
    // As npm reads it: a folder is all that is in it. What is built has no pages of its own.
    const listed = ['README.md', 'LICENSE', 'package.json', ...packageFile.files.filter((name) => name !== 'dist')];
    const packed = globSync(listed.flatMap((name) => [name, `${name}/**`]), { cwd: root });
    const isPacked = (path: string): boolean => packed.some((file) => file === path || file.startsWith(`${path}/`));
    const faults = packed.filter((path) => path.endsWith('.md')).flatMap((path) => linksIn({ path, text: readFileSync(join(root, path), 'utf8') })
      .filter((link) => faultOf(path, link) !== undefined || !isPacked(targetOf(path, link)))
      .map((link) => `${path}: ${link}`));
    expect(packed).toContain('docs/reference/embedding.md');
    expect(faults).toEqual([]);
  });

  test('every page under docs can be reached from docs/README.md', () => {
    const reached = new Set<string>();
    const follow = (path: string): void => {
      const page = pages.find((candidate) => candidate.path === path);
      if (page === undefined || reached.has(path)) return;
      reached.add(path);
      if (page.text.includes(`\`${builtPage}\``)) follow(builtPage);
      for (const [, link = ''] of proseOf(page).matchAll(/\]\(([^)\s#]+\.md)[^)]*\)/g)) follow(relative(root, join(root, dirname(path), link)));
    };
    follow('docs/README.md');
    expect(pages.map(({ path }) => path).filter((path) => path.startsWith('docs/') && !reached.has(path))).toEqual([]);
  });

  test.each(pages)('$path: every file that it names is there', (page) => {
    const paths = /`((?:machines|src|properties|test|docs)\/[\w./-]+\.(?:ts|txt|md|json))`/g;
    const files = [...page.text.matchAll(paths)].map(([, file = '']) => file);
    expect(files.filter((file) => !existsSync(join(root, file)))).toEqual([]);
  });

  // A README names files from its own folder on, or from the one that it describes.
  const sources = ['machines', 'src', 'properties', 'test', 'docs'].flatMap((folder) => pathsBelow(folder));
  test.each(sources.filter((path) => path.endsWith('/README.md')))('%s: its links and paths lead somewhere', (path) => {
    const text = readFileSync(join(root, path), 'utf8');
    const named = [...text.matchAll(/`([\w./-]+\.(?:ts|txt|md|json))`/g)].map(([, file = '']) => file);
    const isThere = (file: string): boolean =>
      [file, join(dirname(path), file)].some((each) => existsSync(join(root, each)))
      || sources.some((source) => source.endsWith(`/${file}`));
    expect(named.filter((file) => !isThere(file))).toEqual([]);
    expect(linksIn({ path, text }).flatMap((link) => faultOf(path, link) ?? [])).toEqual([]);
  });

  test('the guide to embedding has a row for each entry point of the package', () => {
    const guide = readFileSync(join(root, 'docs/reference/embedding.md'), 'utf8').split('## What runs where')[1]
      ?.split('\n## ')[0] ?? '';
    const rows = [...guide.matchAll(/^\| `waystate([\w/-]*)` \|/gm)].map(([, path]) => `.${path}`);
    expect([...rows, './declarations/*', './package.json'].sort()).toEqual(Object.keys(packageFile.exports).sort());
  });

  test.each(pages)('$path: every npm script that it names is one', ({ text }) => {
    const scripts = [...text.matchAll(/npm run ([\w:-]+)/g)].map(([, script = '']) => script);
    expect(scripts.filter((script) => !(script in packageFile.scripts))).toEqual([]);
  });
});
