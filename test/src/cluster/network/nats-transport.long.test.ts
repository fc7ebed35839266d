/** What a node needs of NATS and of its files, and what it says when that is missing. @module */
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parseConfig } from '../../../../src/config/config.ts';
import { startNode } from '../../../../src/server/processes/nodes.ts';
import { NatsTransport } from '../../../../src/cluster/network/nats-transport.ts';
import { FrameCipher } from '../../../../src/cluster/network/frame-cipher.ts';
import { signCertificate } from '../../../../src/runtime/tls/self-signed.ts';
import { createAuthority } from '../../../system/peers/authority.ts';
import { Nats } from './nats.ts';
import { eventually, logInto, secret, withNodes } from './suite.ts';

async function natsWith(...options: readonly string[]): Promise<number> {
  const nats = new Nats('127.0.0.1');
  onTestFinished(() => nats.stop());
  await nats.start(...options);
  return nats.port;
}

async function carrierTo(
  nats: readonly string[],
  {
    logged = [],
    ...more
  }: { logged?: string[]; caFile?: string; clientCertFile?: string; clientKeyFile?: string } = {},
): Promise<NatsTransport> {
  const transport = await NatsTransport.open({ nats, name: 'test', leaseMs: 120_000, log: logInto(logged), ...more });
  onTestFinished(() => transport.close());
  return transport;
}

withNodes('NATS transport', (nodes) => {
  const { database } = nodes;

  test('what is damaged, sealed with another secret or for another incarnation, or sent by no member is dropped, with one line in the log', async () => {
    const [[a, b], transport] = [await nodes.pair(), await carrierTo([nodes.nats.url])];
    const sealed = (key: string, from: string, to: string, frame = 'bad'): Buffer =>
      new FrameCipher(key, from).encrypt(to, `f${frame}`);
    for (const bytes of [
      Buffer.of(),
      Buffer.alloc(400, 255),
      sealed('other', b.incarnation, a.incarnation),
      sealed(secret, b.incarnation, b.incarnation),
      sealed(secret, 'dead-1', a.incarnation),
    ])
      transport.send(a.incarnation, bytes);
    transport.send(a.incarnation, sealed(secret, b.incarnation, a.incarnation, 'good'));
    await eventually(() => a.frames).toEqual(['good']);
    expect(a.logged.filter((line) => line.includes('forged'))).toHaveLength(1);
  });

  test('a password is taken from each URL, and never shown', async () => {
    const host = `127.0.0.1:${await natsWith('--user', 'nurse', '--pass', 'a@b/c')}`;
    await expect(carrierTo([`nats://nurse:wrong@${host}`])).rejects.toThrow(
      new Error(
        `The NATS server at ${host} refuses the user, the password or the token: `
          + 'check that server and the key nodes.nats.',
      ),
    );
    await carrierTo([`nats://nurse:wrong@${host}`, `nats://nurse:a%40b%2Fc@${host}`]);
  });

  test('tls:// needs TLS, and a certificate that nodes.caFile vouches for', async () => {
    const { key, cert } = await signCertificate('localhost');
    const caFile = database.file('cert.pem', cert);
    const url =
      'tls://localhost:' + `${await natsWith('--tls', '--tlscert', caFile, '--tlskey', database.file('key.pem', key))}`;
    await carrierTo([url], { caFile });
    await expect(carrierTo([url])).rejects.toThrow('no trusted authority (nodes.caFile)');
    await expect(carrierTo([nodes.nats.url.replace('nats:', 'tls:')])).rejects.toThrow('offers no TLS');
  });

  test('the cause is named for each server, also when another one can be used', async () => {
    const [host, away] = [`127.0.0.1:${await natsWith('--user', 'nurse', '--pass', 'right')}`, `${nodes.nats.host}:1`];
    await expect(carrierTo([`nats://nurse:wrong@${host}`, `nats://${away}`])).rejects.toThrow(
      `The NATS server at ${host} refuses the user, the password or the token; `
        + `the one at ${away} can't be reached (ECONNREFUSED): check these servers`,
    );
    const logged: string[] = [];
    await carrierTo([`nats://nurse:wrong@${host}`, nodes.nats.url], { logged });
    expect(logged).toEqual([expect.stringContaining(`${host} refuses the user`)]);
  });

  test('a server that verifies its clients gets nodes.clientCertFile, or says that it wants one', async () => {
    const [authority, stranger] = [await createAuthority(), await createAuthority()];
    const filesOf = (name: string, { cert, key }: { cert: string; key: string }) => ({
      clientCertFile: database.file(`${name}.crt`, cert),
      clientKeyFile: database.file(`${name}.key`, key),
    });
    const caFile = database.file('ca.pem', authority.cert);
    const own = filesOf('own', await authority.issue(['localhost']));
    const foreign = filesOf('foreign', await stranger.issue(['localhost']));
    const port = await natsWith(
      '--tlsverify',
      '--tlscacert',
      caFile,
      '--tlscert',
      own.clientCertFile,
      '--tlskey',
      own.clientKeyFile,
    );
    const url = `tls://localhost:${port}`;
    await expect(carrierTo([url], { caFile })).rejects.toThrow('wants a client certificate (nodes.clientCertFile');
    await expect(carrierTo([url], { caFile, ...foreign })).rejects.toThrow('refuses the client certificate');
    await expect(carrierTo([url], { caFile, ...own, clientKeyFile: foreign.clientKeyFile })).rejects.toThrow(
      'and its key',
    );
    await (await start('e', { secret, nats: url, caFile, clientCertFile: 'own.crt', clientKeyFile: 'own.key' })).stop();
  });

  test('after its permission was revoked and restored, a node subscribes again', async () => {
    const nats = new Nats();
    onTestFinished(() => nats.stop());
    const allow = (subject: string) =>
      database.file(
        'rights.conf',
        `authorization { users: [{ user: a, password: b, permissions: { subscribe: "${subject}" } }] }`,
      );
    await nats.start('--config', allow('waystate.*'));
    const logged: string[] = [];
    const transport = await carrierTo([nats.url.replace('//', '//a:b@')], { logged });
    let heard = '';
    transport.listen('self', (data) => (heard = Buffer.from(data).toString()));
    const echo = (word: string) => eventually(() => (transport.send('self', Buffer.from(word)), heard)).toBe(word);
    await echo('before');
    allow('other');
    nats.reload();
    await eventually(() => logged.join()).toContain('NATS refuses the subscription');
    // Long enough for a second refusal.
    await new Promise((resolve) => setTimeout(resolve, 1_500));
    allow('waystate.*');
    nats.reload();
    await echo('after');
    expect(logged.join()).not.toContain('is lost');
  });

  test("a server that can't carry the longest frame is refused", async () => {
    await expect(
      carrierTo([`nats://127.0.0.1:${await natsWith('--config', database.file('nats.conf', 'max_payload: 65536'))}`]),
    ).rejects.toThrow('needs a max_payload');
  });

  test('what NATS has not confirmed is bounded, and sending goes on when it has', async () => {
    const [logged, bytes] = [[] as string[], Buffer.alloc(300_000)];
    const transport = await carrierTo([nodes.nats.url], { logged });
    let isHeard = false;
    transport.listen('self', () => (isHeard = true));
    for (let count = 0; count < 10_000; count += 1) transport.send('nobody', bytes);
    expect(logged).toEqual([expect.stringContaining('some are dropped')]);
    await eventually(() => isHeard || transport.send('self', Buffer.of(1))).toBe(true);
  });

  const start = (name: string, keys: object) =>
    startNode(
      parseConfig(
        JSON.stringify({
          data: name,
          store: database.url(),
          ports: { c2s: 0, c2sTls: false, http: 0, https: false },
          inspector: { port: false },
          files: { url: 'https://capulet.example/files' },
          nodes: { nats: nodes.nats.url, name, shards: 2, leaseMs: 120_000, ...keys },
        }),
        join(database.directory, 'config.json'),
      ),
      { log: logInto([]) },
    );

  test('servers with one address for files must share them, and one that had another secret is refused', async () => {
    const a = await start('a', { secret });
    await expect(start('b', { secret })).rejects.toThrow('serves https://capulet.example/files from another directory');
    mkdirSync(join(database.directory, 'c'));
    symlinkSync('../a/files', join(database.directory, 'c/files'));
    database.file('c/secret', 'former');
    await expect(start('c', { secret })).rejects.toThrow('c/secret has another secret than the cluster');
    const c = await start('c', { secretFile: database.file('c/secret', `${secret}\n`) });
    await Promise.all([a.stop(), c.stop()]);
  });

  test('a file that is missing or too short is named with its key', async () => {
    await expect(start('d', { secretFile: 'none' })).rejects.toThrow("(nodes.secretFile) can't be read (ENOENT).");
    await expect(start('d', { secretFile: database.file('short', 'x') })).rejects.toThrow(
      '(nodes.secretFile) is shorter than 32 characters.',
    );
    await expect(start('d', { secret, caFile: 'none' })).rejects.toThrow("(nodes.caFile) can't be read");
  });
});
