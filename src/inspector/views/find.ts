/** Answers single queries for the inspector's lists, where no page is connected to a feed. Not here: the same for a
 *  cluster (../cluster/find.ts). @module */
import { Holds } from '../record/holds.ts';
import type { Recorder } from '../record/recorder.ts';
import { listOf, type List, type Query } from './view.ts';

/** Answers a query, and names the nodes whose part of the answer is missing. */
export type Find = (query: Query) => Promise<{ readonly list: List; readonly silent: readonly string[] }>;

/** Each query keeps the recorder looking for a while, so that a caller who asks again also learns of deliveries. */
export function finderOf(recorder: Recorder): Find {
  const holds = new Holds();
  return async (query) => {
    holds.hold('looking', () => recorder.look(Date.now()));
    recorder.count();
    return { list: listOf(recorder, query), silent: [] };
  };
}
