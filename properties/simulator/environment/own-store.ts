/** A program's own store in the simulation. It may do real I/O, for which simulated time waits. @module */
import { withFlagsOf } from '../../../src/core/store/capabilities.ts';
import type { AnyRequest, FullStore } from '../../../src/core/store/operations.ts';
import type { Store } from '../../../src/core/store/store.ts';
import type { EventLoop } from './event-loop.ts';

/** The store as one process has it. A scheduler may delay each answer, but the answers keep their order. */
export function openOwnStore(store: Store, loop: EventLoop, isRunning: () => boolean): FullStore {
  const ask = async (request: AnyRequest): Promise<unknown> => store.perform(request as never);
  let answered: Promise<unknown> = Promise.resolve();
  const perform = (request: AnyRequest): Promise<unknown> =>
    new Promise((resolve) => {
      if (!isRunning()) return;
      const answer = loop.thread(ask(request));
      answered = Promise.allSettled([answered, answer]).then(() => isRunning() && resolve(answer));
    });
  const opened = { perform, close: async () => void (await answered) };
  return withFlagsOf(store, opened) as FullStore;
}
