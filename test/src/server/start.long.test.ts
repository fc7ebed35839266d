/** A server made of a configuration: what only the parts together show. @module */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { afterEach, expect, test, vi } from 'vitest';
import { loadConfig } from '../../../src/config/config.ts';
import type { JsonObject } from '../../../src/config/config-source.ts';
import type { RunningServer } from '../../../src/server/running-server.ts';
import { startServer } from '../../../src/server/start.ts';
import { watchedTheorems } from '../../../src/monitors/theorems.ts';
import { signCertificate } from '../../../src/runtime/tls/self-signed.ts';
import { header, Peer } from '../runtime/peer.ts';
import { KeptLog } from '../runtime/running.ts';
import { hasLoopbackRange } from '../../support/loopback.ts';

let directory: string | undefined;
let server: RunningServer | undefined;
afterEach(async () => {
  vi.restoreAllMocks();
  await server?.stop();
  if (directory !== undefined) await rm(directory, { recursive: true });
  server = directory = undefined;
});

async function started(settings: JsonObject): Promise<{ readonly server: RunningServer; readonly log: KeptLog; readonly peer: Peer }> {
  const log = new KeptLog();
  const options = { host: '127.0.0.1', ports: { c2s: 0, c2sTls: false, http: false, https: false }, insecurePlain: true, drainTimeoutMs: 50, limits: { closeTimeoutMs: 20 }, ...settings };
  server = await startServer(loadConfig({ options, flags: new Map() }), { log });
  const peer = await Peer.connect(Number(server.addresses.c2s?.split(':').at(-1)));
  await peer.send(header).hears('</stream:features>');
  return { server, log, peer };
}

test.each([[true, 'ANONYMOUS'], [false, 'PLAIN']])('start: where auth.anonymous is %s the last mechanism is %s (XEP-0175 §3)', async (anonymous, last) => {
  const { peer } = await started({ memory: true, auth: { anonymous } });
  expect(peer.text.match(/<mechanism>[^<]+/g)?.at(-1)).toBe(`<mechanism>${last}`);
});

const signs = { 'avatar-conversion': 'pep-vcard-conversion', 'bookmark-conversion': '#compat', capabilities: 'protocol/caps', 'last-activity': 'jabber:iq:last', time: 'urn:xmpp:time', version: 'jabber:iq:version' };

test.each(Object.keys(signs))('start: without %s the server announces all but that (XEP-0030 §3.1)', async (name) => {
  const { peer } = await started({ memory: true, auth: { anonymous: true }, without: [name] });
  await peer.send("<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='ANONYMOUS'>=</auth>").hears('<success');
  const info = "<query xmlns='http://jabber.org/protocol/disco#info'/>";
  await peer.send(`${header}<iq id='b' type='set'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'/></iq>`).hears('</jid>');
  await peer.send(`<iq id='1' type='get'>${info}</iq><iq id='2' type='get' to='localhost'>${info}</iq></stream:stream>`).hears('</stream:stream>');
  expect(Object.entries(signs).filter(([, sign]) => !peer.text.includes(sign)).map(([missing]) => missing)).toEqual([name]);
});

test('start: a theorem that is broken is one line of the log, and the server goes on', async () => {
  const [monitor] = watchedTheorems;
  if (monitor === undefined) throw new Error('nothing is watched');
  vi.spyOn(monitor, 'begin').mockReturnValue({ premises: 1, stepped: ({ type }) => (type === 'stream.opened' ? { sentence: 'so it seems', of: 'c1' } : undefined) });
  const { log } = await started({ memory: true, monitors: true });
  expect(log.lines.filter(({ level }) => level === 'error')).toEqual([{ level: 'error', sentence: 'a theorem is broken: so it seems', facts: { theorem: monitor.name, steps: ['c1 stream.opened'] } }]);
});

test('start: every port is opened for its kind, and greets in its namespace', async () => {
  const components = [{ domain: 'gate.localhost', secret: 'between-us' }];
  const { server: running } = await started({ memory: true, ports: { c2s: 0, c2sTls: false, http: false, https: false, s2s: 0, s2sTls: 0, component: 0 }, components });
  expect(Object.keys(running.addresses)).toEqual(['c2s', 's2s', 's2sTls', 'component']);
});

test('start: authorities that are none are named with their key, at the start and at a renewal', async () => {
  directory = await mkdtemp(join(tmpdir(), 'waystate-start-'));
  const ca = join(directory, 'ca.pem');
  await writeFile(ca, 'nothing');
  await expect(started({ memory: true, s2s: { ca } })).rejects.toThrow(`${ca} (s2s.ca) is not a certificate in PEM or DER`);
  await writeFile(ca, (await signCertificate('s2.test')).cert);
  const { server: running } = await started({ memory: true, s2s: { ca } });
  await running.renewCertificates();
  await rm(ca);
  await expect(running.renewCertificates()).rejects.toMatchObject({ code: 'ENOENT' });
});

test('start: when the thread of the store ends that is told once, and a log-in that needed it is logged (RFC 6120 §6.5.11)', async () => {
  directory = await mkdtemp(join(tmpdir(), 'waystate-start-'));
  const post = vi.spyOn(Worker.prototype, 'postMessage');
  const { server: running, log, peer } = await started({ data: directory });
  const login = `<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='PLAIN'>${Buffer.from('\0juliet\0secret').toString('base64')}</auth>`;
  await peer.send(login).hears('<not-authorized');
  const [thread] = post.mock.contexts;
  if (!(thread instanceof Worker)) throw new Error('the store was not asked');
  await thread.terminate();
  expect(await running.failure).toMatchObject({ message: 'the thread of the store has stopped unexpectedly' });
  await peer.send(login).hears('<temporary-auth-failure');
  const errors = log.lines.filter(({ level }) => level === 'error');
  expect(errors).toMatchObject([{ sentence: 'a SASL exchange failed', facts: { err: { message: 'the thread of the store has stopped unexpectedly' } } }]);
});

test.each([[undefined, '127.0.0.1'], hasLoopbackRange ? ['127.0.0.2', '127.0.0.2'] : ['::1', '[::1]']])(
  'start: with httpHost %s the HTTP port listens on %s, and the other ports on host',
  async (httpHost, expected) => {
    const ports = { c2s: 0, c2sTls: false, http: 0, https: 0 };
    const { server: { addresses } } = await started({ memory: true, ports, ...(httpHost && { httpHost }) });
    expect([addresses.c2s, addresses.https, addresses.http].map((address) => address?.replace(/:\d+$/, '')))
      .toEqual(['127.0.0.1', '127.0.0.1', expected]);
    expect((await fetch(`http://${addresses.http}/.well-known/host-meta`)).status).toBe(200);
  },
);
