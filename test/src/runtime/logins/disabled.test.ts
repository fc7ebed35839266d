/** A server of `startServer` without `loginProtection`, and a disabled account. @module */
import { expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { writeDisabled } from '../../../../src/core/accounts/disabled.ts';
import { createCore, defaultConfig, memoryStore, passwordAuthenticator } from '../../../../src/index.ts';
import { deriveCredentials, saslAuthenticator, standardFeatures } from '../../../../src/index.ts';
import type { Authenticator, Store } from '../../../../src/index.ts';
import { Connection } from '../../../support/world/connection.ts';
import { running } from '../running.ts';

const tybalt = 'tybalt@localhost' as BareJid;

test.each<[string, (store: Store) => Authenticator]>([
  ['the stored password', (store) => saslAuthenticator({ store })],
  ["a program's check", (store) => passwordAuthenticator((_name, password) => password === 'secret', { store })],
])('%s opens no disabled account, and only its owner learns why (RFC 6120 §6.5.2)', async (_, authenticatorOf) => {
  const store = memoryStore();
  await store.perform({ op: 'account.create', account: tybalt, credentials: await deriveCredentials('secret') });
  const core = createCore({ domain: 'localhost', ...defaultConfig }, standardFeatures);
  const { port } = await running(undefined, {
    core,
    store,
    authenticator: authenticatorOf(store),
    insecurePlain: true,
  });
  async function logIn(password: string): Promise<string> {
    const client = await Connection.open(`127.0.0.1:${port('c2s')}`, 'plain');
    await client.openStream();
    const data = btoa(`\0tybalt\0${password}`);
    const answer = await client.ask(`<auth xmlns="urn:ietf:params:xml:ns:xmpp-sasl" mechanism="PLAIN">${data}</auth>`);
    client.drop();
    return String(answer);
  }
  await store.perform(writeDisabled(tybalt, true));
  expect(await logIn('secret')).toContain('<account-disabled');
  expect(await logIn('a guess')).toContain('<not-authorized');
  await store.perform(writeDisabled(tybalt, false));
  expect(await logIn('secret')).toContain('<success');
});
