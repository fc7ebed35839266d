/** `npm run mutants -- --source`: looks for a change of a guard or an update that the export doesn't show, or that
 *  breaks a guarantee and is still proved. @module */
import { checks } from '../../checker/checks.ts';
import { remembering, startSolver } from '../../prove/solver.ts';
import { Trial } from '../run.ts';
import { mutatedMachines, sourceMutantsOf } from './generate.ts';
import { fateOf, fates, keepsGuarantees, unproved } from './judge.ts';
import type { Fate } from './judge.ts';

/** Prints what becomes of each mutant, and says whether there were some and none was missed.
 *  @param withServers whether the two guarantees judge too, beside the explorer */
export async function campaign(isAsked: (name: string) => boolean, withServers: boolean): Promise<boolean> {
  const ask = remembering(await startSolver());
  const failed = await unproved(ask);
  if (failed !== undefined) {
    console.error(`${failed} is not proved without a mutant, so no mutant can be judged. Run npm run prove.`);
    return false;
  }
  const trial = new Trial(checks, 'test', true);
  const met: Fate[] = [];
  for (const mutant of mutatedMachines.flatMap(sourceMutantsOf).filter(({ name }) => isAsked(name))) {
    const [fate, ...broken] = await fateOf(ask, mutant, trial, withServers ? keepsGuarantees : undefined);
    console.log(`${fate.padEnd(11)}${mutant.name}${broken.length > 0 ? `   (${broken.join(', ')})` : ''}`);
    met.push(fate);
  }
  console.log(`\nOf ${met.length} mutants:`);
  for (const [fate, words] of Object.entries(fates))
    console.log(`${String(met.filter((each) => each === fate).length).padStart(6)} ${words}`);
  return met.length > 0 && !met.includes('MISSED') && !met.includes('UNEXPORTED');
}
