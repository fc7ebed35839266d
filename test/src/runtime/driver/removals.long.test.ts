/** Removing accounts from the program around a server. XEP-0077 §3.2. Not here: what that leads to
 *  (test/src/core/sessions/removal.test.ts). @module */
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { createCore, defaultConfig, standardFeatures } from '../../../../src/core/index.ts';
import type { Store } from '../../../../src/core/store/store.ts';
import { saslAuthenticator } from '../../../../src/runtime/sasl/authenticator.ts';
import { deriveCredentials } from '../../../../src/runtime/sasl/credentials.ts';
import { startServer } from '../../../../src/runtime/server.ts';
import type { RunningServer, ServerOptions } from '../../../../src/runtime/server.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { Connection } from '../../../support/world/connection.ts';
import { quiet } from '../../../support/world/sockets.ts';

const juliet = 'juliet@localhost' as BareJid;
let store: Store;
let server: RunningServer;
let connection: Connection;

async function serve(
  core: ServerOptions['core'] = createCore({ domain: 'localhost', ...defaultConfig }, standardFeatures),
): Promise<void> {
  server = await startServer({
    core,
    store,
    deriveCredentials,
    authenticator: saslAuthenticator({ store }),
    domain: 'localhost',
    log: quiet,
    insecurePlain: true,
    stopTimeoutMs: 20,
    listeners: [{ kind: 'c2s', host: '127.0.0.1', port: 0 }],
  });
}

beforeEach(async () => {
  store = { ...memoryStore(), contract: 1 };
  await store.perform({ op: 'account.create', account: juliet, credentials: await deriveCredentials('secret') });
  await serve();
  connection = await Connection.open(`127.0.0.1:${server.addresses[0]?.port}`, 'plain');
  await connection.logIn('juliet', 'secret');
});
afterEach(async () => {
  connection.drop();
  await server.stop();
});

test('removeAccount ends the sessions, and says whether there was such an account', async () => {
  expect(await Promise.all([server.removeAccount(juliet), server.removeAccount(juliet)])).toEqual([true, true]);
  expect((await connection.element()).getChild('not-authorized')).toBeDefined();
  expect(await server.removeAccount(juliet)).toBe(false);
});

test('endSessions is for those who know the old password (RFC 6120 §4.9.3.16)', async () => {
  server.endSessions(juliet);
  expect((await connection.element()).getChild('reset')).toBeDefined();
  expect(await server.removeAccount(juliet)).toBe(true);
});

test('removeAccount fails with the store, and the account is there', async () => {
  const { perform } = store;
  store.perform = (request) =>
    request.op === 'account.remove' ? Promise.reject(new Error('the disk is full')) : perform(request);
  await expect(server.removeAccount(juliet)).rejects.toThrow(
    'the store has failed; the account juliet@localhost has not been removed',
  );
  store.perform = perform;
  expect(await server.removeAccount(juliet)).toBe(true);
});

test('removeAccount ends with the server, when the store never answers', async () => {
  store.perform = () => new Promise(() => {});
  const removal = server.removeAccount(juliet);
  await Promise.all([expect(removal).rejects.toThrow('the server has been stopped'), server.stop()]);
  await expect(server.removeAccount(juliet)).rejects.toThrow('the server has been stopped');
});
