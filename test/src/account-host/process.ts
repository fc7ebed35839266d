/** One process of a program on `createAccounts`, with a simulated clock. Romeo writes, and Juliet reads. @module */
import { setImmediate as turn } from 'node:timers/promises';
import { SimulatedClock } from 'xstate';
import { createAccounts } from '../../../machines/index.ts';
import type { AccountsOptions, AccountsStore, LedgerChange } from '../../../machines/index.ts';

export type Store = AccountsStore<string>;

export async function storedIn<Message>(store: AccountsStore<Message>, user = 'juliet'): Promise<Message[]> {
  const rows = await store.readTexts(user, [{ after: 0, upTo: 2 ** 36 }]);
  return rows.toSorted((one, other) => one.sequence - other.sequence).map(({ message }) => message);
}

/** The first change of a user's ledger, which stores some messages. */
export function firstChange<Message>(...messages: Message[]): LedgerChange<Message> {
  const ledger = {
    revision: 'r1',
    head: messages.length,
    open: [{ after: 0, upTo: messages.length }],
    aside: [],
    had: [],
  };
  const texts = messages.map((message, index) => ({ sequence: index + 1, message }));
  return { previous: undefined, ledger, texts, removed: [], expiring: [] };
}

export async function startProcess(store: Store, options: Partial<AccountsOptions<string>> = {}) {
  const [written, returned, safe, types]: [string[], string[], string[], string[]] = [[], [], [], []];
  const errors: unknown[] = [];
  const clock = new SimulatedClock();
  const accounts = createAccounts<string>({
    store,
    clock,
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
