/** The proofs and the explorer follow the text of a machine's file: its mutants, and edits that a user might make.
 *  `npm run mutants -- --source` tries every mutant in all small scopes. @module */
import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import { entryOf } from '../../../properties/checker/machines/alone.ts';
import { aloneChecks } from '../../../properties/checker/machines/checks.ts';
import { Trial } from '../../../properties/mutants/run.ts';
import { fileOf, mutatedMachines, sourceMutantsOf } from '../../../properties/mutants/source/generate.ts';
import { closestTo, exportOf, fateOf, load, unproved } from '../../../properties/mutants/source/judge.ts';
import { prove } from '../../../properties/prove/induction.ts';
import { remembering, startSolver } from '../../../properties/prove/solver.ts';
import type { Solver } from '../../../properties/prove/solver.ts';
import { provedTheorems } from '../../../properties/prove/theorems.ts';
import { tableOf } from '../../../src/machine-formats/table.ts';
import { isWhole } from '../../support/effort.ts';

let ask: Solver;
beforeAll(async () => {
  ask = remembering(await startSolver());
});

/** A machine with pieces of its file replaced. */
function edited(machine: string, ...edits: readonly (readonly [string, string])[]) {
  const source = edits.reduce(
    (text, [old, by]) => {
      expect(text).toContain(old);
      return text.replace(old, by);
    },
    readFileSync(fileOf(machine), 'utf8'),
  );
  return load({ machine, source });
}

async function failingOf(name: string, ...edit: Parameters<typeof edited>) {
  const theorem = provedTheorems.find((each) => each.name === name) ?? expect.fail(`no ${name}`);
  return (await prove(ask, theorem, { substitutes: { [edit[0]]: (await edited(...edit)).step } })).failing;
}

describe.each(mutatedMachines)('the mutants of %s.ts', (machine) => {
  const mutants = sourceMutantsOf(machine);
  const entry = entryOf(machine);

  // The route's proof takes long; `npm run prove` has it.
  test('without a change, the file has the export of the machine, and is proved', async () => {
    expect(exportOf({ machine, source: readFileSync(fileOf(machine), 'utf8') })).toEqual(tableOf(entry));
    if (machine !== 'route') expect(await unproved(ask, closestTo(machine), await edited(machine))).toBeUndefined();
  });

  test('each changes the export, and each guard and update is changed by one', () => {
    const { guards, updates } = tableOf(entry);
    const right = Object.entries({ ...guards, ...updates });
    const changed = new Set<string>();
    for (const mutant of mutants) {
      const table = exportOf(mutant);
      const wrong = { ...table.guards, ...table.updates };
      const different = right.filter(([name, each]) => JSON.stringify(each) !== JSON.stringify(wrong[name]));
      expect(different, mutant.name).not.toEqual([]);
      for (const [name] of different) changed.add(name);
    }
    expect(changed).toEqual(new Set(right.map(([name]) => name)));
  });

  test('none that breaks a guarantee when the machine is explored alone is proved', async () => {
    const trial = new Trial(aloneChecks, 'test', true);
    const fates = new Map<string, string>();
    for (const mutant of mutants.filter((_, index) => isWhole || index % 28 === 1))
      fates.set(mutant.name, (await fateOf(ask, mutant, trial))[0]);
    expect([...fates].filter(([, fate]) => fate === 'MISSED')).toEqual([]);
    expect([...fates.values()]).toContain('refuted');
  }, 900_000);
});

const guards = '  guards: {\n';
const withGuard = (guard: string) => [guards, `${guards}${guard},\n`] as const;
const before = (text: string, more: string) => [text, `${more}, ${text}`] as const;
const inOpen = (more: string) => ['    open: {\n', `    open: { ${more},\n`] as const;

describe('a failed proof names the transition', () => {
  const closing = "{ target: 'closed', guard: 'isOwed', actions: 'closeRoute' }";
  test.each([
    ['a new event', before("'session.detached': {", `'route.kicked': ${closing}`), /^route: open on route\.kicked/],
    ['always', inOpen(`always: ${closing}`), /^route: .*\[isOwed.*\] → closed$/],
  ])('of %s that closes an open route', async (_, edit, transition) => {
    expect((await failingOf('T2.a', 'route', edit))?.transitions).toContainEqual(expect.stringMatching(transition));
  });

  test.each([
    'event.isOdd === true',
    'event.isOdd',
    'event.isOdd === false',
    '(event.age ?? 0) > 70',
    "event.show === 'xa'",
  ])('of a guard that opts out on a field without an example: %s', async (condition) => {
    const guard = withGuard(`isOdd: ({ event }) => event.type === 'presence.available' && ${condition}`);
    const branch = before("{ target: 'availableNegative'", "{ target: 'availableNegative', guard: 'isOdd' }");
    const failing = await failingOf('T1.a', 'presence', guard, branch);
    expect(failing?.transitions).toContain('presence: connected on presence.available [isOdd] → availableNegative');
  });

  test('of a guard on a new field of an event of the session', async () => {
    const guard = withGuard('isBrief: ({ event }) => (event.max ?? 600) < 5');
    const edit = ["'acks.enabled': {", "'acks.enabled': { target: 'ended', guard: 'isBrief',"] as const;
    const failing = await failingOf('T1.d', 'session', guard, edit);
    expect(failing?.transitions).toContain('session: connected on acks.enabled [isBrief] → ended');
  });

  test.each([
    ['inDoubt', "on: { ...answered, 'room.entered': crossing }", "on: { 'room.entered': crossing }"],
    ['spokenFor', ", 'room.entered': { guard: 'isUntold', meta: speaking }", ''],
    ['unrequested', "'route.closed': { target: 'none', meta: speaking, actions: 'speakForRoom' },", ''],
  ])('of a fault in the state %s of a visit', async (state, old, by) => {
    expect((await failingOf('T2.c', 'visit', [old, by]))?.transitions?.[0]).toContain(`visit: outside.${state} on`);
  });
});

test.each([
  ['route', 'context.owed > 0', 'context.debt > 0', /machines\/route\.ts.*isOwed.*context\.debt.*first value/],
  ['route', 'context.owed + 1', 'context.owed + 0.5', /machines\/route\.ts:\d+: `0.5`.*whole numbers/],
  ['visit', "'check.due': ping", "'check.late': ping", /check\.late of the visit needs a rule/],
])('what the proofs have no formula for is refused: %s, %s as %s', async (machine, old, by, message) => {
  await expect(failingOf(machine === 'visit' ? 'T2.owed' : 'T2.a', machine, [old, by])).rejects.toThrow(message);
});
