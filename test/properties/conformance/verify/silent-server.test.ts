/** A server that falls silent and never closes its side: the check fails, and leaves no socket that would keep the
 *  process from ending. @module */
import { createHash } from 'node:crypto';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { EventEmitter, once } from 'node:events';
import { createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { webSocketServer } from '../../../../properties/conformance/server/web-socket.ts';
import { verifyServer } from '../../../../src/cli/commands/verify.ts';
import type { VerifyOptions } from '../../../../src/cli/commands/verify.ts';
import { accountsByName } from '../../../../properties/conformance/verify/accounts.ts';
import { RemoteServer } from '../../../../properties/conformance/verify/remote-server.ts';
import { readVerifyTarget } from '../../../../properties/conformance/verify/target.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';

type Answer = string | ((question: string) => string);

/** Runs a client against a server that gives these answers and no more. Time passes only once it is silent.
 *  @returns the client's result or error, once all its sockets are closed */
async function against(answers: readonly Answer[], client: (address: string) => Promise<unknown>): Promise<unknown> {
  const [accepted, opened]: [Socket[], Socket[]] = [[], []];
  const silent = Promise.withResolvers<void>();
  const left = [...answers];
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    accepted.push(socket.on('error', () => {}));
    socket.on('data', (bytes) => {
      const answer = left.shift();
      if (answer === undefined) silent.resolve();
      else socket.write(typeof answer === 'string' ? answer : answer(String(bytes)));
      // A client sends nothing in answer to a header alone.
      if (answer === header) silent.resolve();
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const note = (message: unknown): void => void opened.push((message as { socket: Socket }).socket);
  subscribe('net.client.socket', note);
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => {
    vi.useRealTimers();
    unsubscribe('net.client.socket', note);
    for (const socket of accepted) socket.destroy();
    server.close();
  });
  const result = client(`127.0.0.1:${(server.address() as AddressInfo).port}`).catch(String);
  await silent.promise;
  await vi.advanceTimersByTimeAsync(60_000);
  await result;
  vi.useRealTimers();
  await expect.poll(() => opened.map(({ destroyed }) => destroyed)).toEqual([true]);
  return result;
}

const header = `<stream:stream xmlns="${NS.client}" xmlns:stream="${NS.streams}" version="1.0">`;
const features = (inside = ''): string => `${header}<stream:features>${inside}</stream:features>`;
const startTls = features(`<starttls xmlns="${NS.tls}"/>`);
const plain = features(`<mechanisms xmlns="${NS.sasl}"><mechanism>PLAIN</mechanism></mechanisms>`);
const login = [plain, `<success xmlns="${NS.sasl}"/>`, features()];

test.each<[string, Answer[], string, Partial<VerifyOptions>?]>([
  ['from the start', [], 'does not answer <stream:stream>'],
  ['after its header', [header], 'does not answer <stream:stream>'],
  ['after the offer of TLS', [startTls], 'does not answer <starttls>'],
  ['during STARTTLS', [startTls, `<proceed xmlns="${NS.tls}"/>`], 'no TLS with'],
  ['during direct TLS', [], 'no TLS with', { tls: true }],
  ['during the login', [plain], 'does not answer <auth>'],
  ['during the registration', [features()], 'does not answer <query>', { register: true }],
  ['during the binding', login, 'does not answer <bind>'],
])('verify: silent %s', async (_, answers, sentence, options) => {
  const outcome = await against(answers, (address) =>
    verifyServer(
      address,
      { accounts: 'a:x,b:x,c:x', profile: 'rfc6121', runs: 1, seed: 1, ...options },
      { print() {}, signals: new EventEmitter() },
    ),
  );
  expect(outcome).toMatchObject({ exitCode: 1 });
  expect(JSON.stringify(outcome)).toContain(sentence);
});

test('verify: silent during the binding of a client in a history', async () => {
  const error = await against(login, async (address) => {
    const server = new RemoteServer({
      access: { target: readVerifyTarget(address)!, domain: 'localhost', isDirect: false },
      cast: accountsByName(['a', 'b', 'c'].map((username) => ({ username, password: 'x' }))),
      ...{ tag: 't', paceMs: 0, endMs: 1, markMs: 1, observed: { returnsLost: undefined, losses: 0 } },
    });
    await server.connect('juliet@localhost/a', () => {}).finally(() => server.stop());
  });
  expect(error).toContain('does not answer <bind>');
});

/** RFC 6455 §4.2.2. */
function upgrade(request: string): string {
  const key = /^Sec-WebSocket-Key: (\S+)/im.exec(request)?.[1];
  const accept = createHash('sha1').update(`${key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`).digest('base64');
  return (
    'HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n'
    + `Sec-WebSocket-Accept: ${accept}\r\nSec-WebSocket-Protocol: xmpp\r\n\r\n`
  );
}

test.each<[string, Answer[], string]>([
  ['before the upgrade', [], 'does not take a WebSocket'],
  ['after the upgrade', [upgrade], 'does not answer <open>'],
])('the adapter for WebSockets: silent %s', async (_, answers, sentence) => {
  const error = await against(answers, (address) => webSocketServer(`ws://${address}`, { password: 'x' })());
  expect(error).toContain(sentence);
});
