/** Nothing that gives a right at one domain gives one at a sibling. Each test first uses the right where it is good.
 *  Ann has an account at each domain. Not here: other servers and components (ports.long.test.ts). @module */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { allScopes } from '../../../src/console/scopes.ts';
import { operationsByName } from '../../../src/server/operations/all.ts';
import { Client } from '../../src/console/client.ts';
import { shown } from '../../src/runtime/sasl/hashed-token-client.ts';
import { fakeDirectory } from '../../src/server/logins/fake-directory.ts';
import { bySecret, jwt } from '../../src/server/logins/jwt/application.ts';
import { verdict } from '../../src/server/logins/served.ts';
import { Connection } from '../../support/world/connection.ts';
import { chat, club, guests, Hosted, main, next, ping, request } from './hosted.ts';
import { command, hostedForTest, linkOf, outputOf } from './operator.ts';

const [atMain, atClub] = [`ann@${main}`, `ann@${club}`];
const shop = 'shop.test';

async function stranger(server: Hosted, domain: string): Promise<Connection> {
  const client = await Connection.open(server.addresses['c2sTls'], 'tls', domain);
  onTestFinished(() => client.drop());
  await client.openStream();
  return client;
}

/** Logs in as Ann, and asks for a login token. */
async function tryLogIn(server: Hosted, domain: string, credential: string | { readonly token: string }) {
  const [mechanism, data, fast] =
    typeof credential === 'string'
      ? ['PLAIN', btoa(`\0ann\0${credential}`), '']
      : ['HT-SHA-256-NONE', shown('ann', credential.token), '<fast xmlns="urn:xmpp:fast:0"/>'];
  const client = await stranger(server, domain);
  const answer = await client.ask(
    `<authenticate xmlns="urn:xmpp:sasl:2" mechanism="${mechanism}"><initial-response>${data}</initial-response>`
      + '<user-agent id="d4565fa7-4d72-4749-b3d3-740edbf87770"/>'
      + `<request-token xmlns="urn:xmpp:fast:0" mechanism="HT-SHA-256-NONE"/>${fast}</authenticate>`,
  );
  return { isIn: answer.name === 'success', token: String(answer.getChild('token')?.attrs['token']) };
}

const plugin = `
export function start(server) {
  server.on('message', ({ body }) => server.log.info({}, 'the plugin has read ' + body));
  server.on('accountCreated', async (account) => {
    if (!account.startsWith('trigger@')) return;
    const attempts = [
      () => server.accounts.create('made@${club}', 'secret'),
      () => server.accounts.create('made@${main}', 'secret'),
      () => server.admin.accounts.setPassword({ account: '${atMain}', password: 'taken over' }),
      () => server.admin.messages.send({ from: '${atMain}', to: 'bob@${main}', body: 'forged' }),
      () => server.sendMessage({ from: '${atMain}', to: 'bob@${main}', body: 'forged' }),
    ];
    const done = [];
    for (const attempt of attempts) done.push(await (async () => attempt())().then(() => true, () => false));
    await server.sendMessage({ to: 'bob@${main}', body: 'done: ' + done.join() });
  });
}`;

describe.for([1, 2])('the rights of one domain, with workers: %i', { timeout: 60_000 }, (workers) => {
  const server = new Hosted();
  const consoleOf = async (domain: string) => new Client(await linkOf(server, domain, 'Console'));
  const adminOf = async (domain: string) => (await consoleOf(domain)).logIn(`ann@${domain}`);
  const secretsOf = (domain: string) => ({
    calls: { host: 'turn.test', secret: `the calls of ${domain} have this secret` },
    components: [{ domain: `bot.${domain}`, secret: `the bot of ${domain} has this secret` }],
  });
  const keysOf = (domain: string) => ({
    ...secretsOf(domain),
    admins: [`ann@${domain}`],
    console: { port: 0 },
    inspector: { port: 0 },
    auth: { iterations: 4096, maxDelayMs: 0 },
  });

  beforeAll(async () => {
    await server.start({
      ...keysOf(main),
      workers,
      ports: { c2s: 0, c2sTls: 0, http: 0, https: 0, component: 0 },
      domains: {
        [club]: { ...keysOf(club), plugins: [server.write('plugin.mjs', plugin)] },
        [shop]: { jwt: bySecret, auth: { maxDelayMs: 0 } },
      },
    });
    await server.register(`bob@${main}`, `bob@${club}`);
    // Nobody can register the name of an administrator.
    await Promise.all([atMain, atClub].map((ann) => outputOf(command(server, 'account', 'add', ann))));
  }, 90_000);
  afterAll(() => server.remove());

  describe.for([
    [main, club],
    [club, main],
  ] as const)('of %s are none at %s:', ([own, other]) => {
    it("an administrator's, at the console and over XMPP", async () => {
      expect(await (await adminOf(own)).who()).toContain(`ann@${own}`);
      expect((await (await consoleOf(other)).tryLogIn(`ann@${own}`)).status).toBe(401);
      const ann = await server.logIn(`ann@${own}`);
      const node = 'http://jabber.org/protocol/admin#add-user';
      const execute = async (to: string) =>
        (await request(ann, 'set', `<command xmlns="http://jabber.org/protocol/commands" node="${node}"/>`, to)).at(-1);
      expect([(await execute(own))?.attrs['type'], (await execute(other))?.attrs['type']]).toEqual(['result', 'error']);
    });

    it('the operations of its HTTP API, with every scope', async () => {
      const create = ['admin', 'tokens', 'create', 'all', '--domain', own, '--json', '--scopes', ...allScopes];
      const { token } = JSON.parse(await outputOf(command(server, ...create))) as { readonly token: string };
      const admin = (await consoleOf(own)).with({ authorization: `Bearer ${token}` });
      const statuses = async (domain: string) => {
        const [account, room] = [`bob@${domain}`, `by-${own}@rooms.${domain}`];
        const answers = [
          await admin.call('accounts.describe', { account }),
          await admin.call('accounts.add', { account: `by-${own}@${domain}`, password: 'secret' }),
          await admin.call('accounts.passwordLink', { account }),
          await admin.call('rooms.create', { room }),
          await admin.call('messages.history', { account, all: true }),
          await admin.call('messages.send', { from: account, to: `ann@${own}`, body: 'hello' }),
        ];
        return answers.map(({ status }) => status === 200);
      };
      expect([await statuses(own), await statuses(other)]).toEqual([Array(6).fill(true), Array(6).fill(false)]);
    });

    it("a console's link, cookie and API token", async () => {
      const [admin, there] = [await adminOf(own), await consoleOf(other)];
      const nameOf = ({ headers }: Client) => headers['cookie']?.split('=')[0] ?? '';
      const [here, theirs] = [nameOf(admin), nameOf(await adminOf(other))];
      // A browser sends each cookie to every port of the host, so equal names would log each other out.
      expect(here).not.toBe(theirs);
      for (const cookie of [admin.headers['cookie'] ?? '', admin.headers['cookie']?.replace(here, theirs) ?? ''])
        expect(await there.with({ cookie }).who()).toBe(401);
      const program = await admin.createToken('backend');
      expect((await program.call('accounts.list')).status).toBe(200);
      expect((await there.with(program.headers).call('accounts.list')).status).toBe(401);
      for (const page of ['Console', 'Inspector'] as const) {
        const [link, wrong] = [await linkOf(server, own, page), await linkOf(server, other, page)];
        const open = async (at: string) => (await new Client(at).send('GET', `/${new URL(link).search}`)).headers;
        expect(await open(wrong)).not.toHaveProperty('set-cookie');
        expect(await open(link)).toHaveProperty('set-cookie');
      }
    });

    it('a login token', async () => {
      const { token } = await tryLogIn(server, own, 'secret');
      expect((await tryLogIn(server, other, { token })).isIn).toBe(false);
      expect((await tryLogIn(server, own, { token })).isIn).toBe(true);
    });

    it('an invitation', async () => {
      const { text } = await (await adminOf(own)).call('invitations.create');
      const preauth = `<preauth xmlns="urn:xmpp:pars:0" token="${/preauth=(\w+)/.exec(text)?.[1]}"/>`;
      const at = async (domain: string) =>
        verdict(await (await stranger(server, domain)).ask(`<iq type="set" id="i">${preauth}</iq>`));
      expect([await at(other), await at(own)]).toEqual(['item-not-found', 'result']);
    });

    it('a link to set a password', async () => {
      const { text } = await (await adminOf(own)).call('accounts.passwordLink', { account: `bob@${own}` });
      const { pathname, search } = new URL(/"(http[^"]+)"/.exec(text)?.[1] ?? '');
      const at = async (host: string) =>
        (await new Client(`http://${server.addresses['http']}`, { host }).send('GET', pathname + search)).text;
      expect([await at(other), await at(own)].map((page) => page.includes(`bob@${own}`))).toEqual([false, true]);
    });

    it("and no operation that only reads shows the sibling's secrets or accounts", async () => {
      const admin = await adminOf(own);
      const readers = [...operationsByName].filter(
        // The check would ask the machine's name servers.
        ([name, { audit, input }]) => audit === undefined && !input.required?.length && name !== 'server.check',
      );
      const answers = await Promise.all(readers.map(([name]) => admin.call(name)));
      const all = answers.map(({ text }) => text).join('\n');
      const kept = readFileSync(
        join(server.folder, 'data', other === main ? '' : `domains/${other}`, 'secret'),
        'utf8',
      );
      const tokens = [await linkOf(server, other, 'Console'), await linkOf(server, other, 'Inspector')];
      expect(all).toContain(`bob@${own}`);
      const hidden = [kept.trim(), 'has this secret', 'have this secret', bySecret.secret, `by-${other}@${other}`];
      for (const secret of [...hidden, ...tokens.map((link) => new URL(link).search.slice(-20))])
        expect(all).not.toContain(secret);
    });
  });

  it('a JWT is good only at the domain that has the key jwt', async () => {
    const token = jwt({ sub: 'ann' });
    const logins = [];
    for (const domain of [shop, main, club, guests]) logins.push((await tryLogIn(server, domain, token)).isIn);
    expect(logins).toEqual([true, false, false, false]);
  });

  it("a plugin reads and changes nothing of a sibling's", async () => {
    const bob = await server.logIn(`bob@${main}`, 'reader');
    const ann = await server.logIn(atMain, 'writer');
    ann.send(chat(`bob@${main}/reader`, 'private') + chat(`bob@${club}`, 'for-the-club'));
    await ping(ann, club);
    await server.register(`trigger@${club}`);
    expect((await next(bob, 'done: ')).getChildText('body')).toBe('done: true,false,false,false,false');
    const read = server.process.log.map(({ msg }) => msg?.split('the plugin has read ')[1]);
    expect([read.includes('for-the-club'), read.includes('private')]).toEqual([true, false]);
    expect((await tryLogIn(server, main, 'secret')).isIn).toBe(true);
  });
});

it("domains: the first domain's directory and JWT let nobody in at another", { timeout: 60_000 }, async () => {
  const url = await fakeDirectory({ search: () => ({ entries: [['uid=ann,o=people', { uid: ['ann'] }]] }) });
  const auth = { iterations: 4096, maxDelayMs: 0 };
  for (const [keys, credential] of [
    [{ ldap: { url, startTls: false, base: 'o=people' } }, 'any password'],
    [{ jwt: bySecret }, jwt({ sub: 'ann' })],
  ] as const) {
    const server = await hostedForTest({ ...keys, auth, openRegistration: false, domains: { [club]: { auth } } });
    await server.register(atClub);
    const logins = [await tryLogIn(server, main, credential), await tryLogIn(server, club, credential)];
    expect(logins.map(({ isIn }) => isIn)).toEqual([true, false]);
  }
});
