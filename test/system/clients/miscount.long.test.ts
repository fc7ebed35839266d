/** The two miscounts of `@xmpp/client`: of what comes in one read with `<enabled/>`, and of answers. @module */
import { once } from 'node:events';
import type { AddressInfo, Socket } from 'node:net';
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

/** Starts a WebSocket relay, whose frames for the client go through `forward`. Gives its URL. */
async function relayTo(address: unknown, forward: (text: string, near: WebSocket, socket: Socket) => void) {
  const relay = new WebSocketServer({ host: '127.0.0.1', port: 0 }).on('connection', (near, { socket }) => {
    const far = new WebSocket(`ws://${String(address)}/xmpp-websocket`, 'xmpp');
    const opened = once(far, 'open');
    near.on('message', (frame) => void opened.then(() => far.send(String(frame)))).on('close', () => far.close());
    far.on('message', (frame) => forward(String(frame), near, socket));
  });
  onTestFinished(() => relay.close());
  await once(relay, 'listening');
  return `ws://127.0.0.1:${(relay.address() as AddressInfo).port}`;
}

test('its stream stays open, and it is not pinged while it closes (XEP-0198 §4)', async () => {
  const { server, online } = await embedded({ ports: { ...ports, http: 0 } });
  await server.accounts.create('juliet', 'secret');
  const nurse = await online('nurse');
  const relay = await relayTo(server.addresses.http, (text, near, socket) => {
    if (text.includes('<enabled')) {
      socket.cork();
      nurse.send(chat('juliet', 'first'));
    }
    near.send(text);
    if (text.startsWith('<r ')) socket.uncork();
  });
  const juliet = julietAt(relay);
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

test('on a slow line it is pinged first, and still gets the end of a long backlog once', async () => {
  const { server, online } = await embedded({ ports: { ...ports, http: 0 } });
  await server.accounts.create('juliet', 'secret');
  const nurse = await online('nurse');
  // The line stalls behind the first request of the backlog, until the server has sent its ping.
  let line: 'free' | 'slowing' | 'stalled' = 'free';
  const frames: string[] = [];
  const relay = await relayTo(server.addresses.http, (text, near) => {
    frames.push(text);
    if (text.includes('"order-0"')) line = 'slowing';
    else if (text.includes('urn:xmpp:ping')) line = 'free';
    if (line !== 'stalled') for (const frame of frames.splice(0)) near.send(frame);
    if (line === 'slowing' && text.startsWith('<r ')) line = 'stalled';
  });
  const juliet = julietAt(relay);
  await juliet.start();
  await expect.poll(() => juliet.streamManagement).toMatchObject({ enabled: true });
  // Its count falls short by two, so the ping alone doesn't cover the last message.
  for (let count = 0; count < 2; count += 1)
    await juliet.iqCaller.request(xml('iq', { type: 'get' }, xml('query', { xmlns: 'jabber:iq:roster' })));
  await Promise.all([once(juliet, 'stanza'), juliet.send(xml('presence', {}))]);
  const types: string[] = [];
  juliet.on('stanza', (stanza) => types.push(stanza.attrs.type));
  for (let order = 0; order < 100; order += 1) nurse.send(chat('juliet', `order-${order}`));
  await expect.poll(() => types.slice(-3), { timeout: 15_000 }).toEqual(['chat', 'get', 'result']);
  await juliet.stop();
  expect(await drain(await online('juliet'))).not.toContain('order');
});
