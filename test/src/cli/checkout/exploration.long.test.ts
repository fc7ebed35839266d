/** Which checks a save starts, against those that the reports of mutants name as finders. Not here: the bar
 *  (test/src/inspector/browser/browser-checkout.full.test.ts). @module */
import { expect, test } from 'vitest';
import written from '../../../../docs/reference/reports/code-mutants.json' with { type: 'json' };
import generated from '../../../../docs/reference/reports/generated-mutants.json' with { type: 'json' };
import report from '../../../../docs/reference/reports/mutants.json' with { type: 'json' };
import { catalogue } from '../../../../machines/catalogue.ts';
import manifest from '../../../../package.json' with { type: 'json' };
import { accountChecks } from '../../../../properties/checker/account/check.ts';
import { omitted, withRuns } from '../../../../src/cli/checkout/check.ts';
import { scopesOf } from '../../../../src/cli/checkout/exploration.ts';
import list from '../../../../docs/reference/reports/mutant-list.json' with { type: 'json' };

const explored = [...scopesOf('machines'), ...scopesOf('systems')];

test('a save explores the account, and each check and scope that has found a wrong machine', () => {
  // The report may be older than the machines, and so name the checks of one that is gone.
  const gone = Object.keys(report.machines).filter((machine) => !catalogue.some(({ name }) => name === machine));
  const isCurrent = (name: string): boolean => !name.split(/[ ,]/).some((word) => gone.includes(word));
  const finders = [...Object.keys(report.theorems).filter(isCurrent), ...accountChecks.map(({ name }) => name)];
  expect(finders).toContain('delivery alone');
  expect(finders.filter((name) => !explored.some(({ check }) => check.name === name))).toEqual([]);
  const scopes = list.scopes.filter(isCurrent);
  expect(scopes.filter((name) => !explored.some(({ scope }) => scope.name === name))).toEqual([]);
});

test('the bar names the command of each other finder', () => {
  const finders = [written, generated].flatMap(({ found }) => Object.keys(found));
  expect(finders).not.toEqual([]);
  expect(Object.keys(omitted)).toEqual(expect.arrayContaining(finders));
  for (const command of Object.values(omitted))
    expect(manifest.scripts).toHaveProperty(command.replace('npm run ', ''));
});

test('the edited machine goes first, and otherwise the cheapest scope', () => {
  expect(scopesOf('machines', 'stream')[0]?.check.machines).toEqual(['stream']);
  const costs = scopesOf('systems').flatMap(({ scope }) => scope.pinned?.[1] ?? []);
  expect(costs).toEqual(costs.toSorted((a, b) => a - b));
});

test("the explorer's run refutes the theorem of which it breaks a part, and no other that is not proved", () => {
  const open = ['T1.a', 'T1', 'T2.a'].map((statement) => ({ statement, isHolding: false }));
  const verdicts = [{ statement: 'T1.a reach (account)', isHolding: false, trace: 'guarantee:explored' }];
  const proofs = withRuns({ verdicts: open }, { isRunning: false, scopes: 1, hints: [], verdicts });
  expect(proofs.verdicts.map(({ trace }) => trace)).toEqual(['guarantee:explored', undefined, undefined]);
});
