/** The three cases of the article (docs/explanation/the-bug.md), as histories of the two guarantees. @module */
import * as fc from 'fast-check';
import { delivery, farewell, first, guarantees, second } from '../guarantees.property.ts';
import { draw } from '../support/fast-check.ts';
import { tellHistory } from './check.ts';
import type { Step } from './history.ts';

const by = 'juliet@verona.test/phone';
const inRemoteRoom: Step[] = [
  { by, does: 'available', priority: 0 },
  { by, does: 'join', room: 'hall@rooms.mantua.test' },
];
const ofFirst = { name: guarantees[0].statement, property: first, obligations: delivery };
const ofSecond = { name: guarantees[1].statement, property: second, obligations: farewell };

const cases: readonly (readonly [title: string, judge: typeof ofFirst | typeof ofSecond, steps: Step[]])[] = [
  [
    'a message between two users who have sent no presence',
    ofFirst,
    [{ by, does: 'message', to: 'romeo@verona.test', type: 'chat', content: 'text' }],
  ],
  ['unavailable presence in a room on another server', ofSecond, [...inRemoteRoom, { by, does: 'unavailable' }]],
  ['becoming invisible in such a room', ofSecond, [...inRemoteRoom, { by, does: 'invisible' }]],
];

/** Plays each case, and gives its title with the story of its failure, or with "holds". */
export async function* tellArticle(): AsyncGenerator<string> {
  for (const [index, [title, { name, property, obligations }, steps]] of cases.entries()) {
    const [scheduler] = draw(fc.scheduler(), { seed: 1, numRuns: 1 }) as [fc.Scheduler];
    const history = { traits: {}, rounds: steps.map((step) => [step]) };
    const story = await tellHistory(property(), obligations, [history, scheduler], name, `article-${index + 1}`);
    yield `The article's case ${index + 1}: ${title}\n${story ?? '  holds'}\n`;
  }
}
