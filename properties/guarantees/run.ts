/** `npm run guarantees`: the two properties of ../guarantees.property.ts. @module */
import { randomInt } from 'node:crypto';
import { readCommandLine, refuse } from '../support/command-line.ts';
import { pathFault, splitPath } from './path.ts';
import { DEFAULT_HISTORIES } from './spawn.ts';
import { requireSupportedMachines } from '../support/supported.ts';

const { values } = readCommandLine({
  name: 'guarantees',
  about: 'Checks the two guarantees over random interleavings, on two real servers.',
  options: {
    openfire: { type: 'boolean', about: 'ties routes to presence, as Openfire did, so that both fail' },
    seed: { type: 'integer', min: 0, about: 'repeats a run; one is drawn and printed unless it is given' },
    path: { type: 'string', about: 'plays only the shrunk history of a failure; needs its --seed' },
    runs: { type: 'integer', min: 1, default: DEFAULT_HISTORIES, about: 'how many histories for each' },
    details: { type: 'boolean', about: 'lists the cases that were judged, and those that were left out' },
  },
});
requireSupportedMachines();

const { seed = randomInt(2 ** 31), runs, openfire, path, details } = values;
const fault = pathFault(splitPath(path).path, values.seed);
if (fault !== undefined) refuse(`--${fault}.`);
process.env['WAYSTATE_OPENFIRE'] = openfire ? '1' : '';
if (openfire && path === undefined) {
  const { tellArticle } = await import('./article.ts');
  for await (const story of tellArticle()) console.log(story);
  console.log('Now fast-check looks for such cases by itself.');
}
const { checkBoth } = await import('./command.ts');
const command = `npm run guarantees --${openfire ? ' --openfire' : ''}`;
const write = (text: string): void => void process.stdout.write(text);
const { outcome, sentence } = await checkBoth({}, { command, seed, runs, path, details, write });
console.log(sentence.replace(/^./, (letter) => letter.toUpperCase()));
process.exitCode = outcome === 'holds' ? 0 : 1;
