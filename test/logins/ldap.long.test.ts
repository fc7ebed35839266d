/** Logins against Debian's slapd. @module */
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { Attribute, Change, Client } from 'ldapts';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { checkLdap } from '../../src/cli/check/ldap.ts';
import { parseConfig } from '../../src/config/config.ts';
import { directoryOf } from '../../src/server/start-ldap.ts';
import { pair } from '../operators/pair.ts';
import { createAuthority } from '../peers/authority.ts';
import { closed, configWith, serve, stranger, tryPlain, verdict } from './served.ts';
import { dnOf, hasSlapd, manager, startSlapd, suffix } from './slapd.ts';

const people = [
  ['juliet', 'balcony'],
  ['Romeo', 'x² + ª\u00a0& <more>'],
  ["Mary O'Brien", 'mary'],
  ['jürgen(it)*,=+\\x', 'jürgen'],
  ['twin', 'twin'],
  ['twin', 'twin'],
  ['leaver', 'leaver'],
] as const;

test.runIf(process.env['WAYSTATE_REQUIRE_ALL'])('slapd is installed', () => expect(hasSlapd).toBe(true));

test.each([
  [{ ldap: { url: 'https://localhost', base: suffix } }, 'is not the address of a directory'],
  [{ ldap: { url: 'ldap://localhost' } }, 'lacks base'],
  [{ ldap: { url: 'ldap://localhost', base: suffix, bindDn: 'cn=a' } }, 'needs ldap.bindPasswordFile'],
  [{ ldap: { url: 'ldap://localhost', base: suffix }, registration: true }, 'contradicts registration'],
  [{ ldap: { url: 'ldap://localhost', base: suffix }, auth: { mechanisms: ['SCRAM-SHA-1'] } }, 'needs the mechanism'],
])('the configuration %j is refused', (settings, message) => {
  expect(() => parseConfig(JSON.stringify(settings), 'a.json')).toThrow(message);
});

describe.skipIf(!hasSlapd)("with Debian's slapd (skipped where it is not installed)", () => {
  let slapd: Awaited<ReturnType<typeof startSlapd>>;
  beforeAll(async () => void (slapd = await startSlapd(people)), 60_000);
  afterAll(() => slapd.remove());

  const settingsWith = (ldap: object = {}) => ({
    ldap: {
      url: slapd.urls.ldaps,
      base: suffix,
      bindDn: manager.dn,
      bindPasswordFile: slapd.file('password', `\ufeff${manager.password}\r\n`),
      caFile: slapd.file('ca.pem', slapd.authority),
      filter: '(!(employeeType=disabled))',
      timeoutMs: 30_000,
      ...ldap,
    },
    groups: { Colleagues: ['@all'] },
  });
  const served = (ldap?: object) => serve(configWith(settingsWith(ldap)));
  const check = async (name: string, password: string) =>
    (await directoryOf(configWith(settingsWith()).ldap!)).check(name, password, AbortSignal.timeout(30_000));

  async function session(address: string, name: string, password: string) {
    const client = await stranger(address);
    expect(await client.plain(name, password)).toBe('success');
    await client.connection.ask('<iq type="set" id="b"><bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"/></iq>');
    return client.connection;
  }

  test.each(['ldaps', 'ldap'] as const)('%s: the directory decides, and PLAIN is all there is', async (scheme) => {
    const { address, log } = await served({ url: slapd.urls[scheme] });
    const { mechanisms, features } = await stranger(address);
    expect(mechanisms).toEqual(['PLAIN']);
    expect(String(features)).not.toMatch(/urn:xmpp:fast|register/);
    expect(await tryPlain(address, 'juliet', 'wrong')).toBe('not-authorized');
    expect(await tryPlain(address, 'nobody', 'balcony')).toBe('not-authorized');
    const juliet = await session(address, 'Juliet', 'balcony');
    const change = '<query xmlns="jabber:iq:register"><username>juliet</username><password>new</password></query>';
    expect(verdict(await juliet.ask(`<iq type="set" id="p">${change}</iq>`))).toBe('service-unavailable');
    expect(JSON.stringify(log.lines)).not.toMatch(/balcony|manager secret|nobody can log in/);
  });

  test('the first login creates the account, which joins its groups at every node', async () => {
    const { east, west } = await pair({ ...closed, ...settingsWith() });
    const juliet = await session(east.server.addresses.c2sTls!, ...people[0]);
    await juliet.ask('<iq type="get" id="r"><query xmlns="jabber:iq:roster"/></iq>');
    await session(west.server.addresses.c2sTls!, ...people[1]);
    expect(String(await juliet.element())).toContain('jid="romeo@localhost"');
  });

  test('an empty password is refused, although this directory accepts such a bind', async () => {
    const client = new Client({ url: slapd.urls.ldaps, tlsOptions: { ca: slapd.authority } });
    await client.bind(dnOf(0), '');
    await client.unbind();
    expect(await check('juliet', '')).toBe(false);
    expect(await tryPlain((await served()).address, 'juliet', '')).toBe('malformed-request');
  });

  test('special characters in a name are part of the name, and one entry has one account', async () => {
    const { address } = await served();
    expect(await tryPlain(address, 'mary\\20o\\27brien', 'mary')).toBe('success');
    expect(await tryPlain(address, ...people[3])).toBe('success');
    for (const name of ['*', 'jul*', 'juliet)(uid=*', '\\6auliet', '\\20juliet', 'juliet\\20'])
      expect([name, await check(name, 'balcony')]).toEqual([name, false]);
    expect(await check('mary\\20\\20o\\27brien', 'mary')).toBe(false);
    expect(await check('twin', 'twin')).toBe(false);
  });

  test('a user whom the directory disables is refused at the next login; nothing is left to log in with', async () => {
    const { config, address, stop } = await served();
    expect(await tryPlain(address, 'leaver', 'leaver')).toBe('success');
    const client = new Client({ url: slapd.urls.ldaps, tlsOptions: { ca: slapd.authority } });
    await client.bind(manager.dn, manager.password);
    const modification = new Attribute({ type: 'employeeType', values: ['disabled'] });
    await client.modify(dnOf(6), new Change({ operation: 'add', modification }));
    await client.unbind();
    expect(await tryPlain(address, 'leaver', 'leaver')).toBe('not-authorized');
    await stop();
    const without = await serve(configWith({ data: config.data }));
    expect(await tryPlain(without.address, 'leaver', 'leaver')).toBe('not-authorized');
  });

  test('a directory that is not trusted, or refuses the server, lets nobody in, and the log says why', async () => {
    const caFile = slapd.file('other.pem', (await createAuthority()).cert);
    const byAddress = (url: string) => url.replace('localhost', '127.0.0.1');
    for (const [settings, reason] of [
      [{ caFile }, 'certificate'],
      [{ caFile, url: slapd.urls.ldap }, 'certificate'],
      [{ url: byAddress(slapd.urls.ldaps) }, 'altnames'],
      [{ url: byAddress(slapd.urls.ldap) }, 'altnames'],
      [{ url: slapd.urls.ldap, startTls: false }, 'ConfidentialityRequired'],
      [{ bindDn: dnOf(0) }, 'refuses ldap.bindDn'],
      [{ base: `ou=none,${suffix}` }, 'refuses the search'],
    ] as const) {
      const { address, log, stop } = await served(settings);
      expect(await tryPlain(address, 'juliet', 'balcony')).toBe('temporary-auth-failure');
      expect(log.lines.find(({ sentence }) => sentence.startsWith('nobody can log in'))?.sentence).toContain(reason);
      await stop();
    }
    await expect(served({ filter: '(uid=' })).rejects.toThrow('ldap.filter is not an LDAP filter');
  });

  test.each(['j\\c3\\bcrgen*', 'jürgen\\28it\\29\\2a,=+\\5cx', 'j\\C3\\BCrgen\\28it\\29\\2a,=+\\5cx'])(
    'a filter with %s means the entry with an umlaut (RFC 4515 §3)',
    async (value) => {
      const admits = async (filter: string) => {
        const directory = await directoryOf(configWith(settingsWith({ filter })).ldap!);
        return directory.check(...people[3], AbortSignal.timeout(30_000));
      };
      expect([await admits(`(uid=${value})`), await admits(`(!(uid=${value}))`)]).toEqual([true, false]);
    },
  );

  test('waystate check tries the search', async () => {
    expect(await checkLdap(configWith(settingsWith()))).toMatchObject([{ level: 'ok' }]);
    const [finding] = await checkLdap(configWith(settingsWith({ bindDn: dnOf(0) })));
    expect(`${finding?.level} ${finding?.text}`).toMatch(/^error .*refuses ldap\.bindDn/);
  });

  test('while the directory is down, logins fail as temporary and sessions go on', async () => {
    const { address } = await served();
    const juliet = await session(address, 'juliet', 'balcony');
    await slapd.stop();
    expect(await tryPlain(address, 'juliet', 'balcony')).toBe('temporary-auth-failure');
    expect(verdict(await juliet.ask('<iq type="get" id="p"><ping xmlns="urn:xmpp:ping"/></iq>'))).toBe('result');
    await slapd.start();
    expect(await tryPlain(address, 'juliet', 'balcony')).toBe('success');
  });

  test('a directory that never answers gets no password, and the login ends at the timeout', async () => {
    let heard = '';
    const silent = createServer((socket) =>
      socket.on('data', (bytes) => (heard += String(bytes))).on('error', () => {}),
    );
    await once(silent.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void silent.close());
    const { address } = await served({
      url: `ldap://127.0.0.1:${(silent.address() as AddressInfo).port}`,
      timeoutMs: 200,
    });
    expect(await tryPlain(address, 'juliet', 'balcony')).toBe('temporary-auth-failure');
    expect(heard).not.toMatch(/balcony|manager/);
  });
});
