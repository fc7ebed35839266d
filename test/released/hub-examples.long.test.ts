/** The store and the adapter that programs have copied from released examples work with today's hub. @module */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { createHub, type HubStore } from '../../machines/index.ts';
import { checkChat, checkHubStore, type ChatHost, type TestedChat } from '../../properties/index.ts';
import { sqliteHubStore } from '../../src/stores/hub/sqlite.ts';
import { temporaryFolder } from '../src/embedded/embedded.ts';
import { textAt, withHistory, type Commit } from './history.ts';
import { previous, released } from './hub.ts';

/** Loads an example that imports only types from the package. */
function exampleAt<Module>(commit: Commit, name: string): Promise<Module> {
  const file = join(temporaryFolder(), `${name}.mts`);
  writeFileSync(file, textAt(commit, `docs/examples/${name}.ts`));
  return import(pathToFileURL(file).href) as Promise<Module>;
}

const storeExample = () => exampleAt<{ sqliteStore: (file: string) => HubStore }>('46862e80', 'hub-sqlite');

const adapterExample = () =>
  exampleAt<{ adapter: (host: ChatHost, tested: object) => TestedChat }>('741f7705', 'check-hub-adapter');

withHistory('the released examples for the hub', () => {
  test('the store of 0.3.0 keeps the contract', async () => {
    const { sqliteStore } = await storeExample();
    expect(await checkHubStore(() => sqliteStore(':memory:'))).toEqual([]);
  });

  test('a file of 0.3.0 opens with its messages and statuses', async () => {
    const { sqliteStore } = await storeExample();
    const file = join(temporaryFolder(), 'chat.db');
    const old = released.createHub({ store: sqliteStore(file) });
    await Promise.all([old.send({ user: 'romeo' }, 'kept'), old.setStatus('romeo', 'away')]);
    const store = sqliteHubStore(file);
    const hub = createHub({ store, restore: await old.stop() });
    const frames: string[] = [];
    hub
      .accept('romeo', { send: (text) => frames.push(text), close() {} })
      .receive('{"type":"hello","client":"a","attempt":1}');
    await hub.settled();
    expect([hub.statusOf('romeo'), frames[1]]).toEqual(['away', expect.stringContaining('"kept"')]);
    await hub.stop();
    store.close();
  });

  test('checkChat holds with the client, the store and the adapter of 741f7705', async () => {
    const { adapter } = await adapterExample();
    const check = (host: ChatHost) => adapter(host, { ...previous, createHub });
    const { failures, report } = await checkChat(check, { runs: 30, burst: 40 });
    expect(failures, report).toEqual([]);
  });
});
