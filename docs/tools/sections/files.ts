/** The files with the titles of the cited sections, as the inspector's page reads them. @module */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Section, SectionFile } from '../../../src/inspector/data/section.ts';
import { fileOf, type Place } from '../../../src/inspector/page/shared/citation.js';
import { numbersCited } from './cited.ts';
import { designSections } from './design.ts';

/** Where the page has them. */
export const directory = join(import.meta.dirname, '..', '..', '..', 'src', 'inspector', 'page', 'sections');

/** The text of the file with this project's own decisions, as it ought to be. */
export const designFile = (): string => `${JSON.stringify(designSections(numbersCited().get('DESIGN') ?? []))}\n`;

/** The entry of a section, or the title of a whole document; undefined if the files lack it. */
export function sectionAt({ document, number }: Place): Section | undefined {
  const path = join(directory, `${fileOf(document)}.json`);
  if (!existsSync(path)) return undefined;
  const { title, sections } = JSON.parse(readFileSync(path, 'utf8')) as SectionFile;
  return number === '' ? { title } : sections[number];
}
