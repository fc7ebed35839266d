/** What `waystate serve --demo` is configured with, and what it refuses. @module */
import { Command } from 'commander';
import { expect, test } from 'vitest';
import { demoConfig } from '../../../src/config/config-demo.ts';
import type { Config } from '../../../src/config/config.ts';
import { addConfigOptions, configArguments } from '../../../src/config/options.ts';

function configOf(words: string, env: Readonly<Record<string, string>> = {}): Config {
  const command = addConfigOptions(new Command()).parse(words.split(' ').filter(Boolean), { from: 'user' });
  return demoConfig({ ...configArguments(command), env });
}

test('demo: it runs in memory, with a WebSocket and the inspector on loopback, and no other way in', () => {
  const config = configOf('');
  expect(config).toMatchObject({ memory: true, host: ['127.0.0.1'], inspector: { host: '127.0.0.1', port: 0 } });
  expect(Object.entries(config.ports).filter(([, port]) => port !== false)).toEqual([['http', 0]]);
  expect([config.console, config.httpHost, config.record.directory]).toEqual([undefined, undefined, undefined]);
  expect([config.registration, config.auth.anonymous, config.s2s.enabled]).toEqual([false, false, false]);
});

test('demo: its two ports and the level of the log can be chosen', () => {
  const config = configOf('--http-port 6280 --log-level debug --memory', { WAYSTATE__INSPECTOR__PORT: '6281' });
  expect(config).toMatchObject({ ports: { http: 6280 }, inspector: { port: 6281 }, logLevel: 'debug' });
});

test.each([
  '--host 0.0.0.0',
  '--domain example.org',
  '--data real',
  '--store postgres://localhost/real',
  '--record traces',
  '--config real.json',
  '--s2s-port 0',
  '--workers 2',
  '--open-registration',
  '--http-port off',
  '--inspector-port off',
])('demo: the option %s is refused by its name', (words) => {
  expect(() => configOf(words)).toThrow(`${words.split(' ')[0]} contradicts --demo`);
});

test.each([
  ['WAYSTATE__HOST', '0.0.0.0'],
  ['WAYSTATE__HTTP_HOST', '::'],
  ['WAYSTATE__DATA', 'real'],
  ['WAYSTATE__MEMORY', 'false'],
  ['WAYSTATE__STORE__URL', 'postgres://localhost/real'],
  ['WAYSTATE__HEALTH__PORT', '0'],
  ['WAYSTATE__TLS__KEY_FILE', 'real.key'],
])('demo: the variable %s is refused by its name', (name, value) => {
  expect(() => configOf('', { [name]: value })).toThrow(`${name} contradicts --demo`);
});

test('demo: a file that the environment names is refused before it is read', () => {
  const args = { file: 'missing.json', options: {}, flags: new Map(), env: { WAYSTATE__CONFIG: 'missing.json' } };
  expect(() => demoConfig(args)).toThrow('WAYSTATE__CONFIG contradicts --demo');
});
