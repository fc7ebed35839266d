/** The decisions of this project, from the page that has them; where one refers to a chapter of another page, the
 *  chapter's rules stand with it. @module */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Block, SectionFile } from '../../../src/inspector/data/section.ts';
import { ruleNames } from '../../../src/inspector/page/shared/names.js';

const folder = join(import.meta.dirname, '..', '..', 'explanation');
const read = (name: string): readonly string[] => readFileSync(join(folder, name), 'utf8').split('\n');

/** Reads the decisions that are cited.
 *  @param numbers such as `D5` */
export function designSections(numbers: Iterable<string>): SectionFile {
  const row = /^\| (D\d+) \| .*? \| (.*?) \| (.*?) \|$/;
  const decisions = read('design.md').map((line) => row.exec(line)).filter((match) => match !== null);
  const cited = new Set(numbers);
  const sections = decisions.flatMap(([, number = '', text = '', tests = '']) => {
    if (!cited.has(number)) return [];
    const blocks = [{ p: named(plain(text)) }, ...linked(text), { p: `Checked by ${plain(tests)}.` }];
    return [[number, { title: 'A decision of Waystate', text: blocks }] as const];
  });
  return { document: 'DESIGN', title: 'The decisions of Waystate', sections: Object.fromEntries(sections) };
}

/** The tables of the chapters that a text refers to. */
function linked(text: string): readonly Block[] {
  return [...text.matchAll(/\]\((\w+\.md)#([\w-]+)\)/g)].flatMap(([, name = '', anchor = '']) => {
    const lines = read(name);
    const from = lines.findIndex((line) => /^#+ /.test(line) && anchorOf(line) === anchor) + 1;
    const length = lines.slice(from).findIndex((line) => /^##? /.test(line));
    const rows = lines.slice(from, length < 0 ? undefined : from + length).filter((line) => line.startsWith('|') && !/^\|(-+\|)+$/.test(line));
    return rows.length === 0 ? [] : [{ table: rows.map((row) => row.split('|').slice(1, -1).map((cell) => plain(cell.trim()))) }];
  });
}

/** A rule that another one mentions is called by its name. */
const named = (text: string): string => text.replaceAll(/\bD\d+\b/g, (number) => `the rule “${ruleNames[number]}”`);

const anchorOf = (line: string): string => line.replace(/^#+ /, '').toLowerCase().replaceAll(/[^\w\s-]/g, '').replaceAll(' ', '-');
const plain = (text: string): string => text.replaceAll(/\[([^\]]*)\]\([^)]*\)/g, '$1').replaceAll(/[`*]/g, '');
