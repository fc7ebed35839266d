/** Writes docs/reference/requirements.md and the inspector's requirements.json: every normative statement of
 *  docs/reference/requirements.json, and what becomes of it (requirements/trace.ts). @module */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Requirement } from '../../src/inspector/data/requirement.ts';
import { withoutRuleLabels } from '../../src/machine-formats/citations.ts';
import { requirementsPage } from './requirements/page.ts';
import { readClaims, traceOf, type Statement } from './requirements/trace.ts';

const file = join(import.meta.dirname, '..', 'reference', 'requirements.json');

const lines = (rows: readonly unknown[]): string => `[\n${rows.map((row) => JSON.stringify(row)).join(',\n')}\n]\n`;

export const readStatements = (): readonly Statement[] => JSON.parse(readFileSync(file, 'utf8')) as readonly Statement[];

/** The statements, and what becomes of each. */
export const requirements = (): readonly Requirement[] => traceOf(readStatements(), readClaims());

/** The files that follow from the statements and the claims, by their paths. */
export function pages(all: readonly Requirement[]): ReadonlyMap<string, string> {
  const data = withoutRuleLabels(lines(all));
  return new Map([
    [join(import.meta.dirname, '..', 'reference', 'requirements.md'), withoutRuleLabels(requirementsPage(all))],
    [join(import.meta.dirname, '..', '..', 'src', 'inspector', 'page', 'requirements.json'), data],
  ]);
}

if (process.argv[1] === import.meta.filename)
  for (const [path, text] of pages(requirements())) writeFileSync(path, text);
