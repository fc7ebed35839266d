/** JWTs with `waystate serve`, workers, nodes and real client libraries. @module */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { spawnServer } from '../../../cli/server-process.ts';
import { serve, site } from '../../../cli/site.ts';
import { referenceProgram, strophe } from '../../../../system/clients/claims.ts';
import { startClient } from '../../../../system/clients/client.ts';
import { eventually, secret as nodeSecret, withNodes } from '../../../cluster/network/suite.ts';
import { nameAt } from '../../../cluster/workers/serving.ts';
import { until } from '../../../embedded/embedded.ts';
import { bind, bySecret, inSeconds, jwt, logIn, longestJwt, resumeOf, rules, secret } from './application.ts';
import { served } from './served.ts';

const names = [nameAt(0, 'juliet'), nameAt(1, 'romeo')] as const;

/** Logs in with the shortest token that the machine's load allows, and waits for the end of the connection. */
async function expectExpiry(address: string | undefined, name: string, seconds = 0.5): Promise<void> {
  const { outcome, client } = await logIn(address, jwt({ sub: name, exp: inSeconds(seconds) }), { name, inline: bind });
  if (outcome === 'credentials-expired' && seconds < 16) return expectExpiry(address, name, 2 * seconds);
  expect(String(await until(client, '<reset'))).toContain('The login has expired.');
}

test('with workers, libraries log in over each transport, and a login token outlasts a crash', async () => {
  const { folder, config, data } = site({
    jwt: { ...rules, algorithms: ['HS256'], secretFile: 'jwt.secret', maxTokenBytes: 65_536 },
    workers: 2,
    openRegistration: false,
    ports: { c2s: false, c2sTls: 0, http: false, https: 0 },
    bosh: { enabled: true },
  });
  writeFileSync(join(folder, 'jwt.secret'), `\ufeff${secret}\r\n`);
  const server = serve(config);
  const { https, c2sTls } = await server.addresses;
  const host = https?.replace('127.0.0.1', 'localhost');
  for (const [username, program, service, again] of [
    ['anna', referenceProgram, `wss://${host}/xmpp-websocket`, 'HT-SHA-256-NONE'],
    ['ben', strophe, `wss://${host}/xmpp-websocket`, 'PLAIN'],
    ['carl', strophe, `https://${host}/http-bind`, 'PLAIN'],
  ] as const) {
    const client = startClient(program, { NODE_EXTRA_CA_CERTS: join(data, 'tls', 'self-signed.crt') });
    onTestFinished(() => client.end());
    const password = longestJwt(username, 65_536);
    const session = await client.connect({ service, username, password, resource: 'page' });
    await client.message(session.jid, 'Hello');
    await client.see({ body: 'Hello' });
    expect([session.mechanism, (await client.relapse()).mechanism]).toEqual(['PLAIN', again]);
    await client.end();
  }
  for (const name of names) await expectExpiry(c2sTls, name);
  const { fast } = await logIn(c2sTls, jwt());
  expect(server.log.filter(({ level }) => level === 'error')).toEqual([]);
  await server.stop('SIGKILL');
  expect((await logIn((await serve(config).addresses)['c2sTls'], fast)).fast.expiry).toBe(fast.expiry);
}, 240_000);

test('jose is loaded only with the key jwt', async () => {
  const hook = `import { registerHooks } from 'node:module';
    registerHooks({ resolve(name, context, next) {
      if (name === 'jose') throw new Error('jose is loaded');
      return next(name, context);
    } });`;
  const env = { NODE_OPTIONS: `--import=data:text/javascript;base64,${btoa(hook)}` };
  const start = (settings: object) => {
    const server = spawnServer(['--config', site(settings).config], { env });
    return server.addresses.finally(() => server.stop('SIGKILL'));
  };
  expect(await start({})).toHaveProperty('c2s');
  await expect(start({ jwt: bySecret, openRegistration: false })).rejects.toThrow('jose is loaded');
}, 120_000);

withNodes('JWTs', ({ database, nats }) => {
  const node = (name: string) =>
    served({
      data: join(database.directory, name),
      store: database.url(),
      nodes: { nats: nats.url, name, secret: nodeSecret, shards: 2, leaseMs: 120_000 },
      metrics: true,
    });

  test('a login at one node is resumed at another, expires there, and can be disabled', async () => {
    const [a, b] = [await node('a'), await node('b')];
    await eventually(async () => (await a.server.metrics()).match(/^waystate_node_shards.* 1$/gm)).toHaveLength(2);
    for (const name of names) {
      const first = await logIn(a.server.addresses.c2sTls, jwt({ sub: name }), { name, inline: bind });
      const second = await logIn(b.server.addresses.c2sTls, first.fast, { name, inline: resumeOf(first) });
      expect([second.answer.getChild('resumed')?.name, second.fast.expiry]).toEqual(['resumed', first.fast.expiry]);
      await expectExpiry(b.server.addresses.c2sTls, name);
      await a.server.accounts.disable(name);
      expect(await b.attempt(jwt({ sub: name }), name)).toBe('account-disabled');
    }
    expect([a.logged('error'), b.logged('error')]).toEqual([[], []]);
  }, 120_000);

  test("no JWT gets an administrator's rights at a home that is reloaded before the node of its socket", async () => {
    const [a, b] = [await node('a'), await node('b')];
    await eventually(async () => (await a.server.metrics()).match(/^waystate_node_shards.* 1$/gm)).toHaveLength(2);
    await a.server.reload({ admins: names.map((name) => `${name}@localhost`) });
    const outcomes = [];
    for (const name of names) outcomes.push(await b.attempt(jwt({ sub: name }), name));
    // Each node is the home of one of the two.
    expect(outcomes.filter((outcome) => outcome === 'success')).toHaveLength(1);
    for (const name of names) await a.server.accounts.remove(name);
    for (const name of names)
      expect(await b.attempt(jwt({ sub: name, iat: inSeconds(-600) }), name)).toMatch(/^credentials-expired/);
  }, 120_000);
});
