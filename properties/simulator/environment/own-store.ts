/** A program's own store in the simulation. It may do real I/O, for which simulated time waits. @module */
import type { Store, StoreRequest } from '../../../src/core/store/store.ts';
import type { EventLoop } from './event-loop.ts';

/** The store as one process has it. A scheduler may delay each answer, but the answers keep their order. */
export function openOwnStore(store: Store, loop: EventLoop, isRunning: () => boolean): Store {
  const ask = async (request: StoreRequest): Promise<unknown> => store.perform(request as never);
  let answered: Promise<unknown> = Promise.resolve();
  const perform = (request: StoreRequest): Promise<unknown> =>
    new Promise((resolve) => {
      if (!isRunning()) return;
      const answer = loop.thread(ask(request));
      answered = Promise.allSettled([answered, answer]).then(() => isRunning() && resolve(answer));
    });
  return { perform, close: async () => void (await answered) } as Store;
}
