/** The values of a failed proof are tried as a run. Not here: the command's words (faults.full.test.ts). @module */
import { readFileSync } from 'node:fs';
import { beforeAll, expect, test } from 'vitest';
import { fileOf } from '../../../properties/mutants/source/generate.ts';
import { load } from '../../../properties/mutants/source/judge.ts';
import { evaluate } from '../../../properties/prove/evaluate.ts';
import { prove } from '../../../properties/prove/induction.ts';
import { startSolver } from '../../../properties/prove/solver.ts';
import type { Solver } from '../../../properties/prove/solver.ts';
import { provedTheorems } from '../../../properties/prove/theorems.ts';
import type { ProvedTheorem } from '../../../properties/prove/theorems.ts';
import { trialTrace } from '../../../properties/prove/trial-trace.ts';

let ask: Solver;
beforeAll(async () => {
  ask = await startSolver();
});

const theoremOf = (name: string): ProvedTheorem => provedTheorems.find((each) => each.name === name)!;

/** @returns the labels of the run, or undefined without one */
async function runOf(theorem: ProvedTheorem, machine = 'route', ...edit: [string, string] | []) {
  const source = readFileSync(fileOf(machine), 'utf8').replace(edit[0] ?? '', edit[1] ?? '');
  const proof = await prove(ask, theorem, { substitutes: { [machine]: (await load({ machine, source })).step } });
  expect(proof.failing).toBeDefined();
  const trial = proof.tryValues?.();
  return trial && trialTrace(theorem, trial).steps.map(({ label }) => label);
}

test('one presence with the priority of the solver refutes a guard that opts out', async () => {
  const run = await runOf(theoremOf('T1.a'), 'presence', '?? 0) < 0,', '?? 0) < 0 || event.priority === 77,');
  expect(run).toEqual(['Juliet logs in', 'Juliet sends available presence with priority 77']);
});

test('a run goes on behind the broken invariant, until the theorem is broken', async () => {
  const run = await runOf(theoremOf('T2.c'), 'route', 'context.owed + 1', 'Math.min(3, context.owed + 1)');
  expect(run?.slice(-4)).toEqual(['Juliet closes its stream', ...Array(3).fill('Another room says goodbye')]);
});

test.for(provedTheorems.filter(({ restsOn }) => !restsOn))(
  'with an invariant that a run breaks, $name is not proved, and no run refutes it',
  async (theorem) => {
    const counter = theorem.isAboutVisit ? 'visits' : 'others';
    const invariants = [...theorem.invariants, { words: 'Nothing happens.', formula: `(= ${counter} 0)` }];
    expect(await runOf({ ...theorem, invariants })).toBeUndefined();
  },
);

test.for([
  '(- 3)',
  '(- 5 2 1)',
  '(ite (< (- 1) 0 2) (+ 1 2 3) 0)',
  '(ite (or (<= 1 1 0) (> 1 1) (not (>= 1 1))) 1 0)',
  '(ite (and (=> false false) (distinct true false) (= (= 1 2) false)) 1 0)',
])('%s has the value that the solver gives it', async (formula) => {
  const { x = '' } = (await ask(`(declare-const x Int)(assert (= x ${formula}))`)) ?? {};
  expect(evaluate(formula)).toBe(Number(x.replace(/[() ]/g, '')));
});
