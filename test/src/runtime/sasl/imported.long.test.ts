/** Imported accounts have the keys of one hash only, and their users keep their passwords. @module */
import { expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { credentialsFrom, keysIn } from '../../../../src/core/store/keys.ts';
import type { KeySet } from '../../../../src/core/store/keys.ts';
import type { InTurn } from '../../../../src/runtime/authenticator.ts';
import { saslAuthenticator } from '../../../../src/runtime/sasl/authenticator.ts';
import type { SaslOptions } from '../../../../src/runtime/sasl/authenticator.ts';
import { deriveCredentials } from '../../../../src/runtime/sasl/credentials.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { challengeOf, converse, encode, scramClient, unboundChannel as channel } from './client.ts';
import { ejabberdKeys, prosodyKeys } from './imported.ts';

const jid = (name: string) => `${name}@${channel.domain}` as BareJid;
const refused = { type: 'failure', condition: 'not-authorized' };

async function domainOf(accounts: Record<string, KeySet>, options: Partial<SaslOptions> = {}) {
  const store = memoryStore();
  const add = (name: string, keys: KeySet) =>
    store.perform({ op: 'account.create', account: jid(name), credentials: credentialsFrom(keys) });
  for (const [name, keys] of Object.entries(accounts)) await add(name, keys);
  let now = 0;
  const authenticator = saslAuthenticator({ store, decoySecret: 'fixed', clock: () => now, ...options });
  await authenticator.prepare!(channel.domain);
  const offer = () => authenticator.mechanisms(channel);
  return {
    store,
    add,
    offer,
    keys: async (name: string) => keysIn(await store.perform({ op: 'credentials.read', account: jid(name) })),
    plain: (name: string, password: string, inTurn?: InTurn) =>
      authenticator.begin(channel, 'PLAIN', inTurn)!.respond(encode(`\0${name}\0${password}`)),
    scram: (bits: 1 | 256 | 512, username: string, password: string) =>
      converse(
        authenticator.begin(channel, `SCRAM-SHA-${bits}`)!,
        scramClient({ hash: `sha${bits}`, username, password }),
      ),
    async challenge(name: string) {
      const outcome = await authenticator.begin(channel, 'SCRAM-SHA-1')!.respond(encode(`n,,n=${name},r=abc`));
      const [, salt, iterations] = /s=([^,]+),i=(\d+)/.exec(challengeOf(outcome))!;
      return { salt: atob(salt!), iterations };
    },
    async tenMinutesPass() {
      now += 600_000;
      offer();
      await new Promise(setImmediate);
    },
  };
}

test('the offer is the hashes that every account has, and PLAIN; locked accounts do not count', async () => {
  const native = await deriveCredentials('secret');
  const alice = prosodyKeys('secret');
  expect((await domainOf({ native, locked: {} })).offer()).toEqual(['SCRAM-SHA-256', 'SCRAM-SHA-1', 'PLAIN']);
  expect((await domainOf({ native, alice, locked: {} })).offer()).toEqual(['SCRAM-SHA-1', 'PLAIN']);
  expect((await domainOf({ native, frank: ejabberdKeys('secret', 256) })).offer()).toEqual(['SCRAM-SHA-256', 'PLAIN']);
  expect((await domainOf({ alice, frank: ejabberdKeys('secret', 256) })).offer()).toEqual(['PLAIN']);
});

test.each([1, 256, 512] as const)('keys of SHA-%i alone work with SCRAM and PLAIN', async (bits) => {
  const mechanisms = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'SCRAM-SHA-1', 'PLAIN'];
  const domain = await domainOf({ bob: ejabberdKeys('two words & <more>', bits) }, { mechanisms });
  expect(domain.offer()).toEqual([`SCRAM-SHA-${bits}`, 'PLAIN']);
  expect(await domain.scram(bits, 'bob', 'wrong')).toEqual(refused);
  expect(await domain.plain('bob', 'wrong')).toEqual(refused);
  expect(Object.keys(await domain.keys('bob'))).toEqual([`SCRAM-SHA-${bits}`]);
  expect(await domain.scram(bits, 'bob', 'two words & <more>')).toMatchObject({ type: 'success' });
  expect(await domain.plain('bob', 'two words & <more>')).toMatchObject({ type: 'success' });
});

test('PLAIN adds the missing keys and keeps the old ones; the offer then grows', async () => {
  const alice = prosodyKeys('Ⅸ lives');
  const domain = await domainOf({ alice });
  await domain.plain('alice', 'Ⅸ lives');
  expect(await domain.keys('alice')).toEqual({ ...alice, 'SCRAM-SHA-256': expect.anything() as unknown });
  await domain.tenMinutesPass();
  expect(domain.offer()).toEqual(['SCRAM-SHA-256', 'SCRAM-SHA-1', 'PLAIN']);
  expect(await domain.scram(256, 'alice', 'IX lives')).toMatchObject({ type: 'success' });
});

test('a password that SASLprep allows works, although it would be refused as a new one', async () => {
  await expect(deriveCredentials('a·b')).rejects.toThrow(RangeError);
  const domain = await domainOf({ alice: prosodyKeys('a·b') });
  expect(await domain.plain('alice', 'a·b')).toMatchObject({ type: 'success' });
});

test('keys that are added never undo a change of the password during the login', async () => {
  const domain = await domainOf({ alice: prosodyKeys('old') });
  const credentials = credentialsFrom(ejabberdKeys('new'));
  await domain.plain('alice', 'old', async (task) => {
    await domain.store.perform({ op: 'credentials.write', account: jid('alice'), credentials });
    return task();
  });
  expect(await domain.keys('alice')).toEqual(keysIn(credentials));
});

test('no password opens a locked account', async () => {
  const domain = await domainOf({ locked: {} });
  for (const password of ['locked', '\u00ad']) expect(await domain.plain('locked', password)).toEqual(refused);
  expect(await domain.scram(256, 'locked', '')).toEqual(refused);
});

test('unknown names get the shapes of the stored keys in their proportions, and keep them', async () => {
  const [prosody, ejabberd, native] = [prosodyKeys('a'), ejabberdKeys('b'), await deriveCredentials('c')];
  const accounts = Object.fromEntries(
    Array.from({ length: 100 }, (_, n) => [`user${n}`, n < 60 ? prosody : n < 90 ? ejabberd : native]),
  );
  const domain = await domainOf(accounts);
  const names = Array.from({ length: 1000 }, (_, n) => `stranger${n}`);
  const before = await Promise.all(names.map((name) => domain.challenge(name)));
  const uuid = /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/;
  const shapes = before.map(({ salt, iterations }) => `${uuid.test(salt) ? 'uuid' : salt.length} ${iterations}`);
  const tenths = [...Map.groupBy(shapes, (shape) => shape)].map(([shape, all]) => [
    shape,
    Math.round(all.length / 100),
  ]);
  expect(Object.fromEntries(tenths)).toEqual({ 'uuid 10000': 6, '16 4096': 3, '16 10000': 1 });

  const restarted = await domainOf(accounts);
  for (const name of ['user0', 'user1', 'user2']) await restarted.plain(name, 'a');
  await restarted.tenMinutesPass();
  expect(await Promise.all(names.map((name) => restarted.challenge(name)))).toEqual(before);

  await domain.add('newcomer', native);
  await domain.tenMinutesPass();
  const after = await Promise.all(names.map((name) => domain.challenge(name)));
  const moved = after.filter((each, n) => JSON.stringify(each) !== JSON.stringify(before[n]));
  expect(moved.length).toBeGreaterThan(0);
  expect(moved.length).toBeLessThan(20);
});
