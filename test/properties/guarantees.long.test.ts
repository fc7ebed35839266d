/** The two properties refute the two behaviours of Openfire, and fast-check shrinks each to its plainest case.
 *  @module */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { GUARANTEE_HISTORIES, runGuarantees } from '../../properties/guarantees/vitest.ts';
import { decodeTrace } from '../../src/core/traces/trace.ts';

test('a route that lasts only as long as presence loses a message, and the goodbye of a remote room', () => {
  const { isHolding, output } = runGuarantees(1, GUARANTEE_HISTORIES, true);
  const stepsIn = (report: string) => [...report.matchAll(/(?<=(?:round \d+:|;) \S+\.test\/\w+ )\w+/g)].flat().sort();
  expect(isHolding).toBe(false);
  expect(output.split('Shrunk').slice(1).map(stepsIn)).toEqual([['message'], ['available', 'join']]);
  expect(output).toContain("has not been told of leaving: expected [ 'hall@rooms.mantua.test' ]");
  const files = [...output.matchAll(/see it: npm run waystate -- inspect (\S+)/g)].map(([, file = '']) => file);
  const traces = files.map((file) => decodeTrace(readFileSync(file, 'utf8')));
  expect(traces.map(({ steps }) => steps.find(({ broken }) => broken)?.label)).toEqual([
    expect.stringContaining('sends message'),
    expect.stringContaining('sends presence unavailable to juliet@verona.test/phone'),
  ]);
  const routes = traces.map(({ steps }) =>
    steps
      .flatMap(({ transitions }) => transitions)
      .filter(({ machine, of, from, to }) => machine === 'route' && of === 'juliet@verona.test/phone' && from !== to)
      .map(({ to }) => to),
  );
  expect(routes).toEqual([['closed'], ['closed', 'open', 'closed']]);
});
