/** `@xmpp/client` on a line that brings `<enabled/>`, a message and the request for its receipt in one read. @module */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { client } from '@xmpp/client';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { chat, drain, embedded, ports } from '../embedded/embedded.ts';

test('its stream stays open, and it is not pinged while it closes (XEP-0198 §4)', async () => {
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
  juliet.on('stanza', (stanza) => stanza.attrs.type !== 'result' && heard.push(stanza.attrs.id));
  await juliet.start();
  await expect.poll(() => heard).toEqual(['first']);
  // She logs out at the next message, whose count is one short.
  const stopped = new Promise((resolve) => juliet.once('stanza', () => resolve(juliet.stop())));
  nurse.send(chat('juliet', 'second'));
  await stopped;
  expect(heard).toEqual(['first', 'second']);
  const again = await online('juliet');
  expect(await drain(again)).not.toContain('first');
});
