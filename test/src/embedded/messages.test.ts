/** Messages and backend code: sending with a fate, the event, and the filter. @module */
import { describe, expect, test } from 'vitest';
import { BackendError, Element, StanzaError } from '../../../src/index.ts';
import type { AsyncExtension, Message, OutgoingMessage } from '../../../src/index.ts';
import { chat, drain, embedded, joining, until } from './embedded.ts';

const bodiesIn = (text: string): string[] => [...text.matchAll(/<body>([^<]*)/g)].map(([, body = '']) => body);

describe('sendMessage', () => {
  test('resolves with the fate and its reason', async () => {
    const { server, online, logged } = await embedded();
    const juliet = await online('juliet');
    await server.accounts.create('romeo');
    const to = ['juliet', 'Romeo@localhost', 'nobody', 'paris@verona.test'];
    const sent = await Promise.all(to.map((each) => server.sendMessage({ to: each, body: '<b> & \r' })));
    expect(sent.map(({ fate, reason }) => `${fate}: ${reason?.code}`)).toEqual([
      'delivered: written',
      'stored: offline',
      'bounced: no-such-account',
      'bounced: federation-off',
    ]);
    const message = await juliet.element();
    expect([message.attrs['from'], message.attrs['id'], message.getChildText('body')]).toEqual([
      'localhost',
      sent[0]?.id,
      '<b> & \r',
    ]);
    expect(logged('error')).toEqual([]);
  });

  test('is pending until a client acknowledges, and the event tells the end', async () => {
    const { server, online } = await embedded();
    const juliet = await online('juliet');
    await juliet.ask('<enable xmlns="urn:xmpp:sm:3"/>');
    const late = await server.sendMessage({ to: 'juliet', body: 'first', timeoutMs: 20 });
    expect(late.fate).toBe('pending');
    const fate = new Promise((resolve) => server.on('fate', resolve));
    const second = server.sendMessage({ to: 'juliet', body: 'second', timeoutMs: 60_000 });
    await until(juliet, 'second');
    juliet.send('<a xmlns="urn:xmpp:sm:3" h="2"/>');
    expect(await fate).toMatchObject({ id: late.id, fate: 'delivered' });
    expect(await second).toMatchObject({ fate: 'delivered', reason: { code: 'acknowledged' } });
  });

  test('a message that is sent during a reload is delivered as soon as the new page has it', async () => {
    const { server, online, connect } = await embedded();
    const old = await online('juliet');
    await old.ask('<enable xmlns="urn:xmpp:sm:3" resume="true"/>');
    old.drop();
    const sent = server.sendMessage({ to: 'juliet', body: 'meanwhile', timeoutMs: 60_000 });
    const page = await connect();
    await page.logIn('juliet', 'secret', 'next');
    page.send('<presence/>');
    await until(page, 'meanwhile');
    expect(await sent).toMatchObject({ fate: 'delivered', routes: ['juliet@localhost/next'] });
  });

  test('keeps the order of calls, and speaks in the name of an account', async () => {
    const { server, online } = await embedded();
    const juliet = await online('juliet');
    await server.accounts.create('romeo');
    const bodies = Array.from({ length: 300 }, (_, n) => String(n));
    const sent = await Promise.all(bodies.map((body) => server.sendMessage({ from: 'romeo', to: 'juliet', body })));
    const read = await drain(juliet);
    expect([bodiesIn(read), new Set(sent.map(({ fate }) => fate))]).toEqual([bodies, new Set(['delivered'])]);
    expect(read).toContain('from="romeo@localhost"');
  });

  test.each<[object, string]>([
    [{ to: 'a b', body: 'x' }, 'neither a name nor an address'],
    [{ body: 'x' }, 'neither a name nor an address'],
    [{ to: 'juliet' }, 'needs a body'],
    [{ to: 'juliet', body: 5 }, 'are strings'],
    [{ to: 'juliet', body: 'x', from: 'pope@rome.test' }, 'not an address of localhost'],
    [{ to: 'juliet', body: 'x', type: 'groupchat' }, 'use rooms.post'],
    [{ to: 'juliet', body: 'x', timeoutMs: -1 }, 'timeoutMs'],
    [{ to: 'juliet', children: [new Element('a b')] }, 'not well-formed'],
  ])('rejects %j with a TypeError', async (message, words) => {
    const sent = (await embedded()).server.sendMessage(message as OutgoingMessage);
    await expect(sent).rejects.toThrow(TypeError);
    await expect(sent).rejects.toThrow(words);
  });

  test('a message under way at the stop is stored, and later calls are refused', async () => {
    const { server } = await embedded();
    await server.accounts.create('juliet');
    const sent = server.sendMessage({ to: 'juliet', body: 'last' });
    await server.stop();
    expect((await sent).fate).toBe('stored');
    await expect(server.sendMessage({ to: 'juliet', body: 'late' })).rejects.toThrow(BackendError);
    await expect(server.accounts.list()).rejects.toThrow('has been stopped');
  });
});

test('a filter reads the texts in all languages', async () => {
  const { online } = await embedded({ filter: ({ body }: Message) => (body?.includes('spam') ? null : undefined) });
  const [romeo, juliet] = [await online('romeo'), await online('juliet')];
  for (const text of ['spam', 'Hallo'])
    romeo.send(`<message to="juliet@localhost"><body>Hello</body><body xml:lang="de">${text}</body></message>`);
  expect(String(await until(juliet, 'Hello'))).toContain('Hallo');
});

describe('the event for accepted messages', () => {
  test('comes once for each, in order, and not for what is refused', async () => {
    const filter = ({ body }: Message) => (body === 'spam' ? null : undefined);
    const { server, online } = await embedded({ filter });
    const [romeo, juliet] = [await online('romeo'), await online('juliet')];
    await Promise.all([server.accounts.create('nurse'), server.rooms.create('garden'), server.rooms.create('tomb')]);
    for (const [client, nick] of [
      [romeo, 'r'],
      [juliet, 'j'],
    ] as const) {
      client.send(joining('garden', nick));
      await until(client, '<subject');
    }
    const heard: string[] = [];
    const stop = server.on('message', ({ from, to, type, body }) => heard.push(`${from} ${to} ${type} ${body}`));
    const say = (room: string): string =>
      `<message to="${room}@rooms.localhost" type="groupchat"><body>in ${room}</body></message>`;
    romeo.send(chat('juliet', 'online') + chat('nobody', 'lost') + chat('juliet', 'spam') + chat('nurse', 'offline'));
    romeo.send(say('tomb') + say('garden'));
    await until(juliet, 'in garden');
    await server.sendMessage({ to: 'juliet', body: 'of the program' });
    stop();
    romeo.send(chat('juliet', 'unheard'));
    await until(juliet, 'unheard');
    expect(heard).toEqual([
      'romeo@localhost juliet@localhost chat online',
      'romeo@localhost nurse@localhost chat offline',
      'romeo@localhost garden@rooms.localhost groupchat in garden',
    ]);
  });

  test('a listener may answer, and one that fails is logged', async () => {
    const { server, online, logged } = await embedded();
    const [romeo] = [await online('romeo'), await server.accounts.create('echo')];
    server.on('message', () => Promise.reject(new Error('a bug')));
    server.on('message', ({ from, to, body = '' }) => server.sendMessage({ from: to, to: from, body }));
    expect((await romeo.ask(chat('echo', 'Hello'))).attrs['from']).toBe('echo@localhost');
    expect(logged('error')).toEqual(['a listener has failed']);
  });
});

describe('the filter', () => {
  test('holds back later stanzas of one sender, and nobody else', async () => {
    const slow = Promise.withResolvers<void>();
    const filter = async ({ body }: Message) => (body === 'first' ? slow.promise : undefined);
    const { online, logged } = await embedded({ filter, filterTimeoutMs: 60_000 });
    const [romeo, nurse, juliet] = [await online('romeo'), await online('nurse'), await online('juliet')];
    romeo.send(chat('juliet', 'first') + chat('juliet', 'second'));
    nurse.send(chat('juliet', 'other'));
    expect((await juliet.element()).getChildText('body')).toBe('other');
    // What the server has read is not lost with the connection.
    romeo.send('</stream:stream>');
    slow.resolve();
    expect(bodiesIn(`${await juliet.element()}${await juliet.element()}`)).toEqual(['first', 'second']);
    expect(logged('error')).toEqual([]);
  });

  test('passes, changes, refuses and drops; a failure refuses one message and ends no session', async () => {
    const verdicts: Record<string, (message: Message) => unknown> = {
      change: async ({ stanza }) => void stanza.getChild('body')?.t('d'),
      replace: async () => new Element('message', { type: 'chat' }).c('body').t('replaced').root(),
      refuse: async () => new StanzaError('policy-violation', 'No quarrels.'),
      drop: async () => null,
      reject: () => Promise.reject(new Error('the service is down')),
      throw: () => JSON.parse('{'),
      hang: () => new Promise(() => {}),
      boolean: async () => false,
      pass: () => undefined,
    };
    const filter = (message: Message) => verdicts[message.body ?? '']?.(message) as undefined;
    const { online, logged } = await embedded({ filter, filterTimeoutMs: 200 });
    const [romeo, juliet] = [await online('romeo'), await online('juliet')];
    for (const body of Object.keys(verdicts)) romeo.send(chat('juliet', body));
    const errors = [...(await drain(romeo)).matchAll(/id="(\w+)".*?<error[^>]*><([\w-]+)/g)];
    expect(errors.map(([, id, condition]) => `${id} ${condition}`)).toEqual([
      'refuse policy-violation',
      ...['reject', 'throw', 'hang', 'boolean'].map((id) => `${id} internal-server-error`),
    ]);
    expect(bodiesIn(await drain(juliet))).toEqual(['changed', 'replaced', 'pass']);
    expect(logged('error').map((line) => /failed|in time/.exec(line)?.[0])).toEqual([
      'failed',
      'failed',
      'in time',
      'failed',
    ]);
  });

  test('a stop waits for it, and the message is kept', async () => {
    const [asked, verdict] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const { server, online } = await embedded({ filter: () => (asked.resolve(), verdict.promise) });
    const [romeo] = [await online('romeo'), await server.accounts.create('juliet')];
    const fate = new Promise((resolve) => server.on('fate', resolve));
    romeo.send(chat('juliet', 'last'));
    await asked.promise;
    const stopped = server.stop();
    verdict.resolve();
    await until(romeo, 'system-shutdown');
    romeo.drop();
    await stopped;
    expect(await fate).toMatchObject({ id: 'last', fate: 'stored' });
  });

  test('is told which message a room sends in a user’s name, and the invitation waits for it', async () => {
    const [seen, verdict] = [Promise.withResolvers<Message>(), Promise.withResolvers<undefined>()];
    const filter = (message: Message) => (message.isIndirect ? (seen.resolve(message), verdict.promise) : undefined);
    const { online } = await embedded({ filter });
    const [romeo, juliet] = [await online('romeo'), await online('juliet')];
    const muc = 'http://jabber.org/protocol/muc';
    romeo.send(`<presence to="hall@rooms.localhost/romeo"><x xmlns="${muc}"/></presence>`);
    romeo.send(
      `<message to="hall@rooms.localhost"><x xmlns="${muc}#user"><invite to="juliet@localhost"/></x></message>`,
    );
    expect(await seen.promise).toMatchObject({ from: 'romeo@localhost', to: 'juliet@localhost' });
    expect(await drain(juliet)).not.toContain('<invite');
    verdict.resolve(undefined);
    expect((await until(juliet, '<invite')).attrs['from']).toBe('hall@rooms.localhost');
  });

  test('an async stanza() of an extension works, and may not send after its first await', async () => {
    const extension: AsyncExtension = {
      name: 'slow',
      async stanza(host, { stanza }) {
        await Promise.resolve();
        if (stanza.attrs['id'] === 'late') host.submit(new Element('message', { to: 'juliet@localhost' }));
      },
    };
    const { online, logged } = await embedded({ extensions: [extension] });
    const [romeo, juliet] = [await online('romeo'), await online('juliet')];
    expect(String(await romeo.ask(chat('juliet', 'late') + chat('juliet', 'fine')))).toContain('internal-server-error');
    expect((await juliet.element()).getChildText('body')).toBe('fine');
    expect(logged('error')).toEqual(['a filter has failed; a stanza was refused']);
  });
});
