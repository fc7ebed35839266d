/** What users read cites standards, and never a label such as `DESIGN D2`, which only the sources use. @module */
import { mkdtempDisposableSync, readFileSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { articleTrace } from '../../../docs/tools/article.ts';
import { designFile } from '../../../docs/tools/sections/files.ts';
import { theoremsData } from '../../../docs/tools/theorems-data.ts';
import { detailsOf } from '../../../docs/tools/theorems/show.ts';
import { catalogue } from '../../../machines/catalogue.ts';
import { accountChecks } from '../../../properties/checker/account/check.ts';
import { reportOf } from '../../../properties/checker/report.ts';
import { theoremsOf, type Choices } from '../../../properties/conformance/server/profile.ts';
import { junitOf, textOf } from '../../../properties/conformance/verify/report.ts';
import { scenarioOf } from '../../../properties/conformance/verify/scenario.ts';
import { headerText, stepText } from '../../../src/cli/traces/trace-text.ts';
import type { SectionFile } from '../../../src/inspector/data/section.ts';
import { standardsIn, withStandards, withoutRuleLabels } from '../../../src/machine-formats/citations.ts';
import { formats } from '../../../src/machine-formats/formats.ts';

const reference = join(import.meta.dirname, '../../../docs/reference');
const label = /\b(?:DESIGN|THEOREMS|D\d{1,2})\b/;

const choices = {} as Choices;
const theorems = (['rfc6121', 'strict'] as const).flatMap((profile) =>
  theoremsOf(profile, choices, true, 'garden@rooms.localhost'),
);

const outputs: Readonly<Record<string, () => readonly string[] | Promise<readonly string[]>>> = {
  verify() {
    const judgements = theorems.map((theorem) => ({ theorem, seen: 1, finding: undefined }));
    const outcomes = { choices: undefined, played: 1, judgements };
    const scenarios = theorems.map((theorem) => scenarioOf(theorem, 'a fault', []) ?? '');
    return [textOf(outcomes, () => ''), junitOf(outcomes, 'localhost'), ...scenarios];
  },
  async replay() {
    const { header, steps } = await articleTrace();
    return [
      ...theorems.map((theorem) => headerText({ ...header, theorem }, steps.length)),
      ...steps.map((step) => stepText(step, { colours: false })),
    ];
  },
  'a failure of check or explore'() {
    using traces = mkdtempDisposableSync(join(tmpdir(), 'waystate-labels-'));
    const reports = accountChecks.flatMap((check) =>
      Object.keys(check.statements).map((broken) => reportOf(check, check.scopes[0]!.name, [broken, []], traces.path)),
    );
    return [...reports, ...readdirSync(traces.path).map((name) => readFileSync(join(traces.path, name), 'utf8'))];
  },
  export: () =>
    catalogue.flatMap((entry) => [formats.scxml, formats.mermaid, formats.dot].map(({ write }) => write(entry))),
  'report --show': () => [detailsOf(theoremsData())],
  "the inspector's statements and rules": () => [
    ...theoremsData().groups.flatMap((group) => group.theorems.map(({ statement }) => statement)),
    JSON.stringify(Object.values((JSON.parse(designFile()) as SectionFile).sections)),
  ],
  'the help and the generated pages': () =>
    [
      ...['cli.md', 'servers.md', 'theorems.md'],
      ...readdirSync(join(reference, 'machines')).map((name) => join('machines', name)),
    ].map((name) => readFileSync(join(reference, name), 'utf8')),
};

test.each(Object.entries(outputs))('no label of a design rule is in the output of %s', async (_name, output) => {
  const lines = (await output()).flatMap((text) => text.split('\n'));
  expect(lines).not.toEqual([]);
  expect(lines.filter((line) => label.test(line))).toEqual([]);
});

test('the standards beside a label stay, and so do other parentheses', () => {
  expect(standardsIn(['THEOREMS T3', 'RFC 6120 §4.4, §10.1, DESIGN D1, D5'])).toBe('RFC 6120 §4.4, §10.1');
  expect(withStandards('One fate', ['DESIGN D7'])).toBe('One fate');
  expect(withoutRuleLabels('A (b) c (DESIGN D1, D5). D (XEP-0198 §5, DESIGN D6).')).toBe('A (b) c. D (XEP-0198 §5).');
});
