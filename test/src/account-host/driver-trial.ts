/** Tries `sqliteAccountsStore` on one driver. It is bundled for other runtimes, so it uses nothing of Node or Vitest.
 *  @module */
import { checkAccountsStore } from '../../../properties/conformance/store/accounts-contract.ts';
import { createAccounts, sqliteAccountsStore } from '../../../src/account-host/index.ts';
import type { AccountsStore } from '../../../src/account-host/index.ts';

type Database = Parameters<typeof sqliteAccountsStore>[0];
type Store = AccountsStore<string>;

const storedIn = async (store: Store) =>
  (await store.readTexts('juliet', [{ after: 0, upTo: 9 }])).map(({ message }) => message);

/** @returns how the save ends: `taken`, `refused`, `temporary` or `rejected` */
async function save(store: Store, previous: string | undefined, ...messages: string[]): Promise<string> {
  const texts = messages.map((message, index) => ({ sequence: index + 1, message }));
  const ledger = { revision: 'r1', head: 2, open: [{ after: 0, upTo: 2 }], aside: [], had: [] };
  try {
    const isSaved = await store.saveLedger('juliet', { previous, ledger, texts, removed: [], expiring: [] });
    return isSaved ? 'taken' : 'refused';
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
  exec(`CREATE TRIGGER no_spam BEFORE INSERT ON own_stored_texts WHEN new.message = '"spam"'
    BEGIN SELECT raise(ABORT, 'spam'); END`);
  const saves = [await save(store, undefined, 'a'), await save(store, undefined, 'a')];
  saves.push(await save(store, 'r1', 'b', 'spam'));
  const stored = await storedIn(store);
  exec('DROP TABLE own_stored_texts');
  const withoutTable = await save(store, 'r1', 'c');
  exec('CREATE TABLE old_stored (sequence INTEGER PRIMARY KEY AUTOINCREMENT, user, message, had, expires)');
  exec(`INSERT INTO old_stored VALUES (3, 'juliet', '"old"', '["bot"]', NULL)`);
  await open('old_').restore();
  const [migrated, afterCrash] = [await storedIn(open('old_')), await storedAfterCrash(() => open('crash_'))];
  return { brokenRules, saves, stored, withoutTable, migrated, afterCrash };
}
