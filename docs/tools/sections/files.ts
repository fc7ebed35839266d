/** The files with the cited sections, as the inspector's page reads them. @module */
import { join } from 'node:path';
import type { SectionFile } from '../../../src/inspector/data/section.ts';
import { numbersCited } from './cited.ts';
import { designSections } from './design.ts';

/** Where the page has them. */
export const directory = join(import.meta.dirname, '..', '..', '..', 'src', 'inspector', 'page', 'sections');

/** The text of the file with this project's own decisions, as it ought to be. */
export const designFile = (): string => written(designSections(numbersCited().get('DESIGN') ?? []));

/** A line for each section, so that a difference shows which has changed. */
export function written({ sections, ...head }: SectionFile): string {
  const lines = Object.entries(sections).map(
    ([number, section]) => `${JSON.stringify(number)}: ${JSON.stringify(section)}`,
  );
  return `${JSON.stringify(head).slice(0, -1)}, "sections": {\n${lines.join(',\n')}\n}}\n`;
}
