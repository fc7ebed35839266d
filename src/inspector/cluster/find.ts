/** Answers single queries for the inspector's lists from all nodes. Not here: the same for one core
 *  (../views/find.ts). @module */
import type { AskAll } from '../../cluster/node/admin-queries.ts';
import type { Find } from '../views/find.ts';
import type { Questions } from './questions.ts';
import { merged } from './views.ts';

export const clusterFinderOf =
  (ask: AskAll<Questions>): Find =>
  async (query) => {
    const first = { ...query, offset: 0, limit: query.offset + query.limit };
    const { answers, silent } = await ask('inspector.view', { query: first, about: undefined });
    return { list: merged([...answers.values()], query).list, silent };
  };
