/** `@xmpp/client` on a line that brings `<enabled/>`, a message and the request for its receipt in one read. @module */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { client, xml } from '@xmpp/client';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { chat, drain, embedded, ports } from '../embedded/embedded.ts';

const ping = () => xml('ping', { xmlns: 'urn:xmpp:ping' });

test('its stream stays open, and no message comes twice (XEP-0198 §4)', async () => {
  const { server, online } = await embedded({ ports: { ...ports, http: 0 } });
  await server.accounts.create('juliet', 'secret');
  const nurse = await online('nurse');
  const relay = new WebSocketServer({ host: '127.0.0.1', port: 0 }).on('connection', (near, { socket }) => {
    const far = new WebSocket(`ws://${server.addresses.http}/xmpp-websocket`, 'xmpp');
    const opened = once(far, 'open');
    near.on('message', (frame) => void opened.then(() => far.send(String(frame)))).on('close', () => far.close());
    far.on('message', (frame) => {
      const text = String(frame);
      if (text.includes('<enabled')) {
        socket.cork();
        nurse.send(chat('juliet', 'first'));
      }
      near.send(text);
      if (text.startsWith('<r ')) socket.uncork();
    });
  });
  onTestFinished(() => relay.close());
  await once(relay, 'listening');

  const service = `ws://127.0.0.1:${(relay.address() as AddressInfo).port}`;
  const credentials = (logIn: (account: object, mechanism: string) => Promise<void>) =>
    logIn({ username: 'juliet', password: 'secret' }, 'PLAIN');
  const juliet = client({ service, domain: 'localhost', resource: 'here', credentials, timeout: 60_000 } as never);
  juliet.reconnect.stop();
  const heard: string[] = [];
  juliet.on('error', (error: Error) => heard.push(error.message));
  juliet.on('stanza', (stanza) => stanza.is('message') && heard.push(stanza.attrs.id));
  await juliet.start();
  await expect.poll(() => heard).toEqual(['first']);
  // After two round trips she has answered the ping that follows a wrong count.
  for (const to of ['localhost', 'localhost']) await juliet.iqCaller.request(xml('iq', { type: 'get', to }, ping()));
  await juliet.stop();
  expect(heard).toEqual(['first']);
  const again = await online('juliet');
  expect(await drain(again)).not.toContain('first');
});
