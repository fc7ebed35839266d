/** The proofs by induction fail for every wrong server and every mutant that breaks a theorem within bounds. @module */
import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import { Composed } from '../../../properties/checker/composed.ts';
import { explore } from '../../../properties/checker/explore.ts';
import { entryOf } from '../../../properties/checker/machines/alone.ts';
import { quietScope } from '../../../properties/checker/scope.ts';
import { composedCheck } from '../../../properties/checker/scopes.ts';
import { negativeControls } from '../../../properties/checker/variants.ts';
import type { MutantList } from '../../../properties/mutants/list.ts';
import { mutantNamed, mutantNamesOf } from '../../../properties/mutants/operators.ts';
import { prove } from '../../../properties/prove/induction.ts';
import { remembering, startSolver } from '../../../properties/prove/solver.ts';
import type { Solver } from '../../../properties/prove/solver.ts';
import { provedTheorems } from '../../../properties/prove/theorems.ts';
import type { ProvedTheorem } from '../../../properties/prove/theorems.ts';
import { wrongServer } from '../../../properties/prove/wrong.ts';

let ask: Solver;
beforeAll(async () => {
  ask = remembering(await startSolver());
});

/** The theorem that a statement of the explorer is a part of, such as T8 of `T8 eof`. */
const theoremOf = (statement: string): ProvedTheorem | undefined =>
  provedTheorems.find(({ name }) => statement.split(' ')[0] === name);

/** Whether a theorem is proved for a mutant, although the explorer refutes it. */
async function isMissed(theorem: ProvedTheorem, mutant: string): Promise<boolean> {
  const wrong = wrongServer(mutant);
  return (await prove(ask, theorem, wrong)).failing === undefined && wrong.runTo(theorem.name) !== undefined;
}

describe("what is wrong can't be proved", () => {
  const controls = negativeControls.flatMap(({ name, refutes }) => {
    const theorem = theoremOf(refutes);
    return theorem === undefined ? [] : [{ name, theorem }];
  });
  test.each(controls)('$theorem.name of $name', async ({ name, theorem }) => {
    expect((await prove(ask, theorem, wrongServer(name))).failing).toBeDefined();
  });

  const { machines, statements } = JSON.parse(
    readFileSync(new URL('../../../docs/reference/reports/mutant-list.json', import.meta.url), 'utf8'),
  ) as MutantList;
  /** The mutants of a machine that the composed system notices by one of the theorems. A negated guard has no
   *  expression, so no formula. */
  const mutantsOf = (machine: string): readonly { readonly mutant: string; readonly theorem: ProvedTheorem }[] =>
    Object.entries(machines[machine] ?? {}).flatMap(([where, all]) =>
      all.flatMap(([operator, , , ...killers]) => {
        const theorems = new Set(
          killers.flatMap((killer) => {
            const [check, statement = ''] = statements[Number(killer)] ?? [];
            return check === composedCheck.name ? (theoremOf(statement) ?? []) : [];
          }),
        );
        return operator.startsWith('negate')
          ? []
          : [...theorems].map((theorem) => ({ mutant: `${machine}: ${where}: ${operator}`, theorem }));
      }),
    );
  test.each(['stream', 'session', 'route'])(
    'no mutant of the %s that breaks a theorem within bounds',
    { timeout: 600_000 },
    async (machine) => {
      // The list may be older than the machine, so it only suggests which mutants to try.
      const names = mutantNamesOf(entryOf(machine));
      const mutants = mutantsOf(machine).filter(({ mutant }) => names.includes(mutant));
      const missed: string[] = [];
      for (const { mutant, theorem } of mutants)
        if (await isMissed(theorem, mutant)) missed.push(`${theorem.name} of ${mutant}`);
      expect(mutants.length).toBeGreaterThan(20);
      expect(missed).toEqual([]);
    },
  );

  // The list's scopes have no second session, so the mutants of the visit are found here.
  test('no mutant of the visit that leaves out or swaps something, and breaks T2.c within bounds', async () => {
    const theorem = theoremOf('T2.c') ?? expect.fail('no theorem');
    const entry = entryOf('visit');
    const scope = {
      ...quietScope,
      users: 1,
      rebinds: 1,
      budget: { ...quietScope.budget, available: 0, unavailable: 0 },
    };
    const mutants = mutantNamesOf(entry).filter((name) => {
      if (!/: (drop|remove|swap) /.test(name)) return false;
      const system = new Composed(scope, {}, { visit: mutantNamed(entry, name) });
      return explore(system, { until: 'T2.c' }).broken.has('T2.c');
    });
    const missed: string[] = [];
    for (const mutant of mutants)
      if ((await prove(ask, theorem, wrongServer(mutant))).failing === undefined) missed.push(mutant);
    expect(mutants.length).toBeGreaterThan(5);
    expect(missed).toEqual([]);
  }, 600_000);
});
