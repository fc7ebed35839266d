/** The key `domains`: what an entry shares, inherits and keeps to itself, and which entries are refused. @module */
import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { domainsOf, inheritedKeys, sharedKeys } from '../../../src/config/config-domains.ts';
import { configSchema } from '../../../src/config/config-schema.ts';
import { loadConfig, parseConfig } from '../../../src/config/config.ts';
import { configOf } from '../../../src/embedded/options.ts';

const parse = (settings: object) =>
  parseConfig(JSON.stringify({ domain: 'example.org', ...settings }, undefined, 1), 'config.json');
const club = (entry: object, top: object = {}) => domainsOf(parse({ ...top, domains: { 'club.example': entry } }))[1]!;

test('the first domain is the same with and without further ones', () => {
  const top = { admins: ['ann@example.org'], offline: { limit: 7 } };
  expect(domainsOf(parse({ ...top, domains: { 'club.example': {} } }))[0]).toEqual(parse(top));
  expect(parse({ ...top, domains: {} })).toEqual(parse(top));
  expect(parse(top)).not.toHaveProperty('domains');
});

test('an entry shares the keys of the process, and inherits those that it does not give', () => {
  const top = { domain: 'localhost', ports: { c2s: 5000 }, offline: { limit: 7, days: 99 }, data: 'all' };
  expect(club({ offline: { limit: 8 } }, top)).toMatchObject({
    domain: 'club.example',
    host: parse(top).host,
    ports: { c2s: 5000 },
    offline: { limit: 8, days: 99 },
    rooms: { domain: 'rooms.club.example' },
    data: resolve('all/domains/club.example'),
  });
});

test('an entry inherits no people, logins, code or secrets', () => {
  const ports = { component: 5347 };
  const top = {
    admins: ['ann@example.org'],
    jwt: { issuer: 'app', audience: 'chat', algorithms: ['HS256'], secret: 'x'.repeat(32) },
    auth: { anonymous: true },
    plugins: ['plugin.js'],
    components: [{ domain: 'irc.example.org', secret: 'secret' }],
    webhooks: { url: 'https://app.example.org/hook', secret: `whsec_${'A'.repeat(44)}` },
    console: { port: 5284 },
    archiveOnly: ['bot@example.org'],
  };
  const { components } = top;
  expect(club({}, { ...top, ports })).toEqual(club({}, { ports, components }));
  expect(club({}, { ports, components }).components).toEqual([]);
  expect(Object.keys(configSchema.properties!)).toEqual(expect.arrayContaining([...sharedKeys, ...inheritedKeys]));
});

test('a port opens if any domain needs it', () => {
  const component = { domain: 'irc.club.example', secret: 'secret' };
  const entry = { s2s: { enabled: true }, components: [component] };
  const all = domainsOf(parse({ s2s: { enabled: false }, ports: { component: 5347 }, domains: { 'b.test': entry } }));
  expect(all.map(({ ports, s2s }) => [ports.s2s, ports.component, s2s.enabled])).toEqual([
    [5269, 5347, false],
    [5269, 5347, true],
  ]);
});

test.for([
  ['Club.Example', 'club.example', 'club.example'],
  ['club.example.', 'club.example', 'club.example'],
  ['Bücher.example', 'bücher.example', 'xn--bcher-kva.example'],
  ['xn--bcher-kva.example', 'bücher.example', 'xn--bcher-kva.example'],
])('the entry %s is the domain %s', ([name, domain, folder]) => {
  const [, config] = domainsOf(parse({ domains: { [name!]: { admins: [`Ann@${name}`] } } }));
  expect(config).toMatchObject({ domain, admins: [`ann@${domain}`], data: resolve('data/domains', folder!) });
});

test("siblingServices names services of the server's other domains", () => {
  expect(club({ siblingServices: ['Rooms.example.org.'] }).siblingServices).toEqual(['rooms.example.org']);
});

const database = 'postgres://waystate@localhost/first';
const inClub = (entry: unknown, top: object = {}) => ({ ...top, domains: { 'club.example': entry } });
const many = Object.fromEntries(Array.from({ length: 101 }, (_, index) => [`d${index}.test`, {}]));

test.for<[string, object]>([
  [':3: domains is wrong; it must be an object with, for each domain', { domains: ['club.example'] }],
  [':4: domains["club.example"] is wrong; it must be an object', inClub(true)],
  [':4: domains["a b"] has an invalid name', { domains: { 'a b': {} } }],
  [':5: domains["B.test."] is the same domain as b.test', { domains: { 'b.test': {}, 'B.test.': {} } }],
  [':4: domains["Example.org"] is the first domain', { domains: { 'Example.org': {} } }],
  ['serves rooms.example.org, and so does example.org', { domains: { 'rooms.example.org': {} } }],
  ['serves upload.example.org, and so does example.org', inClub({ rooms: { domain: 'upload.example.org' } })],
  [':5: domains["club.example"].ports is the same for all domains', inClub({ ports: { c2s: 1 } })],
  [`].data can't be set`, inClub({ data: 'elsewhere' })],
  [`].domain can't be set`, inClub({ domain: 'club.example' })],
  [`].domains can't be nested`, inClub({ domains: {} })],
  [':5: domains["club.example"].admin is not a key. Did you mean admins?', inClub({ admin: [] })],
  [':6: domains["club.example"].offline.limit is "x"', inClub({ offline: { limit: 'x' } })],
  ['].admins[0] is no account of club.example', inClub({ admins: ['ann@example.org'] })],
  ['needs a PostgreSQL database of its own', inClub({}, { store: database })],
  ['].store is the database of example.org', inClub({ store: `${database}?sslmode=disable` }, { store: database })],
  ['].console.port is 5284, which example.org uses', inClub({ console: { port: 5284 } }, { console: { port: 5284 } })],
  ['].console.port is 5222, and so is ports.c2s', inClub({ console: { port: 5222 } }, { host: '127.0.0.1' })],
  [
    'shares the origin of a console with example.org',
    inClub({ console: { url: 'https://a.test:1' } }, { files: { url: 'https://a.test:1/files' } }),
  ],
  ['].components needs ports.component too', inClub({ components: [{ domain: 'irc.test', secret: 'secret' }] })],
  ['ports.component needs components too', inClub({}, { ports: { component: 5347 } })],
  ['].siblingServices[0] is no service of', inClub({ siblingServices: ['rooms.club.example'] })],
  ['domains["d100.test"] is more than the limit of 100', { domains: many }],
])('a wrong entry is refused: %s', ([message, settings]) => {
  expect(() => parse(settings)).toThrow(message);
});

test("the error's key has the entry, and its message no secret", () => {
  const key = 'domains["club.example"].jwt.secret';
  const refuse = () => parse(inClub({ jwt: { issuer: 'app', audience: 'chat', secret: 123_456 } }));
  expect(refuse).toThrow(expect.objectContaining({ key, message: expect.not.stringContaining('123456') }));
});

test('a variable may list the domains, and a warning names its domain', () => {
  const warnings: string[] = [];
  const env = { WAYSTATE__DOMAINS: '{"b.test": {"files": {"maxBytes": 9, "accountBytes": 8}}}' };
  const options = { offline: { asideDays: 9, days: 7 } };
  expect(loadConfig({ env, options }, (sentence) => warnings.push(sentence)).domains).toHaveLength(1);
  expect(warnings).toEqual([expect.stringMatching(/^offline/), expect.stringMatching(/^b.test: files.maxBytes/)]);
});

test('createServer serves one domain', () => {
  expect(() => configOf(inClub({}) as object, { store: undefined }, () => {})).toThrow('domains is for waystate serve');
});
