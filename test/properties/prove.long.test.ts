/** The proofs by induction against every wrong server and every mutant that breaks one of these theorems within bounds,
 *  and against the states that the explorer reaches. `.ci/run` tries every fourth of both. @module */
import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import { Composed } from '../../properties/checker/composed.ts';
import { explore } from '../../properties/checker/explore.ts';
import { entryOf } from '../../properties/checker/machines/alone.ts';
import { quietScope } from '../../properties/checker/scope.ts';
import { composedCheck, composedScopes } from '../../properties/checker/scopes.ts';
import { negativeControls } from '../../properties/checker/variants.ts';
import type { MutantList } from '../../properties/mutants/list.ts';
import { mutantNamed, mutantNamesOf } from '../../properties/mutants/operators.ts';
import { textOf } from '../../properties/prove/formula.ts';
import type { Value } from '../../properties/prove/formula.ts';
import { impossible, prove } from '../../properties/prove/induction.ts';
import { remembering, startSolver } from '../../properties/prove/solver.ts';
import type { Solver } from '../../properties/prove/solver.ts';
import { provedTheorems } from '../../properties/prove/theorems.ts';
import type { ProvedTheorem } from '../../properties/prove/theorems.ts';
import { wrongServer } from '../../properties/prove/wrong.ts';
import { sampleOf } from '../effort.ts';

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
  test.each(sampleOf(controls))('$theorem.name of $name', async ({ name, theorem }) => {
    expect((await prove(ask, theorem, wrongServer(name))).failing).toBeDefined();
  });

  const { machines, statements } = JSON.parse(
    readFileSync(new URL('../../src/inspector/page/mutants.json', import.meta.url), 'utf8'),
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
      for (const { mutant, theorem } of sampleOf(mutants))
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
    for (const mutant of sampleOf(mutants))
      if ((await prove(ask, theorem, wrongServer(mutant))).failing === undefined) missed.push(mutant);
    expect(mutants.length).toBeGreaterThan(5);
    expect(missed).toEqual([]);
  }, 600_000);

  test('no mutant of the inbox that lets a message leave, or stay, against the bounded check', async () => {
    const theorem = theoremOf('T3.leaves') ?? expect.fail('no theorem');
    const isOfLeaving = (killer: unknown): boolean => statements[Number(killer)]?.[1].startsWith('T3 leaves') === true;
    const mutants = Object.entries(machines['inbox'] ?? {}).flatMap(([where, all]) =>
      all
        .filter(([operator, , , ...killers]) => !operator.startsWith('negate') && killers.some(isOfLeaving))
        .map(([operator]) => `inbox: ${where}: ${operator}`),
    );
    const missed: string[] = [];
    const names = mutantNamesOf(entryOf('inbox'));
    for (const mutant of sampleOf(mutants.filter((each) => names.includes(each))))
      if (await isMissed(theorem, mutant)) missed.push(mutant);
    expect(mutants.length).toBeGreaterThan(200);
    expect(missed).toEqual([]);
  }, 600_000);
});

describe('the proofs are about what happens', () => {
  test.each(provedTheorems)('$name: everything that they look at can happen', async (theorem) => {
    expect(await impossible(ask, theorem)).toEqual([]);
  });

  test('every state that the explorer reaches in the scopes of the tests has the invariants', async () => {
    const states = composedScopes
      .filter(({ run }) => run === 'test')
      .flatMap(({ scope }) => statesOf(new Composed(scope)));
    const distinct = [...new Map(states.map((state) => [JSON.stringify(state), state])).values()];
    expect(distinct.length).toBeGreaterThan(30);
    const invariant = `(and ${[
      ...new Set(
        provedTheorems
          .filter(({ isAboutMessage, isAboutVisit }) => !isAboutMessage && !isAboutVisit)
          .flatMap(({ invariants }) => invariants.map(({ formula }) => formula)),
      ),
    ].join(' ')})`;
    const names = new Set([
      ...(invariant.match(/[^\s()]+/g) ?? []),
      ...distinct.flatMap((state) => Object.values(state)),
    ]);
    const machines = ['stream', 'session', 'presence', 'route', 'visit'].map(
      (machine) =>
        `(declare-datatype ${machine}.states (${[...names]
          .filter((name) => name.startsWith(`${machine}.`) && !(name in (distinct[0] ?? {})))
          .map((name) => `(${name})`)
          .join(' ')}))`,
    );
    const claims = distinct.map(
      (state) =>
        `(let (${Object.entries(state)
          .map(([name, value]) => `(${name} ${value})`)
          .join(' ')}) ${invariant})`,
    );
    expect(await ask(`${machines.join('')}(assert (not (and ${claims.join('\n')})))`)).toBeUndefined();
  });
});

/** The states of all resources that the explorer reaches, once for each room, as the variables of the formulas. */
function statesOf(system: Composed): readonly Readonly<Record<string, string>>[] {
  explore(system);
  const { tables } = system.resources.generations;
  const valuesOf = (
    machine: string,
    { value, context }: { readonly value: unknown; readonly context: unknown },
  ): Record<string, string> => ({
    [machine]: `${machine}.${
      typeof value === 'string'
        ? value
        : Object.entries(value ?? {})
            .flat()
            .join('.')
    }`,
    ...Object.fromEntries(
      Object.entries(context ?? {}).map(([key, each]) => [
        `${machine}.${key}`,
        textOf(typeof each === 'object' ? each !== null : (each as Value)),
      ]),
    ),
  });
  return Array.from({ length: system.resources.size }, (_, number) => system.resources.state(number)).flatMap(
    ({ generation, believes }) => {
      const rooms = generation?.visit.map((visit) => tables.visit.state(visit)) ?? [];
      return generation === null
        ? []
        : rooms.map((visit, room) => ({
            ...valuesOf('stream', tables.stream.state(generation.stream)),
            ...valuesOf('session', tables.session.state(generation.session)),
            ...valuesOf('presence', tables.presence.state(generation.presence)),
            ...valuesOf('route', tables.route.state(generation.route)),
            ...valuesOf('visit', visit),
            routed: String(generation.isRouted),
            timer: String(generation.timer),
            others: String(rooms.filter((other, index) => index !== room && other.context.visits > 0).length),
            believes: String(believes[room]),
            // The explorer keeps these in the machines, or not at all.
            priority: textOf(tables.presence.state(generation.presence).context.priority),
            acknowledges: String(tables.session.state(generation.session).context.isAcknowledged),
            informed: 'true',
          }));
    },
  );
}
