/** The guide "Change a machine", followed in a copy of this checkout. @module */
import { expect, test } from 'vitest';
import { EditedCheckout } from '../../machines/edited-checkout.ts';
import type { Edit } from '../../machines/edited-checkout.ts';
import { codeBlocks } from './pages.ts';

const blocks = codeBlocks.filter(({ page, note }) => page.endsWith('change-a-machine.md') && note !== '');

const editsOf = (diff: string): Edit[] =>
  `${diff.trimEnd()}\n`
    .split(/^@@.*\n/m)
    .filter(Boolean)
    .map((hunk) => [hunk.replaceAll(/^\+.*\n|^./gm, ''), hunk.replaceAll(/^-.*\n|^./gm, '')]);

test('three files and one command give presence the state busy', { timeout: 600_000 }, async () => {
  using copy = new EditedCheckout();
  const files = Map.groupBy(blocks, ({ note }) => note);
  expect(files.size).toBe(3);
  for (const [file, parts] of files) {
    if (parts[0]!.language === 'diff') copy.save(file, ...parts.flatMap(({ code }) => editsOf(code)));
    else copy.write(file, parts[0]!.code);
  }
  const { code, said } = await copy.run('npm run generate');
  expect(code, said).toBe(0);
  const generated = [
    'test/machines/golden/presence.txt',
    'docs/reference/machines/presence.md',
    'docs/reference/api-report.md',
  ];
  for (const file of [...generated, 'src/inspector/page/machines/presence.svg'])
    expect(copy.read(file)).toContain('busy');

  const tests = 'scenarios/in-process.test machines/tags.test machines/golden.test docs/generate.test docs/sections';
  expect(await copy.run(`npm test -- --reporter=verbose ${tests}`)).toEqual({
    code: 0,
    said: expect.stringMatching(/✓.*busy\.txt/),
  });
});
