/** Logins against Debian's slapd. @module */
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { Attribute, Change, Client } from 'ldapts';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { checkLdap } from '../../../../src/server/check/ldap.ts';
import { parseConfig } from '../../../../src/config/config.ts';
import { createServer as createEmbedded } from '../../../../src/embedded/create-server.ts';
import { directoryOf } from '../../../../src/server/logins/start-ldap.ts';
import { waystate } from '../../cli/command-line.ts';
import { pair } from '../../../system/operators/pair.ts';
import { createAuthority } from '../../../system/peers/authority.ts';
import { closed, configWith, serve, stranger, tryPlain, verdict } from './served.ts';
import { dnOf, hasSlapd, manager, startSlapd, suffix } from './slapd.ts';

const accepted = { ids: [expect.stringMatching(/^entryuuid=/)], password: [] };

const people = [
  ['juliet', 'balcony'],
  ['Romeo', 'x² + ª\u00a0& <more>'],
  ["Mary O'Brien", 'mary'],
  ['jürgen(it)*,=+\\x', 'jürgen'],
  ['twin', 'twin'],
  ['twin', 'twin'],
  ['leaver', 'leaver'],
] as const;

const entryOf = (uid: string, line: string) =>
  `dn: uid=${uid},${suffix}\nobjectClass: inetOrgPerson\ncn: x\nsn: x\nuid: ${uid}\nuserPassword: secret\n${line}\n`;
const withPolicy = {
  settings: `overlay ppolicy\nppolicy_default "cn=policy,${suffix}"`,
  entries: [
    `dn: cn=policy,${suffix}\nobjectClass: device\nobjectClass: pwdPolicy\ncn: policy\n`
      + 'pwdAttribute: 2.5.4.35\npwdMustChange: TRUE\npwdMaxAge: 86400\npwdExpireWarning: 86400\n',
    entryOf('reset', 'pwdReset: TRUE'),
    entryOf('expired', 'pwdChangedTime: 20010101000000Z'),
    entryOf('warned', `pwdChangedTime: ${new Date(Date.now() - 60_000).toISOString().replace(/[-:T]|\.\d+/g, '')}`),
    entryOf('german', 'ou;lang-de: Vertrieb'),
  ],
};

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
  beforeAll(async () => void (slapd = await startSlapd(people, withPolicy)), 60_000);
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
    expect(await check('juliet', '')).toBe('refused');
    expect(await tryPlain((await served()).address, 'juliet', '')).toBe('malformed-request');
  });

  test('special characters in a name are part of the name, and one entry has one account', async () => {
    const { address } = await served();
    expect(await tryPlain(address, 'mary\\20o\\27brien', 'mary')).toBe('success');
    expect(await tryPlain(address, ...people[3])).toBe('success');
    for (const name of ['*', 'jul*', 'juliet)(uid=*', '\\6auliet', '\\20juliet', 'juliet\\20'])
      expect([name, await check(name, 'balcony')]).toEqual([name, 'refused']);
    expect(await check('mary\\20\\20o\\27brien', 'mary')).toBe('refused');
    expect(await check('twin', 'twin')).toBe('refused');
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
      expect([await admits(`(uid=${value})`), await admits(`(!(uid=${value}))`)]).toEqual([accepted, 'refused']);
    },
  );

  test('an escape that is no UTF-8 matches no text, and its negation admits nobody', async () => {
    const whole = 'j\\fcrgen\\28it\\29\\2a,=+\\5cx';
    // The settings write their files anew, so they must not be made while another check reads those.
    const ldap = configWith(settingsWith()).ldap!;
    const verdictOf = async (filter: string) => {
      const directory = await directoryOf({ ...ldap, filter });
      return directory.check(...people[3], AbortSignal.timeout(30_000));
    };
    const filters = [`(uid=${whole})`, `(!(uid=${whole}))`];
    expect(await Promise.all(filters.map(verdictOf))).toEqual(['refused', 'refused']);
  });

  test.each(['(2.5.4.11=Vertrieb)', '(ou;lang-de=Vert*)', '2.5.4.11;lang-de=*', '(2.5.4.11:2.5.13.5:=Vertrieb)'])(
    'the filter %s, with an OID or an option, selects its entry (RFC 4512 §2.5)',
    async (filter) => {
      const directory = await directoryOf(configWith(settingsWith({ filter })).ldap!);
      const verdictOf = (name: string) => directory.check(name, 'secret', AbortSignal.timeout(30_000));
      expect([await verdictOf('german'), await verdictOf('warned')]).toEqual([accepted, 'refused']);
    },
  );

  test('a password that must be changed opens nothing, and only its owner learns why', async () => {
    const { address } = await served();
    for (const name of ['reset', 'expired']) {
      expect(await tryPlain(address, name, 'secret')).toBe('credentials-expired');
      expect(await check(name, 'wrong')).toBe('refused');
    }
    expect(await tryPlain(address, 'warned', 'secret')).toBe('success');
  });

  test('no command reports that it has changed a password', async () => {
    const settings = { ...closed, ...settingsWith(), admins: ['juliet@localhost'] };
    const { address, config } = await serve(configWith(settings));
    const juliet = await session(address, 'juliet', 'balcony');
    async function command(name: string, accountjid: string) {
      const ask = (attributes: string, content = '') =>
        juliet.ask(
          '<iq type="set" id="c" to="localhost"><command xmlns="http://jabber.org/protocol/commands" '
            + `node="http://jabber.org/protocol/admin#${name}" ${attributes}>${content}</command></iq>`,
        );
      const fields = Object.entries({ accountjid, password: 'a new password' }).map(
        ([field, value]) => `<field var="${field}"><value>${value}</value></field>`,
      );
      const { sessionid } = (await ask('')).getChild('command')!.attrs;
      return String(
        await ask(`sessionid="${sessionid}"`, `<x xmlns="jabber:x:data" type="submit">${fields.join('')}</x>`),
      );
    }
    expect(await command('change-user-password', 'juliet@localhost')).toMatch(/error.*has to be set there/);
    expect(await command('add-user', 'paris@localhost')).toMatch(/warn.*Created.*has to be set there/);

    // The first command line has the key, and a data directory without a server. The second has only the server's.
    const file = slapd.file('waystate.json', JSON.stringify({ ...settingsWith(), data: configWith().data }));
    for (const place of [
      ['--config', file],
      ['--data', config.data],
    ]) {
      const { stderr, code } = await waystate(['account', 'passwd', 'juliet@localhost', '--generate', ...place]);
      expect([code, stderr]).toEqual([1, expect.stringContaining('has to be set there')]);
    }
    expect(verdict(await juliet.ask('<iq type="get" id="p"><ping xmlns="urn:xmpp:ping"/></iq>'))).toBe('result');

    const ports = { c2s: false, c2sTls: false, http: false, https: false } as const;
    const embedded = await createEmbedded({ memory: true, ports, logLevel: 'silent', ldap: settingsWith().ldap });
    onTestFinished(() => embedded.stop());
    await embedded.accounts.create('juliet');
    // Released programs call this to end the sessions of an account.
    expect(await embedded.accounts.setPassword('juliet', 'new')).toBe(true);
  });

  test.each([{ filter: '(ou=ofice)' }, { attribute: 'mail' }])(
    'with %j nobody matches, which is said',
    async (ldap) => {
      const [finding] = await checkLdap(configWith(settingsWith(ldap)));
      expect(`${finding?.level} ${finding?.text}`).toMatch(/^error .*no entry in ldap\.base matches/);
      expect(JSON.stringify((await served(ldap)).log.lines)).toMatch(/nobody can log in .*no entry/);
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
