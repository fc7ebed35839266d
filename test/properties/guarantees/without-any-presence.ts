/** Plays the histories of the first guarantee for users who send no presence but a join, not even an opt-out.
 *  reach.full.test.ts runs it under V8's coverage. @module */
import * as fc from 'fast-check';
import { historiesOf } from '../../../properties/guarantees/generator/deployed.ts';
import { possibleIn } from '../../../properties/guarantees/generator/possible.ts';
import { comeBack, play } from '../../../properties/guarantees/play.ts';
import { DEFAULT_HISTORIES } from '../../../properties/guarantees/spawn.ts';
import { PRESENCE_STEPS } from '../../../properties/guarantees/without-presence.ts';
import { draw } from '../../../properties/support/fast-check.ts';

const cases = fc.tuple(historiesOf('messages'), fc.scheduler());
for (const [history, scheduler] of draw(cases, { seed: 1, numRuns: DEFAULT_HISTORIES, unbiased: true })) {
  const rounds = history.rounds.map((steps) => steps.filter(({ does }) => !PRESENCE_STEPS.includes(does)));
  await play(possibleIn({ ...history, rounds }), { scheduler, lastStep: comeBack, atRest: () => {} });
}
