/** The two properties refute the two behaviours of Openfire, and fast-check shrinks each to its plainest case.
 *  @module */
import { expect, test } from 'vitest';
import { GUARANTEE_HISTORIES, runGuarantees } from '../../properties/guarantees/vitest.ts';

test('a route that lasts only as long as presence loses a message, and the goodbye of a remote room', () => {
  const { isHolding, output } = runGuarantees(1, GUARANTEE_HISTORIES, true);
  const stepsIn = (report: string) => [...report.matchAll(/(?<=(?:round \d+:|;) \S+\.test\/\w+ )\w+/g)].flat().sort();
  expect(isHolding).toBe(false);
  expect(output.split('Shrunk').slice(1).map(stepsIn)).toEqual([['message'], ['available', 'join', 'unavailable']]);
});
