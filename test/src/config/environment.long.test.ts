/** Settings from environment variables. @module */
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { configKeys } from '../../../src/config/config-schema.ts';
import { loadConfig } from '../../../src/config/config.ts';
import { environmentSources, variableOf } from '../../../src/config/environment.ts';
import { site } from '../cli/site.ts';

test('each key has a variable of its own, which can give its default and its examples', () => {
  expect(new Set([...configKeys.keys()].map(variableOf)).size).toBe(configKeys.size);
  for (const [key, node] of configKeys) {
    const values = node.properties === undefined && key !== '$schema' ? [node.default, ...(node.examples ?? [])] : [];
    for (const value of values.filter((each) => each !== undefined)) {
      const text = typeof value === 'string' ? value : JSON.stringify(value);
      const nested = key.split('.').reduceRight<unknown>((inner, name) => ({ [name]: inner }), value);
      expect(environmentSources({ [variableOf(key)]: text })[0]?.value, key).toEqual(nested);
    }
  }
});

test.each([
  [{ WAYSTATE__PORTS__C2S_TLS: 'off', WAYSTATE__PORTS__C2S: '6222' }, { ports: { c2s: 6222, c2sTls: false } }],
  [{ WAYSTATE__ADMINS: 'a@localhost, b@localhost' }, { admins: ['a@localhost', 'b@localhost'] }],
  [{ WAYSTATE__PROXY_PROTOCOL__TRUSTED_PROXIES: '10.0.0.0/8' }, { proxyProtocol: { trustedProxies: ['10.0.0.0/8'] } }],
  [{ WAYSTATE__CALLS__HOST: 'turn.localhost', WAYSTATE__CALLS__SECRET: '1234' }, { calls: { secret: '1234' } }],
  [{ WAYSTATE__STORE__URL: 'postgres://u:p@localhost/w' }, { store: { url: 'postgres://u:p@localhost/w' } }],
  [
    { WAYSTATE__DATA: 'off', WAYSTATE__DOMAIN: '' },
    { data: resolve('off'), domain: 'localhost' },
  ],
])('%j is read', (env, config) => {
  expect(loadConfig({ env })).toMatchObject(config);
});

test.each([
  [{ WAYSTATE__DOMIAN: 'a' }, 'WAYSTATE__DOMIAN sets no key. Did you mean WAYSTATE__DOMAIN?'],
  [{ WAYSTATE__PORTS_C2S: '1' }, 'Did you mean WAYSTATE__PORTS__C2S?'],
  [{ WAYSTATE__PORTS: '{}' }, 'Set each key of the group, such as WAYSTATE__PORTS__C2S.'],
  [{ WAYSTATE__STORE: 'postgres://localhost/w' }, 'Did you mean WAYSTATE__STORE__URL?'],
  [{ WAYSTATE__PORTS__C2S: '70000' }, 'WAYSTATE__PORTS__C2S is 70000; it must be a whole number'],
  [{ WAYSTATE__DOMAIN: '"example.org"' }, 'WAYSTATE__DOMAIN is "\\"example.org\\""; it must be a domain'],
  [{ WAYSTATE__ADMINS: 'a@localhost,b' }, 'WAYSTATE__ADMINS[1] is "b"; it must be an account'],
  [{ WAYSTATE__STORE__URL: 'postgres://u:hush@' }, 'WAYSTATE__STORE__URL is wrong; it must be a URL'],
  [{ WAYSTATE__TLS__KEY_FILE: 'key' }, 'WAYSTATE__TLS__KEY_FILE needs tls.certFile too'],
  [{ WAYSTATE__GROUPS: '['.repeat(100_000), WAYSTATE__WORKERS: '['.repeat(100_000) }, 'WAYSTATE__WORKERS is "[[['],
])('mistake %# is refused with the name of the variable', (env, message) => {
  expect(() => loadConfig({ env })).toThrow(message);
});

test('variables override the file, and options override them', () => {
  const { config: file } = site();
  writeFileSync(file, '{ "memory": true, "domain": "file.test", "ports": { "c2s": 1, "http": 1000, "https": 2000 } }');
  const env = { WAYSTATE__DATA: join(file, '../kept'), WAYSTATE__PORTS__C2S: '2', WAYSTATE__PORTS__HTTP: '1001' };
  expect(loadConfig({ file, env, options: { ports: { c2s: 3 } } })).toMatchObject({
    domain: 'file.test',
    memory: false,
    ports: { c2s: 3, http: 1001, https: 2000 },
  });
});

test('variables with single underscores change nothing, and are named only beside real settings', () => {
  const env = { WAYSTATE_DOMAIN: 'example.org', WAYSTATE_PORT: 'tcp://10.0.0.1:5222', WAYSTATE_PASSWORD: 'secret' };
  const warnings: string[] = [];
  const warn = (sentence: string) => warnings.push(sentence);
  expect([loadConfig({ env }, warn), warnings]).toEqual([loadConfig(), []]);
  expect(loadConfig({ env: { ...env, WAYSTATE__DATA: 'data' } }, warn).domain).toBe('localhost');
  expect(warnings).toEqual(['WAYSTATE_DOMAIN is ignored. Did you mean WAYSTATE__DOMAIN?']);
});

const ldap = { url: 'ldaps://ldap.test', base: 'o=people' };
const nodes = { nats: 'nats://nats.test', secret: 'a secret of the nodes, which is long enough' };
const besideFile = (settings: object, env: Record<string, string>) =>
  loadConfig({ file: site({ openRegistration: false, ...settings }).config, env });

test.each([
  [{ ldap }, { WAYSTATE__LDAP__SYNC: 'true' }, { ldap: { ...ldap, sync: true } }],
  [{ ldap: { base: 'o=people' } }, { WAYSTATE__LDAP__URL: ldap.url }, { ldap }],
  [{ ldap: { ...ldap, bindDn: 'cn=a' } }, { WAYSTATE__LDAP__BIND_PASSWORD_FILE: '/p' }, { ldap: { bindDn: 'cn=a' } }],
  [{ nodes, store: 'postgres://db.test/w' }, { WAYSTATE__NODES__NAME: 'east' }, { nodes: { name: 'east' } }],
  [{ calls: { host: 'turn.test' } }, { WAYSTATE__CALLS__SECRET: 'hush' }, { calls: { host: 'turn.test' } }],
  [{ tls: { certFile: '/c' } }, { WAYSTATE__TLS__KEY_FILE: '/k' }, { tls: { certFile: '/c', keyFile: '/k' } }],
])('the group of a file, %j, is completed by %j', (settings, env, expected) => {
  expect(besideFile(settings, env)).toMatchObject(expected);
});

test.each([
  [{ ldap: { url: ldap.url } }, { WAYSTATE__LDAP__SYNC: 'true' }, 'ldap lacks base'],
  [{ ldap: { ...ldap, url: 'http://ldap.test' } }, { WAYSTATE__LDAP__SYNC: 'true' }, ': ldap.url is not the address'],
  [{ components: [{ domain: 'irc.localhost' }] }, { WAYSTATE__COMPONENTS: '[{"secret":"a"}]' }, 'lacks domain'],
])('%j and %j are refused together: %s', (settings, env, message) => {
  expect(() => besideFile(settings, env)).toThrow(message);
});
