/** One process of a program on `createAccounts`, with a simulated clock. Romeo writes, and Juliet reads. @module */
import { setImmediate as turn } from 'node:timers/promises';
import { SimulatedClock } from 'xstate';
import { createAccounts } from '../../../machines/index.ts';
import type { AccountsOptions, AccountsStore } from '../../../machines/index.ts';

export type Store = AccountsStore<string>;

export const storedIn = async (store: Store): Promise<string[]> =>
  (await store.load('juliet', 0, 10_000)).map(({ message }) => message);

/** @param create that of another release */
export async function startProcess(
  store: Store,
  options: Partial<AccountsOptions<string>> = {},
  create = createAccounts,
) {
  const [written, returned, safe, types]: [string[], string[], string[], string[]] = [[], [], [], []];
  const errors: unknown[] = [];
  const clock = new SimulatedClock();
  const accounts = create<string>({
    store,
    // Without `now`, records get their numbers as they do in real time.
    clock: { setTimeout: clock.setTimeout.bind(clock), clearTimeout: clock.clearTimeout.bind(clock) },
    perform(_, effect) {
      types.push(effect.type);
      if (effect.type === 'write') written.push(effect.message);
      if (effect.type === 'return') returned.push(effect.message);
    },
    onError: (error) => errors.push(error),
    ...options,
  });
  await accounts.start();
  return {
    accounts,
    written,
    returned,
    safe,
    types,
    errors,
    write(...messages: string[]) {
      for (const message of messages) {
        const event = { type: 'message.accepted', message, from: 'romeo', messageType: 'chat' } as const;
        accounts.send('juliet', event, { onSafe: () => safe.push(message) });
      }
    },
    logIn(session: string) {
      for (const type of ['resource.bound', 'acks.enabled', 'presence.available'] as const)
        accounts.send('juliet', { type, session, resource: session });
    },
    acknowledge: (session: string) =>
      accounts.send('juliet', { type: 'messages.received', session, upTo: written.length }),
    logOut: (session: string) => accounts.send('juliet', { type: 'stream.ended', session }),
    async wait(seconds: number) {
      for (let second = 0; second <= seconds; second += 1) {
        clock.increment(second === 0 ? 0 : 1_000);
        await turn();
      }
    },
  };
}
