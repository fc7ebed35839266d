/** What a connection is like right after its handshake. Spec: RFC 6120 §5.4.3. @module */
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { setTimeout as sleep } from 'node:timers/promises';
import type { TLSSocket } from 'node:tls';
import { afterEach, expect, test } from 'vitest';
import { serverEndPoint } from '../../../../src/runtime/tls/channel-binding.ts';
import { securedForClients } from '../../../../src/runtime/tls/securing.ts';
import type { Secured } from '../../../../src/runtime/tls/securing.ts';
import { handshake, Identity } from '../../../../src/runtime/tls/tls.ts';
import { certificate, politeAuthenticator } from '../running.ts';

const ends: (() => void)[] = [];
afterEach(() => {
  for (const end of ends.splice(0)) end();
});

/** A client's connection at both of its ends.
 *  @param amid called when the handshake has begun */
async function secured(identity: Identity, amid = (): void => {}): Promise<Secured & { readonly client: TLSSocket }> {
  const secure = securedForClients({
    policy: { authenticator: politeAuthenticator, domain: 'localhost', tlsRequired: true, insecurePlain: false },
    identity,
    timeoutMs: 5000,
  });
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const accepted = once(server, 'connection') as Promise<[Socket]>;
  const client = connectTls({
    socket: connect((server.address() as AddressInfo).port, '127.0.0.1'),
    rejectUnauthorized: false,
  });
  const [plain] = await accepted;
  ends.push(
    () => client.destroy(),
    () => plain.destroy(),
    () => server.close(),
  );
  const securing = secure(plain);
  amid();
  return { ...(await securing), client };
}

test('securing: on one machine the answer to a client waits a moment, since @xmpp/client 0.14 listens for it a turn after it has written', async () => {
  const { socket, client } = await secured(new Identity(await certificate()));
  await sleep(30);
  client.write('<stream>');
  expect(String((await once(socket, 'data'))[0])).toBe('<stream>');
  expect(socket.writableCorked).toBe(1);
  socket.write('<features/>');
  expect(String((await once(client, 'data'))[0])).toBe('<features/>');
  expect(socket.writableCorked).toBe(0);
});

test('securing: a connection is bound to the certificate that its client was shown, though there is another by the end of the handshake (RFC 5929 §4.1)', async () => {
  const [first, second] = [await certificate(), await certificate()];
  const identity = new Identity(first);
  const endPointOf = ({ security }: Secured): Buffer =>
    Buffer.from(security.sasl.bindings.get('tls-server-end-point') ?? []);
  const shownTo = (client: TLSSocket): Buffer | undefined =>
    serverEndPoint(client.getPeerX509Certificate()?.raw ?? Buffer.alloc(0));
  const early = await secured(identity, () => identity.renew(second));
  const late = await secured(identity);
  expect(endPointOf(early)).toEqual(shownTo(early.client));
  expect(endPointOf(late)).toEqual(shownTo(late.client));
  expect(endPointOf(early)).toEqual(serverEndPoint(new X509Certificate(first.cert).raw));
  expect(endPointOf(late)).toEqual(serverEndPoint(new X509Certificate(second.cert).raw));
});

test.each([
  ['says nothing', (): void => {}, 20, 'took too long'],
  ['hangs up at once', (client: Socket) => void client.end(), 60_000, 'disconnected'],
  ['stops amid its first record', (client: Socket) => void client.write(Buffer.of(0x16, 3)), 50, 'took too long'],
  ['hangs up amid its first record', (client: Socket) => void client.end(Buffer.of(0x16, 3)), 60_000, 'disconnected'],
])('securing: a client that %s loses its connection', async (_, act, timeoutMs, reason) => {
  const identity = new Identity(await certificate());
  const server = createServer().listen(0, '127.0.0.1');
  ends.push(() => server.close());
  await once(server, 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1').on('error', () => {});
  const closed = new Promise((resolve) => client.resume().once('close', resolve));
  const [plain] = (await once(server, 'connection')) as [Socket];
  const securing = handshake(plain, { identity, timeoutMs });
  act(client);
  await expect(securing).rejects.toThrow(reason);
  await closed;
});

test('securing: handshakes that come at once begin a few in each turn, also behind peers that have gone', async () => {
  const identity = new Identity(await certificate());
  const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  ends.push(() => server.close());
  const sockets: Socket[] = [];
  for (let n = 0; n < 20; n += 1) {
    const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
    const client = connectTls({ socket, rejectUnauthorized: false }).on('error', () => {});
    const [plain] = (await once(server, 'connection')) as [Socket];
    plain.on('error', () => {});
    await once(plain, 'readable');
    ends.push(() => client.destroy());
    sockets.push(plain);
    if (n % 2 === 1) client.destroy();
  }
  const results = Promise.allSettled(sockets.map((plain) => handshake(plain, { identity, timeoutMs: 600_000 })));
  for (let turn = 0; turn < 2; turn += 1) await new Promise((resolve) => setImmediate(resolve));
  expect(sockets.filter(({ readableLength }) => readableLength === 0).length).toBeLessThanOrEqual(8);
  const statuses = (await results).map(({ status }) => status);
  expect(statuses).toEqual(sockets.map((_, n) => (n % 2 === 1 ? 'rejected' : 'fulfilled')));
  for (const plain of sockets) plain.destroy();
});
