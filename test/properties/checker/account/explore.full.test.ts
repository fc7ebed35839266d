/** The exploration of an account can fail, and resetting its clock loses nothing. Not here: the scopes themselves
 *  (`npm run check`), their renumbering (renumbering.long.test.ts). @module */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { stepAccount } from '../../../../machines/index.ts';
import { exactHost } from '../../../../properties/checker/account/check.ts';
import { goodbyeStatements } from '../../../../properties/checker/account/goodbyes.ts';
import type { AccountScope } from '../../../../properties/checker/account/scope.ts';
import { accountScopes } from '../../../../properties/checker/account/scopes.ts';
import { AccountSystem } from '../../../../properties/checker/account/system.ts';
import { explore, movesOf } from '../../../../properties/checker/explore.ts';
import type { Move } from '../../../../properties/checker/explore.ts';
import { accountFaults, articleBug } from '../../../../properties/mutants/code/account-faults.ts';
import { root } from '../../../../properties/mutants/code/fault.ts';
import { runWith } from '../../../../properties/mutants/code/run-with.ts';

const timeout = 300_000;

test("the command fails for the article's bug, and tells the story", { timeout }, () => {
  const traces = mkdtempSync(join(tmpdir(), 'waystate-account-'));
  onTestFinished(() => rmSync(traces, { recursive: true }));
  const command = [
    'properties/commands/explore.ts',
    '--only',
    'account',
    '--programme',
    articleBug.scope,
    '--traces',
    traces,
  ];
  const { status, stdout } = spawnSync(process.execPath, ['--import=./properties/mutants/code/hook.ts', ...command], {
    cwd: root,
    env: { ...process.env, WAYSTATE_CODE_FAULT: articleBug.name },
    encoding: 'utf8',
  });
  expect(status).toBe(1);
  expect(stdout).toMatch(
    /FAILED {2}T1\.a reach: [^]*Juliet logs in[^]* writes m2 [^]*✗ +The store is asked to save .* m2 in row 2\. But/,
  );
});

/** Some of the same faults, for the scopes without end. */
const endlessFaults = Object.entries({
  'account-drops-a-goodbye': 'one resource and a room',
  'account-waits-in-vain': 'one resource, two open messages',
  'account-reads-a-message-again': 'one resource and a busy store',
  'account-needs-presence': 'two resources, one open message',
  'account-keeps-nothing': 'two resources, one open message',
  'account-forgets-what-it-passed-over': 'two resources, one open message',
}).map(([name, scope]) => ({ ...accountFaults.find((fault) => fault.name === name)!, scope }));

test.each([...accountFaults, ...endlessFaults])('$name breaks $theorem in $scope', { timeout }, async (fault) => {
  // The command would load the whole server for each fault, and go on after the first counterexample.
  const script = `
    const [checker, scope, until] = process.argv.slice(1);
    const { accountChecks } = await import(checker + 'account/check.ts');
    const { explore } = await import(checker + 'explore.ts');
    const system = accountChecks.flatMap(({ scopes }) => scopes).find(({ name }) => name === scope).system();
    if (explore(system, { until }).broken.has(until)) {
      console.log('FAILED');
      process.exitCode = 1;
    }`;
  const checker = new URL('../../../../properties/checker/', import.meta.url).href;
  const args = ['--input-type=module', '--eval', script, checker, fault.scope, fault.theorem];
  expect(await runWith(fault, args, timeout)).toEqual({ result: 'found', line: 'FAILED' });
});

test('each statement refutes a fault', () => {
  expect(new Set(accountFaults.map(({ theorem }) => theorem))).toEqual(new Set(Object.keys(exactHost.statements)));
});

test('a step that does nothing breaks each statement, or leaves it without a witness', () => {
  const step: typeof stepAccount = (state) => ({ state, effects: [], ignored: false, isIdle: true });
  const systems = accountScopes.map((scope) => new AccountSystem(scope, exactHost, { step }));
  const broken = new Set(systems.flatMap((system) => [...explore(system).broken.keys()]));
  expect(broken).toEqual(
    new Set(['T1.e no wait for presence', 'T3 nothing lost', 'T3 a crash', ...Object.keys(goodbyeStatements)]),
  );
  expect(systems.flatMap(({ witnesses }) => [...witnesses.keys()]).filter((name) => !broken.has(name))).toEqual([]);
});

test('every history has the same moves and effects whether the counters are reset or not', { timeout }, () => {
  const scope: AccountScope = {
    name: 'pauses after failures',
    run: 'test',
    logins: [{ resource: 'phone', begins: ['enables acks'], does: ['is available'] }],
    messages: [{ type: 'chat' }, { type: 'chat' }],
    stored: 1,
    failures: 1,
    hasSlowSaves: true,
  };
  const reduced = new AccountSystem(scope, exactHost);
  const whole = new AccountSystem(scope, exactHost, { reduce: (world, account) => [world, account] });
  const told = (moves: readonly Move[]): string => moves.map(({ label, shown }) => `${label}: ${shown}`).join('\n');
  const pairs = new Map<string, readonly [Uint8Array, Uint8Array]>([['', [reduced.initial, whole.initial]]]);
  for (const [one, other] of pairs.values()) {
    const [moves, others] = [movesOf(reduced, one), movesOf(whole, other)];
    expect(told(moves)).toBe(told(others));
    for (const [index, { state }] of moves.entries()) {
      const pair = [state, (others[index] as Move).state] as const;
      pairs.set(pair.join(), pair);
    }
  }
  expect(pairs.size).toBeGreaterThan(explore(reduced).states);
});
