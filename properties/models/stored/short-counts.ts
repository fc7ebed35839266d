/** Clients whose counts fall short: one that miscounts, and one that withholds its count. @module */
import { ping } from '../../simulator/client/stanzas.ts';
import { JULIET } from '../cast.ts';
import type { Model } from '../model.ts';
import { Scene } from './scene.ts';

/** Longer than the pauses before padding and a ping, for each page of a history. */
const FLOW_MS = 30_000;

export const shortCounts: Model = {
  number: 'T3',
  name: 'a short count neither stops nor loses a message',
  statement:
    'A client reads all stored and live messages in order, however short its count is. If it has left out the answers '
    + 'to its requests, none comes again. If it has withheld its count, all do, although it has answered each ping.',
  spec: ['XEP-0198 §4', 'DESIGN D16', 'DESIGN D20'],
  histories: 16,
  async play(run) {
    const scene = await new Scene(run).start({}, { pageSize: run.random.pick([1, 2, Infinity]) });
    const post = (count: number): string[] => Array.from({ length: count }, () => scene.post(JULIET));
    let owed: string[] = [];
    for (const random of run.steps(3)) {
      const [uncounted, requests] = [random.pick(['answers', 'all'] as const), random.pick([0, 1, 5, 32, 33, 40])];
      owed.push(...post(random.below(4)));
      await run.rest();
      // The negative priority keeps the stored messages back until the count is short.
      const juliet = await scene.logIn(`${JULIET}/worker`, { management: 'acks', presence: -1, uncounted });
      run.say(`she sends ${requests} requests`);
      for (let count = 0; count < requests; count += 1) juliet.request(['get', ping]);
      await run.rest();
      scene.broadcast(juliet, 0);
      owed.push(...post(random.below(3)));
      await run.rest(FLOW_MS);
      run.expect('she reads', scene.readIds(juliet), owed);
      await scene.leave(juliet);
      if (uncounted === 'answers') owed = [];
      run.expect('stored are', await scene.stored(), owed);
    }
    await scene.end();
  },
};
