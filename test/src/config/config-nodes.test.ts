/** The keys of a server with several processes. Nothing is connected to. @module */
import { expect, test } from 'vitest';
import { parseConfig } from '../../../src/config/config.ts';

const store = 'postgres://localhost/waystate';
const nodes = { nats: 'nats://me:hush@localhost:4222', name: 'one', secretFile: 'secret' };
const inFile = (settings: object) => parseConfig(JSON.stringify(settings), '/etc/waystate/config.json');

test('a node has a list of NATS servers, defaults, and its files beside the configuration', () => {
  expect(inFile({ store, nodes: { ...nodes, caFile: 'ca.pem' } }).nodes).toEqual({
    nats: [nodes.nats],
    name: 'one',
    secretFile: '/etc/waystate/secret',
    caFile: '/etc/waystate/ca.pem',
    shards: 12,
    leaseMs: 10_000,
  });
});

test.each([
  ['workers is 0; it must be a whole number from 1 to 64, or auto.', { workers: 0 }],
  ['nodes needs a PostgreSQL store.', { nodes }],
  ['nodes contradicts workers.', { store, nodes, workers: 'auto' }],
  ['nodes lacks name', { store, nodes: { ...nodes, name: undefined } }],
  ['nodes is wrong', { store, nodes: nodes.nats }],
  ['nodes.name is "a.b"; it must be a name', { store, nodes: { ...nodes, name: 'a.b' } }],
  ['nodes.nats[0] is wrong; it must be a URL', { store, nodes: { ...nodes, nats: [`x${nodes.nats}`] } }],
  ['nodes has no secret.', { store, nodes: { ...nodes, secretFile: undefined } }],
  [
    'nodes.secret is wrong; it must be a text of at least 32 characters.',
    { store, nodes: { ...nodes, secret: 'hush' } },
  ],
  ['nodes.secret contradicts nodes.secretFile.', { store, nodes: { ...nodes, secret: 'hush'.repeat(8) } }],
])('"%s" is said without a secret', (words, settings) => {
  expect(() => inFile(settings)).toThrow(words);
  expect(() => inFile(settings)).not.toThrow('hush');
});
