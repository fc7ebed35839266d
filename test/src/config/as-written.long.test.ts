/** Configurations, secrets and passwords as people write them. @module */
import { mkdirSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { ConfigError } from '../../../src/config/config-error.ts';
import { loadConfig, parseConfig } from '../../../src/config/config.ts';
import { choosePassword } from '../../../src/cli/terminal/password.ts';

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'waystate-written-'))));
afterEach(() => rmSync(folder, { recursive: true }));

function load(settings: object, options = {}) {
  const file = join(folder, 'c.json');
  writeFileSync(file, JSON.stringify(settings));
  const warnings: string[] = [];
  const config = loadConfig({ file, options, flags: new Map() }, (warning) => warnings.push(warning));
  return { config, warnings: warnings.map((warning) => warning.replaceAll(`${folder}/`, '')) };
}

describe('paths and URLs', () => {
  test('~ is the home directory, in every path and in an option', () => {
    mkdirSync(join(folder, '~/waystate'), { recursive: true });
    const { config, warnings } = load(
      { data: '~/waystate', groups: '~/groups.json', tls: { keyFile: '~/k.pem', certFile: '~c.pem' } },
      { record: { directory: '~' } },
    );
    expect([config.data, config.groups, config.tls.keyFile, config.record.directory]).toEqual(
      ['waystate', 'groups.json', 'k.pem', ''].map((name) => join(homedir(), name)),
    );
    expect([config.tls.certFile, warnings]).toEqual([join(folder, '~c.pem'), []]);
  });

  test('a folder named ~ that has data stays in use', () => {
    mkdirSync(join(folder, '~/waystate'), { recursive: true });
    writeFileSync(join(folder, '~/waystate/secret'), '');
    const { config, warnings } = load({ data: '~/waystate' });
    expect(config.data).toBe(join(folder, '~/waystate'));
    expect(warnings).toEqual([expect.stringContaining('c.json:1: data means ~/waystate, because a folder named ~')]);
  });

  test('spaces around a path stay, with a warning', () => {
    const { config, warnings } = load({ data: 'data ' });
    expect(config.data).toBe(join(folder, 'data '));
    expect(warnings).toEqual([
      expect.stringContaining('data has spaces around it, which are part of the path "data "'),
    ]);
  });

  test('spaces around a URL are removed', () => {
    const { config } = load({ files: { url: 'https://example.org/files ' }, webSocket: { url: ' wss://example.org' } });
    expect([config.files?.url, config.webSocket.url]).toEqual(['https://example.org/files', 'wss://example.org']);
  });
});

test.each([
  ['secret\r\n', 'secret', undefined],
  ['two words\n', 'two words', undefined],
  ['secret  \n', 'secret  ', 'has white space around it, which counts as part of it'],
  ['  \n', '  ', 'consists of white space only'],
  ['secret\r\n\r\n', 'secret', 'is followed by a blank line, which is ignored'],
])('a secret or password written as %j', async (text, password, fault) => {
  writeFileSync(join(folder, 's'), text);
  const { warnings } = load({
    ports: { component: 5347 },
    components: [{ domain: 'gate.localhost', secretFile: 's' }],
    store: { url: 'postgres://localhost/waystate', passwordFile: 's' },
  });
  const keys = fault === undefined ? [] : ['components[0].secretFile', 'store.passwordFile'];
  expect(warnings).toEqual(keys.map((key) => expect.stringContaining(`${key}: The secret in s ${fault}`) as unknown));
  const stdin = Readable.from([Buffer.from(text)]);
  const sources = { stdin, env: {}, terminal: { input: process.stdin, output: process.stderr } };
  expect(await choosePassword({ passwordStdin: true }, sources, 'juliet')).toEqual({
    password,
    generated: false,
    warning: fault && (expect.stringContaining(fault) as unknown),
  });
});

test.each([
  ['secret\n  \n', 'a second line with only white space'],
  ['secret\r\n\t\r\n\r\n', 'a second line with only white space'],
  ['secret\rsecond\r', 'a second line'],
  [' \nsecret\n', 'a blank first line'],
])('%j has %s: a secret keeps it, and the password of an account is refused', async (text, line) => {
  writeFileSync(join(folder, 's'), text);
  const { warnings } = load({
    ports: { component: 5347 },
    components: [{ domain: 'gate.localhost', secretFile: 's' }],
    store: { url: 'postgres://localhost/waystate', passwordFile: 's' },
    nodes: { name: 'verona', nats: 'nats://127.0.0.1', secretFile: 's' },
    ldap: { url: 'ldap://127.0.0.1', base: 'dc=example', bindDn: 'cn=admin', bindPasswordFile: 's' },
    calls: { host: 'turn.localhost', secretFile: 's' },
  });
  expect(warnings).toEqual(Array(5).fill(expect.stringContaining(`in s has ${line}, which counts as part of it`)));
  const terminal = { input: process.stdin, output: process.stderr };
  const sources = { stdin: Readable.from([Buffer.from(text)]), env: {}, terminal };
  expect(await choosePassword({ passwordStdin: true }, sources, 'juliet')).toEqual({
    complaint: `The password has ${line}, which is not allowed. Remove it.`,
  });
});

test.each([
  ['{"ports.c2s": 1}', '1: ports.c2s is not a key. Nest it: { "ports": { "c2s": ... } }.'],
  ['{"rooms": {"limits.occupants": 1}}', 'Nest it: { "rooms": { "limits": { "occupants": ... } } }.'],
  ['{"ports": {"c2s": 5223}}', '1: ports.c2s is 5223, and so is ports.c2sTls. Give each a port of its own.'],
  ['{"health": {"port": 5280}}', '1: health.port is 5280, and so is ports.http.'],
  [
    '{"groups": {"A": ["a@localhost",\n"a@localhost"]}}',
    '2: groups.A[1] is "a@localhost", which the list has already.',
  ],
  ['{"groups": {"A": ["juliet"]}}', 'groups.A[0] is "juliet"; it must be an account such as juliet@example.org or'],
  ['{\n  # a comment\n}', '2: the text here has a # (U+0023), which JSON does not allow. Begin a comment with //'],
  ['{ \u201cdomain\u201d: "a" }', 'has a curly quotation mark (U+201C), which JSON does not allow. Write a straight'],
  ['{ "domain": "a\u201d,\n}', '1: the text here has a curly quotation mark (U+201D)'],
  ["{ 'domain': 'a' }", 'has a single quotation mark (U+0027)'],
  ['{ "memory":\u00a0true }', 'has a no-break space (U+00A0), which JSON does not allow. Write an ordinary space'],
  ['{ \u200b"memory": true }', 'has an invisible character (U+200B)'],
  ['```json\n{}\n```', 'has a backtick (U+0060)'],
  ['{ memory: True }', 'Put keys and texts in double quotation marks'],
])('%j is refused with its cause', (text, message) => {
  expect(() => parseConfig(text, 'c.json')).toThrow(message);
});

test('those characters are fine in a text or a comment, and so is one port on two addresses', () => {
  const text =
    '{ "groups": { "#1\u00a0\u201cA\u201d": [] }, // # \u201c\n "host": "127.0.0.1", "httpHost": "127.0.0.2",';
  const { groups } = parseConfig(`${text} "ports": { "http": 5222 } }`, 'c.json');
  expect(groups).toEqual({ '#1\u00a0\u201cA\u201d': [] });
});

test.each([
  ['nested more than 32 levels deep', () => '['.repeat(5_000)],
  ['a key of more than 1024 characters', () => `{ "${'k'.repeat(1_000_000)}": 1 }`],
  ['the limit of 500000 values', () => `[${'1,'.repeat(600_000)}]`],
  ['k... is not a key', () => `{ "${'k'.repeat(1_000)}": 1 }`],
  ['k0 is not a key', () => `{ ${Array.from({ length: 50_000 }, (_, n) => `"k${n}": 1`).join()} }`],
])('a short refusal: %s', (message, make) => {
  expect(() => parseConfig(make(), 'c.json')).toThrow(new RegExp(`^(?=.{1,200}$).*${message}`));
});

test('a file of 200 MB is refused unread, and so is one without end', () => {
  const large = join(folder, 'large.json');
  writeFileSync(large, '');
  truncateSync(large, 200_000_000);
  for (const file of [large, '/dev/zero']) {
    const read = () => loadConfig({ file, options: {}, flags: new Map() });
    expect(read).toThrow(ConfigError);
    expect(read).toThrow('is larger than 8 MiB');
  }
});
