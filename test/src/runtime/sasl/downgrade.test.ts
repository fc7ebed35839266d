/** What a SCRAM server shows of its offer. Spec: XEP-0474. @module */
import { expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { saslAuthenticator } from '../../../../src/runtime/sasl/authenticator.ts';
import { deriveCredentials } from '../../../../src/runtime/sasl/credentials.ts';
import { protection } from '../../../../src/runtime/sasl/downgrade.ts';
import { boundChannel, challengeOf, converse, encode, scramClient, storeOf } from './client.ts';

const offered = {
  mechanisms: ['SCRAM-SHA-1-PLUS', 'SCRAM-SHA-1'],
  channelBindings: ['tls-server-end-point', 'tls-exporter'],
};

test('the hash of the example of XEP-0474 §6.3', () => {
  expect(protection('SCRAM-SHA-1', { ...boundChannel, offered })).toBe(',h=G6k/rBLDqgOhRRaCuuatSDFkJ08=');
});

test('without channel bindings there is no separator for them (XEP-0474 §6.1)', async () => {
  const { createHash } = await import('node:crypto');
  const hash = createHash('sha256').update('PLAIN\x1eSCRAM-SHA-256').digest('base64');
  expect(
    protection('SCRAM-SHA-256', {
      ...boundChannel,
      offered: { mechanisms: ['SCRAM-SHA-256', 'PLAIN'], channelBindings: [] },
    }),
  ).toBe(`,h=${hash}`);
});

test('it is signed with the challenge; a client that ignores it gets in, and a switch leaves it out', async () => {
  const store = storeOf({ ['juliet@im.example.com' as BareJid]: await deriveCredentials('secret', 4096) });
  const client = scramClient({ hash: 'sha256', username: 'juliet', password: 'secret' });
  for (const downgradeProtection of [true, false]) {
    const begin = () =>
      saslAuthenticator({ store, downgradeProtection }).begin({ ...boundChannel, offered }, 'SCRAM-SHA-256');
    const first = await begin()?.respond(encode(client.first));
    expect(first && challengeOf(first).includes(',h=')).toBe(downgradeProtection);
    const exchange = begin();
    expect(exchange && (await converse(exchange, client)).type).toBe('success');
  }
});
