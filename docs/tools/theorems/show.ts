/** What `npm run report -- --show` prints. Not here: the facts (details.ts, refuted.ts). @module */
import type { TheoremsSheet } from '../../../src/inspector/data/theorems.ts';
import { checkSections, isAbout } from './details.ts';
import type { Entry, Section } from './details.ts';
import { wrap } from './page.ts';
import { refutedSections } from './refuted.ts';

const sectionsOf = (sheet: TheoremsSheet): readonly Section[] => [
  {
    name: 'theorems',
    about: 'All assume A1 to A6 of docs/explanation/design.md.',
    entries: sheet.numbered.map(({ number, statement, proved, bounds, assumes }) => ({
      name: number,
      text: statement,
      numbers: [number],
      facts: { proved, 'checked up to': bounds, assumes },
    })),
  },
  ...checkSections(sheet),
  ...refutedSections(sheet),
  {
    name: 'reports',
    about: 'The files of docs/reference/reports.',
    entries: sheet.reports.map(({ name, result, command, release }) => ({
      name: `${name}.json`,
      text: result,
      facts: { command, 'measured at': release },
    })),
  },
];

const linesOf = ({ name, text, facts = {} }: Entry): readonly string[] => [
  `  ${name}`,
  ...(text === '' ? [] : [wrap(text, '      ')]),
  ...Object.entries(facts).flatMap(([label, fact]) => (fact ? wrap(`${label}: ${fact}`, '      ', '        ') : [])),
];

function textOf({ name, about, reports = [], entries, shared = {} }: Section, sheet: TheoremsSheet): string {
  const used = sheet.reports.filter((report) => reports.includes(report.name));
  return [
    `== ${name} ==`,
    wrap(about),
    ...used.map((each) => `The figures from ${each.name}.json were measured at ${each.release}.`),
    '',
    ...(entries.length === 0 ? ['  none'] : entries.flatMap(linesOf)),
    ...Object.entries(shared).flatMap(([heading, all]) =>
      all.length === 0 ? [] : ['', heading, ...all.flatMap(linesOf)],
    ),
  ].join('\n');
}

/** The details of a topic as text, which is empty if there is no such topic.
 *  @param topic a theorem such as T2 or T2.a, or the name of a section or a statement; all of them unless given */
export function detailsOf(sheet: TheoremsSheet, topic?: string): string {
  const chosen = sectionsOf(sheet).flatMap((section) => {
    if (topic === undefined || section.name === topic) return section;
    const entries = section.entries.filter(
      (entry) => isAbout(entry, topic) || [entry.name, entry.name.replace(/^T\S+ /, '')].includes(topic),
    );
    return entries.length === 0 ? [] : { ...section, entries };
  });
  return chosen.map((section) => textOf(section, sheet)).join('\n\n');
}
