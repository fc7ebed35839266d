/** A log-in in one round trip over real sockets: SASL2, binding and tokens together, over TCP and WebSocket under TLS.
 *  Spec: XEP-0388, XEP-0386, XEP-0484. Not here: each rule of theirs (test/src/core/streams/sasl2.test.ts,
 *  test/src/runtime/sasl/tokens.long.test.ts). @module */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { connect as connectPlain } from 'node:net';
import type { Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { TLSSocket } from 'node:tls';
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { WebSocket } from 'ws';
import type { RunningServer } from '../../../src/server/running-server.ts';
import { startServer } from '../../../src/server/start.ts';
import { replaySession } from '../../../src/core/traces/session-trace.ts';
import { decodeTrace } from '../../../src/core/traces/trace.ts';
import { startTestServer } from '../../../src/testing/server.ts';
import type { TestServer } from '../../../src/testing/server.ts';
import { Connection } from '../../support/world/connection.ts';
import { quiet, settingsOf } from '../../support/world/sockets.ts';
import { readStream } from '../../support/world/stream.ts';
import { certificate } from './running.ts';
import { isAnswered, shown } from './sasl/hashed-token-client.ts';

const userAgent = '<user-agent id="d4565fa7-4d72-4749-b3d3-740edbf87770"/>';
const bind = '<bind xmlns="urn:xmpp:bind:0"><tag>Balcony</tag><enable xmlns="urn:xmpp:sm:3" resume="true"/></bind>';
const authenticate = (mechanism: string, data: string, more: string): string =>
  `<authenticate xmlns="urn:xmpp:sasl:2" mechanism="${mechanism}">`
  + `<initial-response>${data}</initial-response>${userAgent}${bind}${more}</authenticate>`;

/** A stream that is open under TLS. */
interface Opened {
  readonly features: Element;
  readonly socket: TLSSocket;
  ask(xml: string): Promise<Element>;
  drop(): void;
}

let server: RunningServer;

beforeAll(async () => {
  server = await startServer(settingsOf(['c2sTls', 'https'], { memory: true, openRegistration: true }), { log: quiet });
  const connection = await Connection.open(server.addresses.c2sTls, 'tls');
  await connection.register('juliet', 'secret');
  connection.drop();
});

afterAll(() => server.stop());

async function overTcp(): Promise<Opened> {
  const connection = await Connection.open(server.addresses.c2sTls, 'tls');
  return {
    features: await connection.openStream(),
    socket: connection.socket as TLSSocket,
    ask: (xml) => connection.ask(xml),
    drop: () => connection.drop(),
  };
}

async function overWebSocket(): Promise<Opened> {
  const webSocket = new WebSocket(`wss://${server.addresses.https}/xmpp-websocket`, 'xmpp', {
    rejectUnauthorized: false,
  });
  let socket: TLSSocket | undefined;
  webSocket.on('upgrade', (response) => void (socket = response.socket as TLSSocket));
  const heard: Element[] = [];
  let wake = (): void => {};
  webSocket.on('message', (data: Buffer) => {
    heard.push(parse(data.toString()));
    wake();
  });
  await once(webSocket, 'open');
  const ask = async (xml: string): Promise<Element> => {
    webSocket.send(xml);
    while (heard.length === 0) await new Promise<void>((resolve) => (wake = resolve));
    return heard.shift() ?? expect.fail();
  };
  await ask('<open xmlns="urn:ietf:params:xml:ns:xmpp-framing" to="localhost" version="1.0"/>');
  while (heard.length === 0) await new Promise<void>((resolve) => (wake = resolve));
  return {
    features: heard.shift() ?? expect.fail(),
    socket: socket ?? expect.fail(),
    ask,
    drop: () => webSocket.terminate(),
  };
}

/** What the client's end of a connection has to bind to (RFC 9266, RFC 5929 §4). */
const bindings: Readonly<Record<string, (socket: TLSSocket) => Uint8Array>> = {
  'HT-SHA-256-EXPR': (socket) => socket.exportKeyingMaterial(32, 'EXPORTER-Channel-Binding', Buffer.alloc(0)),
  'HT-SHA-256-ENDP': (socket) =>
    createHash('sha256')
      .update(socket.getPeerX509Certificate()?.raw ?? '')
      .digest(),
  'HT-SHA-256-NONE': () => new Uint8Array(),
};

describe.each([
  ['TCP', overTcp],
  ['WebSocket', overWebSocket],
] as const)('over %s under TLS', (_transport, open) => {
  test.each(Object.keys(bindings))(
    'a client logs in with its password once, and then with a token for %s, each time in one round trip (XEP-0484 §3)',
    async (mechanism) => {
      const first = await open();
      const offer = first.features.getChild('authentication')?.getChild('inline');
      expect(offer?.getChild('fast')?.children.map((child) => typeof child !== 'string' && child.getText())).toEqual(
        Object.keys(bindings),
      );
      const welcome = await first.ask(
        authenticate(
          'PLAIN',
          btoa('\0juliet\0secret'),
          `<request-token xmlns="urn:xmpp:fast:0" mechanism="${mechanism}"/>`,
        ),
      );
      const { token = '', expiry } = welcome.getChild('token')?.attrs ?? {};
      expect(Date.parse(expiry ?? '')).toBeGreaterThan(Date.now());

      const second = await open();
      const binding = bindings[mechanism]?.(second.socket);
      const again = await second.ask(
        authenticate(mechanism, shown('juliet', token, binding), '<fast xmlns="urn:xmpp:fast:0" count="1"/>'),
      );
      expect(again.name).toBe('success');
      expect(isAnswered(again.getChildText('additional-data') ?? '', token, binding)).toBe(true);
      expect(again.getChildText('authorization-identifier')).toBe(welcome.getChildText('authorization-identifier'));
      expect(again.getChild('bound')).toBeDefined();
      for (const connection of [first, second]) connection.drop();
    },
  );
});

test.each([
  ['TCP', overTcp],
  ['WebSocket', overWebSocket],
] as const)(
  'over %s a client that was cut off is back in its session in one round trip, and has lost nothing (XEP-0198 §9.2)',
  async (_transport, open) => {
    const first = await open();
    const welcome = await first.ask(authenticate('PLAIN', btoa('\0juliet\0secret'), ''));
    const jid = welcome.getChildText('authorization-identifier') ?? '';
    first.drop();
    const second = await open();
    const previd = welcome.getChild('bound')?.getChild('enabled')?.attrs.id ?? '';
    const back = await second.ask(
      authenticate('PLAIN', btoa('\0juliet\0secret'), `<resume xmlns="urn:xmpp:sm:3" previd="${previd}" h="0"/>`),
    );
    expect([
      back.getChildText('authorization-identifier'),
      back.getChild('resumed')?.attrs.previd,
      back.getChild('bound'),
    ]).toEqual([jid, previd, undefined]);
    expect((await second.ask(`<message to="${jid}" id="m"/>`)).attrs.id).toBe('m');
    second.drop();
  },
);

test('what begins and goes on by SASL2 is recorded without its secrets, and can be replayed', async () => {
  const made = await startTestServer({
    accounts: { juliet: 'secret' },
    tls: await certificate(),
    config: { streamManagement: true },
  });
  const proof = btoa('\0juliet\0secret');
  const first = await starttls(made);
  await first.say(authenticate('PLAIN', proof, '<request-token xmlns="urn:xmpp:fast:0" mechanism="HT-SHA-256-NONE"/>'));
  const success = first.heard('success');
  const [jid, previd] = [
    success.getChildText('authorization-identifier') ?? '',
    success.getChild('bound')?.getChild('enabled')?.attrs.id ?? '',
  ];
  first.socket.destroy();
  const second = await starttls(made);
  await second.say(authenticate('PLAIN', proof, `<resume xmlns="urn:xmpp:sm:3" previd="${previd}" h="0"/>`));
  await second.say(`<message to="${jid}"><body>To myself.</body></message>`);
  expect(second.heard('message').getChildText('body')).toBe('To myself.');
  const text = made.trace();
  const trace = decodeTrace(text);
  expect([...replaySession(trace)]).toEqual(trace.steps);
  for (const secret of [success.getChild('token')?.attrs.token, proof, 'd4565fa7-4d72'])
    expect(text).not.toContain(secret);
  second.socket.destroy();
  await made.stop();
});

/** A stream of a test server that is open under TLS. */
async function starttls(
  made: TestServer,
): Promise<{ readonly socket: Socket; say(text: string): Promise<void>; heard(name: string): Element }> {
  const plain = connectPlain(Number(new URL(made.url).port), '127.0.0.1');
  plain.resume();
  await once(plain, 'connect');
  const header =
    '<stream:stream xmlns="jabber:client" '
    + 'xmlns:stream="http://etherx.jabber.org/streams" to="localhost" version="1.0">';
  const sayTo = async (socket: Socket, text: string): Promise<void> => {
    socket.write(text);
    await made.settled();
  };
  await sayTo(plain, header);
  await sayTo(plain, '<starttls xmlns="urn:ietf:params:xml:ns:xmpp-tls"/>');
  const socket = connectTls({ socket: plain, rejectUnauthorized: false });
  await once(socket, 'secureConnect');
  const items: (Element | 'closed')[] = [];
  const read = readStream((item) => items.push(item));
  socket.setEncoding('utf8').on('data', (text: string) => read(text));
  await sayTo(socket, header);
  return {
    socket,
    say: (text) => sayTo(socket, text),
    heard: (name) =>
      items.find((item): item is Element => item !== 'closed' && item.name === name) ?? expect.fail(`no ${name}`),
  };
}
