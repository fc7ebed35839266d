/** The order of the requests to one node. A request that reads items to decide what it may write has the node to
 *  itself, so that its decision still holds when it writes. Not here: which requests do that (requests.ts). @module */
import type { Kernel } from '../../kernel/kernel.ts';
import { OrderedQueue } from '../../support/ordered-queue.ts';
import type { QueueState } from '../../support/ordered-queue.ts';
import type { Task } from '../../store/task.ts';
import type { Collection } from '../../state/nodes.ts';

/** What keeps the queues, by name. */
export type Turns = Pick<Collection, 'turns'>;

type Begin = () => void;

const requests = new OrderedQueue<Kernel, QueueState<Begin>, Begin>({
  mayBegin: (_kernel, { tasks }) => tasks === 0,
  begin: (_kernel, _state, begin) => begin(),
});

/** Does a request's work when no earlier request has the node to itself.
 *  @param isExclusive whether later requests wait for this one; asked when its turn has come */
export function* inTurn<R>(
  kernel: Kernel,
  collection: Turns,
  name: string,
  isExclusive: () => boolean,
  work: () => Task<R>,
): Task<R> {
  const turns = (collection.turns ??= new Map<string, QueueState<Begin>>());
  const state = turns.getOrInsertComputed(name, () => ({
    queue: [],
    tasks: 0,
    isStoring: false,
    isProceeding: false,
    isPaused: false,
  }));
  const holdsNode = yield* kernel.until<boolean>((done) =>
    requests.add(kernel, state, () => {
      state.tasks = isExclusive() ? 1 : 0;
      done(state.tasks === 1);
    }),
  );
  try {
    return yield* work();
  } finally {
    if (holdsNode) {
      state.tasks = 0;
      requests.drain(kernel, state);
    }
    if (state.tasks === 0 && state.queue.length === 0 && turns.get(name) === state) turns.delete(name);
  }
}
