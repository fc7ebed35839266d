/** The privileges of components, and the key `transferProxy`. @module */
import { expect, test } from 'vitest';
import { parseConfig } from '../../../src/config/config.ts';

const read = (settings: object) => parseConfig(JSON.stringify(settings), 'waystate.json');
const component = (rest: object) => ({
  ports: { component: 5347 },
  components: [{ domain: 'g.localhost', secret: 's', ...rest }],
});
const on = { transferProxy: { port: 5000 } };
const node = {
  store: 'postgres://localhost/w',
  nodes: { name: 'east', nats: 'nats://127.0.0.1:4222', secret: 's'.repeat(64) },
};

test('by default a component has no privileges, and there is no proxy', () => {
  const { components, transferProxy } = read(component({}));
  expect([components[0]?.privileges, transferProxy?.port]).toEqual([undefined, false]);
  expect(read(on).transferProxy?.domain).toBe('proxy.localhost');
});

test.each([
  [component({ privileges: { presence: 'roster', roster: 'set' } }), 'needs the right to read rosters'],
  [component({ privileges: { rosterPush: true } }), 'needs the right to read rosters'],
  [component({ privileges: { message: 'both' } }), 'outgoing'],
  [component({ privileges: { iq: { 'urn:example': true } } }), 'both'],
  [component({ privileges: { rooster: 'both' } }), 'rooster is not a key'],
  [{ ...on, ...component({ domain: 'proxy.localhost' }) }, 'would serve proxy.localhost, which is taken'],
  [{ transferProxy: { port: 5000, domain: 'Rooms.localhost' } }, 'would serve rooms.localhost'],
  [{ transferProxy: { port: 5222 } }, 'and so is ports.c2s'],
  [{ ...on, domain: '127.0.0.1' }, 'needs transferProxy.domain'],
  [{ ...on, ...node }, 'needs transferProxy.address'],
])('%j is refused: %s', (settings, text) => {
  expect(() => read(settings)).toThrow(text);
});
