/** Messages that the server meets a second time, on real sockets: a dead socket gives them back, or their sender may
 *  be repeating them. Spec: RFC 6120 §10.1, XEP-0198 §4, DESIGN D8, D16. @module */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { mkdtempSync, rmSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { RunningServer } from '../../../src/server/running-server.ts';
import { answersTo, bind, opened, plain } from '../hostile/dialogue.ts';
import { lookedAt, password, person } from '../../src/inspector/looking.ts';
import { Peer } from '../../src/runtime/peer.ts';

let server: RunningServer;
let data: string;
let romeo: Peer;
/** The server's end of the last connection. Corked, it keeps its output in the process, as when the kernel is full. */
let accepted: Socket;
const onSocket = (event: unknown) => void (accepted = (event as { socket: Socket }).socket);

beforeEach(async () => {
  subscribe('net.server.socket', onSocket);
  data = mkdtempSync(join(tmpdir(), 'waystate-second-'));
  ({ server } = await lookedAt({ memory: false, data }));
  romeo = await person(server, 'romeo', 'orchard');
});
afterEach(async () => {
  unsubscribe('net.server.socket', onSocket);
  await server.stop();
  rmSync(data, { recursive: true });
});

const enable = `<enable xmlns='${NS.streamManagement}'/>`;
const idsIn = ({ text }: Peer) => [...text.matchAll(/<message [^>]*\bid="(m\d)"/g)].map(([, id]) => id);
const chat = (id: string, resource = '', more = '') =>
  `<message to='juliet@localhost${resource}' type='chat' id='${id}'><body>x</body>${more}</message>`;

async function logIn(resource: string, first = '') {
  const client = await person(server, 'juliet', resource);
  await answersTo(client, `${first}<presence/>`);
  return Object.assign(client, { serverEnd: accepted });
}

test('each message that a dead socket gives back keeps its place among those of another client', async () => {
  const [desk, phone] = [await logIn('desk', enable), await logIn('phone')];
  phone.serverEnd.cork();
  await answersTo(romeo, chat('m1', '/phone') + chat('m2', '/desk') + chat('m3', '/phone'));
  phone.socket.resetAndDestroy();
  await desk.hears('id="m3"');
  await desk.send('</stream:stream>').hears('</stream:stream>');
  const tablet = await logIn('tablet');
  await expect.poll(() => idsIn(tablet)).toHaveLength(3);
  expect(idsIn(tablet)).toEqual(['m1', 'm2', 'm3']);
});

test('a message that comes back late does not bring another one out of order', async () => {
  const [desk, tablet] = [await logIn('desk', enable), await logIn('tablet')];
  tablet.serverEnd.cork();
  await answersTo(romeo, chat('m1', '/tablet') + chat('m2'));
  const phone = await logIn('phone');
  await answersTo(romeo, chat('m3', '/phone'));
  await phone.hears('id="m3"');
  tablet.socket.resetAndDestroy();
  await phone.hears('id="m1"');
  await logIn('watch', enable);
  await answersTo(phone, '');
  expect(idsIn(desk)).toContain('m2');
  // Nobody had confirmed m2 when the phone came, so it got that first, and doesn't get it again.
  expect(idsIn(phone)).toEqual(['m2', 'm3', 'm1']);
});

test.each([
  ['the same content is a repetition', 'a', ['m1', 'm2']],
  ['another ciphertext under the same id and text is a new message', 'b', ['m1', 'm1', 'm2']],
])('after a failed resumption, %s', async (_what, payload, expected) => {
  const sealed = (text: string) => chat('m1', '', `<encrypted xmlns='urn:xmpp:omemo:2'>${text}</encrypted>`);
  const desk = await logIn('desk');
  await answersTo(romeo, sealed('a'));
  const again = await Peer.connect(romeo.socket.remotePort!);
  await (await opened(again)).send(plain('romeo', password)).hears('<success');
  await (await opened(again)).send(`<resume xmlns='${NS.streamManagement}' previd='gone' h='0'/>`).hears('<failed');
  await again.send(bind()).hears('</iq>');
  again.send(sealed(payload) + chat('m2'));
  await desk.hears('id="m2"');
  expect(idsIn(desk)).toEqual(expected);
});

test('an origin-id does not make the event of a node worth a carbon', async () => {
  const desk = await logIn('desk', `<iq type='set' id='c'><enable xmlns='${NS.carbons}'/></iq>`);
  await logIn('phone');
  const event = `<event xmlns='${NS.pubsubEvent}'/><origin-id xmlns='${NS.stanzaIds}' id='1'/>`;
  romeo.send(`<message to='juliet@localhost/phone' id='m1'>${event}</message>${chat('m2', '/phone')}`);
  await desk.hears('id="m2"');
  expect(idsIn(desk)).toEqual(['m2']);
});
