/** `checkServer` passes a right host of `stepAccount`, and refutes each wrong one. @module */
import { expect, test } from 'vitest';
import { checkServer } from '../../../../properties/index.ts';
import { runs } from '../../../support/effort.ts';
import { AccountHost, mistakes } from './account-host.ts';
import type { Mistake } from './account-host.ts';
import { fullCore } from './full-core.ts';

/** Without random histories, a verdict doesn't depend on the seed. */
const fixed = (part: string) => ({ runs: 0, seed: 1, only: [part] });

test.each(Object.keys(mistakes))('%s: the right host passes', async (part) => {
  const { text } = await checkServer(() => new AccountHost(), { ...fixed(part), runs: runs(100) });
  expect(text).toMatch(/^holds /);
});

const cases = Object.entries(mistakes).flatMap(([part, all]) => all.map((mistake) => [part, mistake] as const));

test.each(cases)('%s: refuted if %s', async (part, mistake) => {
  const { failures } = await checkServer(() => new AccountHost(mistake), fixed(part));
  expect(failures).not.toEqual([]);
  for (const { failure } of failures) expect(failure?.fault).toMatch(/message \d|has missed|later|twice/);
});

test('a store that is too small for the burst may return what it has no space for', async () => {
  const { text } = await checkServer(() => fullCore({ config: { offlineLimit: 100 } }), fixed('stored messages'));
  expect(text).toMatch(/^holds /);
});

test.each<[Mistake | undefined, RegExp]>([
  [undefined, /^holds /],
  ['the store is only in memory', /^FAILS [^]*the server crashes and starts again/],
])('restarts are checked without stream management too; mistake: %s', async (mistake, verdict) => {
  const host = () => Object.assign(new AccountHost(mistake), { offers: {} });
  expect((await checkServer(host, fixed('restarts'))).text).toMatch(verdict);
});

test('restarts fail on a server that does nothing, and are unchecked for an adapter that has none', async () => {
  const idle = { connect: () => ({ send() {}, cut() {} }), advance() {} };
  expect((await checkServer(() => ({ ...idle, restart() {} }), fixed('restarts'))).failures).toHaveLength(1);
  expect((await checkServer(() => idle, fixed('restarts'))).text).toContain('restarts: the adapter has no restart');
});
