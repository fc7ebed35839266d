/** A request that offers HTTP/2 is served as an ordinary one, whenever its body comes. Spec: RFC 9110 §7.8. @module */
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { declineUpgrade, type Answer } from '../../../../src/runtime/listeners/declined-upgrade.ts';

/** Begins a POST to a server that answers with `answer`. `arrived` resolves once the server has the header. */
async function offer(answer: Answer, headers = {}) {
  const server = createServer().on('upgrade', (...upgrade) => declineUpgrade(...upgrade, answer));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const all = { connection: 'Upgrade', upgrade: 'h2c', ...headers };
  const post = request({ host: '127.0.0.1', port, method: 'POST', headers: all }).on('error', () => {});
  const response = new Promise<Readable>((resolve) => post.on('response', resolve));
  return { post, arrived: once(server, 'upgrade'), reply: () => response.then(text) };
}

const echo: Answer = (given, response, proceed) => {
  proceed?.();
  given.pipe(response);
  return true;
};

test.each(['', 'Wherefore?'])('the body "%s" comes with the header', async (body) => {
  const { post, reply } = await offer(echo);
  post.end(body);
  expect(await reply()).toBe(body);
});

test.each([
  ['a length', { 'content-length': 8 * 2 ** 20 }],
  ['chunks', {}],
])('a large body with %s comes after the header', async (_title, headers) => {
  const { post, arrived, reply } = await offer(echo, headers);
  post.flushHeaders();
  await arrived;
  post.end('x'.repeat(8 * 2 ** 20));
  expect((await reply()).length).toBe(8 * 2 ** 20);
});

test('a client that waits is told to send its body', async () => {
  const { post, reply } = await offer(echo, { expect: '100-continue' });
  await once(post, 'continue');
  post.end('Wherefore?');
  expect(await reply()).toBe('Wherefore?');
});

test('an answer goes on after the socket was full', async () => {
  const parts = Array<string>(64).fill('x'.repeat(2 ** 18));
  const { post, reply } = await offer((_given, response) => Boolean(Readable.from(parts).pipe(response)));
  post.end();
  expect((await reply()).length).toBe(2 ** 24);
});

test('a body that breaks off ends in an error', async () => {
  const { promise: body, resolve } = Promise.withResolvers<string>();
  const { post, arrived } = await offer((given) => (resolve(text(given)), true));
  post.write('Where');
  await arrived;
  post.destroy();
  await expect(body).rejects.toThrow('aborted');
});

test('a client that leaves while it waits closes the response', async () => {
  const [read, closed] = [Promise.withResolvers<string>(), Promise.withResolvers<void>()];
  const { post } = await offer((given, response) => {
    response.on('close', closed.resolve);
    read.resolve(text(given));
    return true;
  });
  post.end('Wherefore?');
  expect(await read.promise).toBe('Wherefore?');
  post.destroy();
  await closed.promise;
});
