/** The proofs by induction against the states that the explorer reaches. @module */
import { beforeAll, describe, expect, test } from 'vitest';
import { Composed } from '../../../properties/checker/composed.ts';
import { explore } from '../../../properties/checker/explore.ts';
import { composedScopes } from '../../../properties/checker/scopes.ts';
import { textOf } from '../../../properties/prove/formula.ts';
import type { Value } from '../../../properties/prove/formula.ts';
import { impossible } from '../../../properties/prove/induction.ts';
import { remembering, startSolver } from '../../../properties/prove/solver.ts';
import type { Solver } from '../../../properties/prove/solver.ts';
import { provedTheorems } from '../../../properties/prove/theorems.ts';

let ask: Solver;
beforeAll(async () => {
  ask = remembering(await startSolver());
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
          .filter(({ isAboutVisit }) => !isAboutVisit)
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
