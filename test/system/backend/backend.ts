/** A server with a backend that uses it over HTTP, and the stanzas of its users. @module */
import { expect } from 'vitest';
import type { EmbeddedServerOptions, ServerAdmin } from '../../../src/index.ts';
import type { MessageEventData } from '../../../src/core/application/chat-event.ts';
import { withConsole, type Client } from '../../src/console/client.ts';
import { drain, until } from '../../src/embedded/embedded.ts';
import { checked } from '../../src/server/operations/live-server.ts';
import { Receiver } from '../../src/server/webhooks/receiver.ts';
import type { Connection } from '../../support/world/connection.ts';

export const scopes = [
  'messages:send',
  'messages:read',
  'contacts',
  'messages:edit',
  'messages:erase',
  'conversations',
  'files:delete',
] as const;

export const limits = { stanzasPerSecond: 10_000, closeTimeoutMs: 20 };

/** The calls of a backend. A refusal rejects with its status and sentence. */
export function backendOf(client: Client) {
  const call = checked(async (name, input) => {
    const { status, json } = await client.call(name, input);
    if (status !== 200) throw new Error(`${status} ${String(json['message'])}`);
    return json;
  });
  const list = (input: object) =>
    call('conversations.list', input) as unknown as ReturnType<ServerAdmin['conversations']['list']>;
  return {
    call,
    list,
    send: (input: object) => call('messages.send', input) as unknown as ReturnType<ServerAdmin['messages']['send']>,
    bodies: async (input: object) => (await call('messages.history', input)).items.map(({ body }) => body),
    /** Each conversation as its name, its unread count and its last text. */
    lines: async (account: string) =>
      (await list({ account })).items.map((each) => `${each.with.split('@')[0]} ${each.unread} ${each.last.body}`),
  };
}

export async function withBackend(options: EmbeddedServerOptions = {}, name = 'backend') {
  const started = await withConsole({ limits, ...options }, ['juliet', 'romeo', 'shop']);
  const { token } = await started.server.admin.tokens.create({ name, scopes });
  const client = started.stranger.with({ authorization: `Bearer ${token}` });
  return { ...started, client, ...backendOf(client) };
}

/** The same with an endpoint and a listener, which get the events of messages. */
export async function withWebhooks(settings = { text: true }) {
  const receiver = await Receiver.open();
  const started = await withBackend({ webhooks: { ...receiver.settings, concurrency: 1, ...settings } });
  const heard: MessageEventData[] = [];
  started.server.on('message.sent', ({ data }) => heard.push(data));
  return { ...started, receiver, heard };
}

/** The content of an item or an event, without its other members. */
export const contentIn = (message: object): object =>
  Object.fromEntries(
    Object.entries(message).filter(([name]) => /^(body|attachments|data|dataType|replyTo)$/.test(name)),
  );

export const correction = (id: string, body = 'corrected'): string =>
  `<body>${body}</body><replace xmlns="urn:xmpp:message-correct:0" id="${id}"/>`;

export const retraction = (id = ''): string =>
  `<retract xmlns="urn:xmpp:message-retract:1" id="${id}"/><body>gone</body>`;

export const marker = (id = '', name = 'displayed'): string => `<${name} xmlns="urn:xmpp:chat-markers:0" id="${id}"/>`;

/** Sends a message, and waits until the server has handled it. */
export function say(client: Connection, to: string, children: string, id = 'id'): Promise<string> {
  const type = to.includes('@rooms.') ? 'groupchat' : 'chat';
  client.send(`<message to="${to}" type="${type}" id="${id}">${children}</message>`);
  return drain(client);
}

export function publish(client: Connection, node: string, id: string, payload: string): Promise<string> {
  const request = `<publish node="${node}"><item id="${id}">${payload}</item></publish>`;
  client.send(`<iq type="set" id="p"><pubsub xmlns="http://jabber.org/protocol/pubsub">${request}</pubsub></iq>`);
  return drain(client);
}

/** Publishes a read position (XEP-0490). */
export function display(client: Connection, chat: string, stanzaId = ''): Promise<string> {
  const node = 'urn:xmpp:mds:displayed:0';
  const position = `<stanza-id xmlns="urn:xmpp:sid:0" id="${stanzaId}"/>`;
  return publish(client, node, chat, `<displayed xmlns="${node}">${position}</displayed>`);
}

/** Uploads a file of five bytes. `put` repeats that with the same slot; it and `get` give the status. */
export async function upload(client: Connection) {
  const wanted = '<request xmlns="urn:xmpp:http:upload:0" filename="a.txt" size="5"/>';
  client.send(`<iq id="slot" type="get" to="upload.localhost">${wanted}</iq>`);
  const answer = await until(client, 'id="slot"');
  const slot = answer.getChild('slot')?.getChild('put');
  if (slot === undefined) throw new Error(String(answer));
  const { url = '' } = slot.attrs;
  const ask = async (request: RequestInit) => (await fetch(url.replace('localhost', '127.0.0.1'), request)).status;
  const put = () =>
    ask({ method: 'PUT', headers: { authorization: slot.getChildText('header') ?? '' }, body: 'Hello' });
  expect(await put()).toBe(201);
  return { url, link: `<x xmlns="jabber:x:oob"><url>${url}</url></x>`, put, get: () => ask({ method: 'HEAD' }) };
}
