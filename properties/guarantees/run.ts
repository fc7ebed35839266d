/** `npm run guarantees`: the two properties of ../guarantees.property.ts. @module */
import { randomInt } from 'node:crypto';
import { readCommandLine, refuse } from '../support/command-line.ts';
import { pathFault } from './path.ts';
import { DEFAULT_HISTORIES, runGuarantees } from './vitest.ts';
import { requireSupportedMachines } from '../support/supported.ts';

const { values } = readCommandLine({
  name: 'guarantees',
  about: 'Checks the two guarantees over random interleavings, on two real servers.',
  options: {
    openfire: { type: 'boolean', about: 'ties routes to presence, as Openfire did, so that both fail' },
    seed: { type: 'integer', min: 0, about: 'repeats a run; one is drawn and printed unless it is given' },
    path: { type: 'string', about: 'plays only the shrunk history of a failure; needs its --seed' },
    runs: { type: 'integer', min: 1, default: DEFAULT_HISTORIES, about: 'how many histories for each' },
  },
});
requireSupportedMachines();

const { seed = randomInt(2 ** 31), runs, openfire, path } = values;
const fault = pathFault(path, values.seed);
if (fault !== undefined) refuse(`--${fault}.`);
if (openfire && path === undefined) {
  process.env['WAYSTATE_OPENFIRE'] = '1';
  const { tellArticle } = await import('./article.ts');
  for await (const story of tellArticle()) console.log(story);
  console.log('Now fast-check looks for such cases by itself.');
}
const extent = path === undefined ? `${runs} histories` : 'the history at that path';
console.log(`seed ${seed}, ${extent} for each property; a dot is one history`);
process.exitCode = runGuarantees(seed, runs, openfire, true, path).isHolding ? 0 : 1;
