/** The manual's pictures of the machines are whole, and can be read on a phone. Not here: that they are current
 *  (generate.test.ts), and the pages in a browser (site.full.test.ts). @module */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { SaxesParser } from 'saxes';
import { describe, expect, test } from 'vitest';
import { sheets } from '../../../src/inspector/data/sheets.ts';
import { FONT_SIZE } from '../../../src/inspector/page/diagram/overview/graph.js';
import { root } from './pages.ts';

/** The attributes of each element, the root first. It throws on what is not well-formed. */
function elementsOf(file: string): readonly Record<string, string>[] {
  const elements: Record<string, string>[] = [];
  const parser = new SaxesParser();
  parser.on('opentag', ({ attributes }) => void elements.push(attributes));
  parser.write(readFileSync(join(root, 'docs/pictures/machines', file), 'utf8')).close();
  return elements;
}

describe.each([...sheets.values()])('docs: the overview of $name', ({ name, states }) => {
  test.each([
    ['', 640],
    ['-narrow', 358],
  ])('in NAME%s.svg has each state and arrow, and text of 11 px in %i px', (suffix, room) => {
    const [svg, ...parts] = elementsOf(`${name}${suffix}.svg`);
    expect(parts.flatMap((part) => part['data-state'] ?? []).sort()).toEqual(states.map(({ path }) => path).sort());
    expect(svg?.['data-omitted']).toBe('0');
    expect((FONT_SIZE * room) / Number(svg?.['width'])).toBeGreaterThanOrEqual(11);
  });
});
