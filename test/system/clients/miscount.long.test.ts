/** The two miscounts of `@xmpp/client`: of what comes in one read with `<enabled/>`, and of answers. @module */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { client, xml } from '@xmpp/client';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { chat, drain, embedded, ports } from '../../src/embedded/embedded.ts';

function julietAt(service: string): ReturnType<typeof client> {
  const credentials = (logIn: (account: object, mechanism: string) => Promise<void>) =>
    logIn({ username: 'juliet', password: 'secret' }, 'PLAIN');
  const juliet = client({ service, domain: 'localhost', resource: 'here', credentials, timeout: 60_000 } as never);
  juliet.reconnect.stop();
  return juliet;
}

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

  const juliet = julietAt(`ws://127.0.0.1:${(relay.address() as AddressInfo).port}`);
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

test('after its roster it gets an order once, and no request that could cross its logout', async () => {
  const { server, online } = await embedded({ ports: { ...ports, http: 0 } });
  await server.accounts.create('juliet', 'secret');
  const nurse = await online('nurse');
  const juliet = julietAt(`ws://${server.addresses.http}/xmpp-websocket`);
  await juliet.start();
  await expect.poll(() => juliet.streamManagement).toMatchObject({ enabled: true });
  await juliet.iqCaller.request(xml('iq', { type: 'get' }, xml('query', { xmlns: 'jabber:iq:roster' })));
  await Promise.all([once(juliet, 'stanza'), juliet.send(xml('presence', {}))]);
  const types: string[] = [];
  juliet.on('stanza', (stanza) => types.push(stanza.attrs.type));
  nurse.send(chat('juliet', 'order'));
  await expect.poll(() => types).toEqual(['chat', 'result']);
  await juliet.stop();
  expect(await drain(await online('juliet'))).not.toContain('order');
});
