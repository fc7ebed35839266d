/** The proofs by induction fail for wrong servers, and the formulas say what the machines do. Not here: the proofs for
 *  the real machines (`npm run check`), all wrong servers and mutants
 *  (reached.long.test.ts). @module */
import * as fc from 'fast-check';
import { beforeAll, describe, expect, test } from 'vitest';
import { catalogue } from '../../../machines/catalogue.ts';
import { whetherToBare } from '../../../machines/whether.ts';
import { which } from '../../../machines/which.ts';
import { Choices } from '../../../properties/prove/choices.ts';
import { holdsForLists, someChosen, someEligible } from '../../../properties/prove/deliveries.ts';
import { failingTrace } from '../../../properties/prove/failing-trace.ts';
import { FormulaTable } from '../../../properties/prove/formula-table.ts';
import { textOf } from '../../../properties/prove/formula.ts';
import type { Value } from '../../../properties/prove/formula.ts';
import { prove } from '../../../properties/prove/induction.ts';
import { startSolver } from '../../../properties/prove/solver.ts';
import type { Solver } from '../../../properties/prove/solver.ts';
import { readable } from '../../../properties/prove/terms.ts';
import { provedTheorems } from '../../../properties/prove/theorems.ts';
import type { ProvedTheorem } from '../../../properties/prove/theorems.ts';
import { wrongServer } from '../../../properties/prove/wrong.ts';
import { draw } from '../../../properties/support/fast-check.ts';
import { decodeTrace, encodeTrace } from '../../../src/core/traces/trace.ts';

let ask: Solver;
beforeAll(async () => {
  ask = await startSolver();
});

const theoremNamed = (name: string): ProvedTheorem =>
  provedTheorems.find((each) => each.name === name) ?? expect.fail(`no ${name}`);

/** Both broadcast unavailable presence, so the wire of Openfire's bug closes the route on either. */
const withdrawing = expect.stringMatching(/sends (unavailable presence|a request to be invisible)$/) as string;

describe('a proof that fails', () => {
  test.each([
    {
      name: 'openfire-4.6.0-route-removed-on-unavailable',
      theorem: 'T2.a',
      label: withdrawing,
    },
    { name: 'stored-although-connected', theorem: 'T1.a', label: undefined },
    { name: 'drain-ends-at-first-goodbye', theorem: 'T2.c', label: 'the room says goodbye' },
    {
      name: 'session: connected on stream.lost #2: drop closeRoute',
      theorem: 'T8',
      label: expect.any(String) as string,
    },
  ])("$theorem can't be proved for $name, and a run from the start breaks it", async ({ name, theorem, label }) => {
    const wrong = wrongServer(name);
    const { failing } = await prove(ask, theoremNamed(theorem), wrong);
    expect(failing?.label).toEqual(label);
    expect(wrong.runTo(theorem)?.steps.at(-1)?.broken).toContain(theorem);
  });

  test('the step at which a proof fails is a trace: a state that the invariant allows, and what it comes to', async () => {
    const theorem = theoremNamed('T2.a');
    const { failing } = await prove(ask, theorem, wrongServer('openfire-4.6.0-route-removed-on-unavailable'));
    const { header, steps } = decodeTrace(encodeTrace(failingTrace(theorem, failing ?? expect.fail('it is proved'))));
    expect(header).toMatchObject({ kind: 'watched', title: expect.stringContaining('T2.a') });
    // No run need reach that state, so the step refutes nothing.
    expect([header.theorem, steps.flatMap(({ broken = [] }) => broken)]).toEqual([undefined, []]);
    expect(steps[0]?.begun).toContainEqual({ machine: 'route', of: 'juliet@localhost/phone', state: 'open' });
    expect(steps[1]).toMatchObject({
      label: withdrawing,
      transitions: expect.arrayContaining([expect.objectContaining({ machine: 'route', from: 'open', to: 'closed' })]),
    });
  });

  test('without the solver, the command says how to install it', async () => {
    const missing = Object.assign(new Error('no package'), { code: 'ERR_MODULE_NOT_FOUND' });
    await expect(startSolver(() => Promise.reject(missing))).rejects.toMatchObject({
      name: 'NoSolverError',
      message: expect.stringContaining('Run npm ci') as string,
    });
  });
});

describe('the formulas say what the machines do', () => {
  const machines = catalogue.filter(({ name }) =>
    ['stream', 'session', 'presence', 'directed-presence', 'visit', 'route'].includes(name),
  );

  /** Any context of a machine: small numbers, and whether an object is there. */
  const contextOf = (context: object): fc.Arbitrary<Record<string, unknown>> =>
    fc.record(
      Object.fromEntries(
        Object.entries(context).map(([key, value]) => [
          key,
          typeof value === 'number'
            ? fc.integer({ min: -1, max: 7 })
            : typeof value === 'boolean'
              ? fc.boolean()
              : fc.constantFrom(null, { condition: 'conflict' }),
        ]),
      ),
    );
  const valueOf = (value: unknown): Value => (typeof value === 'object' && value !== null ? true : (value as Value));

  test.each(machines)('$name: each step from any state and context, as the machine takes it', async (entry) => {
    const { step, alphabet } = entry;
    const choices = new Choices();
    const table = new FormulaTable<never>(entry, choices);
    const states = table.stateNames;
    const claims = alphabet.flatMap((event) => {
      const ways = [
        ...choices.everyWay(() => {
          table.forget(1);
          const { next, effects } = table.step(table.any(), event as never);
          return { next: table.read(next), effects: (effects as readonly { type: string }[]).map(({ type }) => type) };
        }),
      ];
      const cases = fc.record({
        state: fc.constantFrom(...states),
        context: contextOf(step.initial.context as object),
      });
      return draw(cases, { numRuns: 12, seed: 6121 }).map(({ state, context }) => {
        const value = state
          .split('.')
          .reduceRight<unknown>((inner, name) => (inner === undefined ? name : { [name]: inner }), undefined);
        const after = step(step.machine.resolveState({ value, context } as never) as never, event as never);
        const values = (of: { readonly value: unknown; readonly context: unknown }): [string, string][] => [
          [entry.name, `${entry.name}.${JSON.stringify(of.value).replaceAll(/[{}"]/g, '').replaceAll(':', '.')}`],
          ...Object.entries(of.context as object).map(([key, each]): [string, string] => [
            `${entry.name}.${key}`,
            textOf(valueOf(each)),
          ]),
        ];
        const orders = (after.effects as readonly { type: string }[]).map(({ type }) => type).join();
        const agreed = ways.map(({ conditions, result }) => {
          const same = values(after.state).map(([name, expected]) => `(= ${result.next[name]} ${expected})`);
          return {
            when: `(and true ${conditions.join(' ')})`,
            then: result.effects.join() === orders ? `(and true ${same.join(' ')})` : 'false',
          };
        });
        return (
          `(let (${values({ value, context })
            .map(([name, each]) => `(${name} ${each})`)
            .join(' ')}) `
          + `(and (or ${agreed.map(({ when }) => when).join(' ')}) `
          + `${agreed.map(({ when, then }) => `(=> ${when} ${then})`).join(' ')}))`
        );
      });
    });
    const declarations =
      `(declare-datatype ${entry.name}.states ` + `(${states.map((state) => `(${entry.name}.${state})`).join(' ')}))`;
    expect(await ask(`${declarations}(assert (not (and ${claims.join('\n')})))`)).toBeUndefined();
  });

  test('a formula is shown as people write it', () => {
    expect(readable('(=> (or (= route route.open) (= route route.detached)) (and routed (not timer)))')).toBe(
      'route ∈ {open, detached} → (routed ∧ ¬timer)',
    );
  });
});

describe('the delivery decision, for lists of any length (DESIGN D2)', () => {
  test.each([someEligible, someChosen])('$words', async (lemma) => {
    expect(await holdsForLists(ask, lemma)).toBe(true);
  });

  test('a lemma that is wrong for some list is not proved', async () => {
    expect(await holdsForLists(ask, { ...someEligible, invariant: '(< eligible 9)' })).toBe(false);
  });

  const route = fc.record({
    isDraining: fc.boolean(),
    hasOptedOut: fc.boolean(),
    isAvailable: fc.boolean(),
    priority: fc.integer({ min: 0, max: 2 }),
    isDetached: fc.boolean(),
  });
  test('whether.ts takes exactly the routes that the lemma counts, and which.ts chooses some of them', async () => {
    await fc.assert(
      fc.property(fc.constantFrom('chat', 'normal', 'headline'), fc.array(route, { maxLength: 12 }), (type, routes) => {
        const expected = routes.filter(({ isDraining, hasOptedOut }) => !isDraining && !hasOptedOut);
        const reach = whetherToBare(type, routes);
        expect(reach.reach === 'eligible' ? reach.routes : []).toEqual(expected);
        if (reach.reach !== 'eligible') return;
        const chosen = which(type, reach.routes);
        expect(chosen.length).toBeGreaterThan(0);
        expect(chosen.every((each) => expected.includes(each))).toBe(true);
      }),
      { seed: 6121, numRuns: 500 },
    );
  });
});
