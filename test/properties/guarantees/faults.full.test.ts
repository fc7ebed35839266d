/** A default run of the two guarantees finds each fault that only some deployment shows. @module */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { guarantees } from '../../../properties/guarantees.property.ts';
import { deploymentFaults } from '../../../properties/mutants/code/deployment-faults.ts';
import { root } from '../../../properties/mutants/code/fault.ts';
import { runWith } from '../../../properties/mutants/code/run-with.ts';

/** The first three are also sought with further seeds. */
const cases = deploymentFaults.flatMap((fault, index) =>
  (index < 3 ? [1, 2, 3, 4, 5] : [1]).map((seed) => ({ name: fault.name, fault, seed })),
);

test.for(cases)('$name is found with seed $seed', { timeout: 600_000 }, async ({ fault, seed }) => {
  const command = [join(root, 'src/cli/main.ts'), 'guarantees', '--seed', `${seed}`];
  const { result, line } = await runWith(fault, command, 590_000);
  expect(result).toBe('found');
  if (fault.theorem === 'T1') expect(line).toContain(guarantees[0].statement);
});
