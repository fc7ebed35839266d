/** `npm run guarantees`: the two properties of ../guarantees.property.ts. @module */
import { randomInt } from 'node:crypto';
import { readCommandLine } from '../support/command-line.ts';
import { GUARANTEE_HISTORIES, runGuarantees } from './vitest.ts';
import { requireSupportedMachines } from '../support/supported.ts';

const { values } = readCommandLine({
  name: 'guarantees',
  about: 'Checks the two guarantees over random interleavings, on two real servers.',
  options: {
    openfire: { type: 'boolean', about: 'ties routes to presence, as Openfire did, so that both fail' },
    seed: { type: 'integer', min: 0, about: 'repeats a run; one is drawn and printed unless it is given' },
    runs: { type: 'integer', min: 1, default: GUARANTEE_HISTORIES, about: 'how many histories for each' },
  },
});
requireSupportedMachines();

const { seed = randomInt(2 ** 31), runs, openfire } = values;
if (openfire) {
  process.env['WAYSTATE_OPENFIRE'] = '1';
  const { tellArticle } = await import('./article.ts');
  for await (const story of tellArticle()) console.log(story);
  console.log('Now fast-check looks for such cases by itself.');
}
console.log(`seed ${seed}, ${runs} histories for each property; a dot is one history`);
process.exitCode = runGuarantees(seed, runs, openfire, true).isHolding ? 0 : 1;
