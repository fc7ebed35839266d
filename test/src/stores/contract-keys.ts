/** The contract of a store: credentials that lack keys, their survey, and a write that depends on them. @module */
import { expect, test } from 'vitest';
import { credentialsFrom, keysIn } from '../../../src/core/store/keys.ts';
import { create, credentials, jid, juliet } from './fixtures.ts';
import type { Perform } from './fixtures.ts';

const keys = (salt: string, iterations: number) => ({
  salt: btoa(salt),
  iterations,
  storedKey: 'YQ==',
  serverKey: 'Yg==',
});

export function keyContract(perform: Perform): void {
  test('credentials: a write that names the previous ones changes no others', async () => {
    await create(perform);
    const previous = (await perform({ op: 'credentials.read', account: juliet }))!;
    const write = (seed: string) =>
      perform({ op: 'credentials.write', account: juliet, previous, credentials: credentials(seed) });
    expect([await write('first'), await write('second')]).toEqual([true, false]);
    expect(await perform({ op: 'credentials.read', account: juliet })).toEqual(credentials('first'));
  });

  test('credentials: the survey counts the accounts of one domain by the shapes of their keys', async () => {
    const accounts = {
      'a@d.example': { 'SCRAM-SHA-1': keys('0b9a3f5e-6c1d-4f7a-9e2b-3c4d5e6f7a8b', 10_000) },
      'b@d.example': { 'SCRAM-SHA-1': keys('f1e2d3c4-b5a6-4978-8a9b-0c1d2e3f4a5b', 10_000) },
      'c@d.example': { 'SCRAM-SHA-1': keys('\xff'.repeat(36), 10_000) },
      'd@d.example': { 'SCRAM-SHA-256': keys('x'.repeat(16), 4096), 'SCRAM-SHA-512': keys('x'.repeat(17), 4096) },
      'e@d.example': {},
      'a@other.example': { 'SCRAM-SHA-256': keys('salt', 1) },
    };
    for (const [name, own] of Object.entries(accounts)) {
      await perform({ op: 'account.create', account: jid(name), credentials: credentialsFrom(own) });
      expect(keysIn(await perform({ op: 'credentials.read', account: jid(name) }))).toEqual(own);
    }
    const groups = await perform({ op: 'credentials.survey', domain: 'd.example' });
    expect(groups).toHaveLength(4);
    expect(groups).toEqual(
      expect.arrayContaining([
        { accounts: 2, shapes: { 'SCRAM-SHA-1': { salt: 'uuid', iterations: 10_000 } } },
        { accounts: 1, shapes: { 'SCRAM-SHA-1': { salt: 36, iterations: 10_000 } } },
        {
          accounts: 1,
          shapes: { 'SCRAM-SHA-256': { salt: 16, iterations: 4096 }, 'SCRAM-SHA-512': { salt: 17, iterations: 4096 } },
        },
        { accounts: 1, shapes: {} },
      ]),
    );
  });

  test('credentials: the survey and the total of a page follow each change of keys, and each removal', async () => {
    const own = (iterations: number) => credentialsFrom({ 'SCRAM-SHA-1': keys('salt', iterations) });
    const [a, b, c] = [jid('a@d.example'), jid('b@d.example'), jid('c@d.example')];
    for (const account of [a, b, c, c]) await perform({ op: 'account.create', account, credentials: own(1) });
    await perform({ op: 'credentials.write', account: a, credentials: own(2) });
    await perform({ op: 'credentials.write', account: b, credentials: own(2) });
    await perform({ op: 'account.remove', account: c });
    expect(await perform({ op: 'credentials.survey', domain: 'd.example' })).toEqual([
      { accounts: 2, shapes: { 'SCRAM-SHA-1': { salt: 4, iterations: 2 } } },
    ]);
    const range = { domain: 'd.example', search: '', after: '', limit: 1 };
    expect(await perform({ op: 'account.page', ...range } as never)).toEqual({ accounts: [a], total: 2 });
  });
}
