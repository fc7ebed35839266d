/** Tries `sqliteAccountsStore` on one driver. It is bundled for other runtimes, so it uses nothing of Node or Vitest.
 *  @module */
import { checkAccountsStore } from '../../../properties/conformance/store/accounts-contract.ts';
import { createAccounts, sqliteAccountsStore } from '../../../src/account-host/index.ts';
import type { AccountsStore } from '../../../src/account-host/index.ts';

type Database = Parameters<typeof sqliteAccountsStore>[0];
type Store = AccountsStore<string>;

const storedIn = async (store: Store) => (await store.load('juliet', 0, 9)).map(({ message }) => message);

/** @returns how the append ends: `taken`, `temporary` or `rejected` */
async function append(store: Store, ...texts: string[]): Promise<string> {
  const messages = texts.map((message) => ({ message }));
  try {
    await store.append('juliet', messages, { ids: texts });
    return 'taken';
  } catch (error) {
    return (error as { isTemporary?: boolean }).isTemporary === true ? 'temporary' : 'rejected';
  }
}

/** A process crashes while a client has not acknowledged a safe message, and the next one takes the store. */
async function storedAfterCrash(open: () => Store): Promise<string[]> {
  const create = () => createAccounts<string>({ store: open(), perform() {}, onReplaced() {} });
  const [crashed, next] = [create(), create()];
  await crashed.start();
  for (const type of ['resource.bound', 'acks.enabled', 'presence.available'] as const)
    crashed.send('juliet', { type, session: 'phone', resource: 'phone' });
  await new Promise<void>((onSafe) => {
    crashed.send('juliet', { type: 'message.accepted', message: 'safe', from: 'romeo' }, { onSafe });
  });
  await crashed.close();
  await next.start();
  await next.stop();
  return storedIn(open());
}

/** @param exec runs SQL on the same database */
export async function tryDriver(database: Database, exec: (sql: string) => unknown) {
  const open = (tablePrefix: string): Store => sqliteAccountsStore(database, { tablePrefix });
  let count = 0;
  const brokenRules = await checkAccountsStore(() => open(`contract${(count += 1)}_`));
  const store = open('own_');
  exec(`CREATE TRIGGER no_spam BEFORE INSERT ON own_stored WHEN new.message = '"spam"'
    BEGIN SELECT raise(ABORT, 'spam'); END`);
  const appends = [await append(store, 'a'), await append(store, 'a'), await append(store, 'b', 'spam')];
  const stored = await storedIn(store);
  exec('DROP TABLE own_stored');
  const withoutTable = await append(store, 'c');
  return { brokenRules, appends, stored, withoutTable, afterCrash: await storedAfterCrash(() => open('crash_')) };
}
