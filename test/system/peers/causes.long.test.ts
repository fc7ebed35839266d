/** Each way in which a link can fail has its cause in the sender's error and in the log, on real sockets. @module */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TLSSocket } from 'node:tls';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { signCertificate } from '../../../src/runtime/tls/self-signed.ts';
import { lookedAt, person } from '../../src/inspector/looking.ts';
import { createAuthority } from './authority.ts';
import type { Credentials } from './authority.ts';

const [trusted, unknown] = [await createAuthority(), await createAuthority()];
const folder = mkdtempSync(join(tmpdir(), 'waystate-causes-'));
const ca = join(folder, 'ca.pem');
writeFileSync(ca, trusted.cert);
afterAll(() => rmSync(folder, { recursive: true }));

const header = `<stream:stream xmlns='${NS.server}' xmlns:stream='${NS.streams}' id='s' version='1.0'>`;
const features = (inside = '') => `${header}<stream:features>${inside}</stream:features>`;
const result = (type: string, inside = '') =>
  `<result xmlns='${NS.dialback}' from='mantua.test' to='localhost' type='${type}'>${inside}</result>`;
const external = `<mechanisms xmlns='${NS.sasl}'><mechanism>EXTERNAL</mechanism></mechanisms>`;

type Script = (socket: Socket) => unknown;

/** Answers each read with the next text. */
const answering =
  (...answers: readonly string[]) =>
  async (socket: Socket) => {
    for (const answer of answers) await once(socket, 'data').then(() => socket.write(answer));
  };

const startTls = answering(features(`<starttls xmlns='${NS.tls}'/>`), `<proceed xmlns='${NS.tls}'/>`);
const secured =
  (credentials: Promise<Credentials>, ...answers: readonly string[]): Script =>
  async (socket) => {
    const options = await credentials;
    await startTls(socket);
    await answering(...answers)(new TLSSocket(socket, { isServer: true, ...options }).on('error', () => {}));
  };
const good = trusted.issue(['mantua.test']);
const dialbackError = (condition: string): Script =>
  secured(good, features(), result('error', `<error><${condition} xmlns='urn:x'/></error>`));
const strict = { dialback: false };

test.each<[string, string, Script | undefined, object?]>([
  ['refused', 'it refuses connections', undefined],
  ['not-xmpp', 'is not the XMPP server', answering('HTTP/1.1 400 Bad Request\r\n\r\n')],
  ['no-tls', 'it offers no TLS', answering(features())],
  [
    'tls-failed',
    'handshake',
    (socket) =>
      startTls(socket)
        .then(() => once(socket, 'data'))
        .then(() => socket.end('no')),
  ],
  ['stream-error', '(host-unknown)', answering(`${header}<stream:error><host-unknown xmlns='urn:x'/></stream:error>`)],
  ['closed', 'has closed the connection', answering(`${header}</stream:stream>`)],
  ['silent', 'has stopped answering', answering(header), { waitMs: 1_000 }],
  ['certificate-expired', 'has expired', secured(trusted.issue(['mantua.test'], -0.5), features()), strict],
  ['certificate-self-signed', 'is self-signed', secured(signCertificate('mantua.test'), features()), strict],
  ['certificate-untrusted', 'trusted authority', secured(unknown.issue(['mantua.test']), features()), strict],
  ['certificate-name', 'for another name', secured(trusted.issue(['padua.test']), features()), strict],
  ['own-certificate-refused', 'does not accept', secured(good, features(external), `<failure xmlns='${NS.sasl}'/>`)],
  ['dialback-refused', 'refused the dialback key', secured(good, features(), result('invalid'))],
  ['dialback-failed', 'check the dialback key (remote-server-not-found)', dialbackError('remote-server-not-found')],
  ['dialback-failed', 'does not allow links', dialbackError('not-allowed')],
  ['dialback-failed', 'with an error (resource-constraint)', dialbackError('resource-constraint')],
  ['own-certificate-refused', 'dialback is not available (not-authorized)', dialbackError('not-authorized')],
])('%s: %s', async (cause, words, script, s2s = {}) => {
  const sockets: Socket[] = [];
  const peer = createServer((socket) => {
    sockets.push(socket.on('error', () => {}));
    Promise.resolve(script?.(socket)).catch(() => {});
  }).listen(0, '127.0.0.1');
  await once(peer, 'listening');
  const { port } = peer.address() as { port: number };
  const { server, log } = await lookedAt({
    ports: { c2s: 0, c2sTls: false, http: false, https: false, s2s: 0, s2sTls: false },
    s2s: { enabled: true, ca, targets: { 'mantua.test': `127.0.0.1:${script === undefined ? 1 : port}` }, ...s2s },
  });
  onTestFinished(async () => {
    for (const socket of sockets) socket.destroy();
    peer.close();
    await server.stop();
  });
  const juliet = await person(server, 'juliet', 'balcony');
  const error = await juliet.send("<message to='romeo@mantua.test' id='m'><body>x</body></message>").hears('</error>');
  expect(/<text[^>]*>(No link to mantua.test: [^<]*)/.exec(error)?.[1]).toContain(words);
  expect(log.lines.find(({ sentence }) => sentence === 'could not connect to another server')?.facts).toMatchObject({
    domain: 'mantua.test',
    cause,
    why: expect.stringContaining(words),
  });
});
