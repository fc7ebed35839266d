/** The two servers on a stanza host as processes: docs/examples/node-xmpp-server.js under `waystate verify`, with a
 *  resumption and a kill, and the shutdown of both. @module */
import { spawn } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { parse } from 'ltx';
import { describe, expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { verifyServer } from '../../../src/cli/commands/verify.ts';
import { temporaryFolder } from '../../src/embedded/embedded.ts';
import { Connection } from '../../support/world/connection.ts';
import { bindOf, loginOf } from './xmpp-server/adapter.ts';

const SM = 'xmlns="urn:xmpp:sm:3"';
const CHAT = '<message to="juliet@localhost" type="chat" id="1"><body>Good night</body></message>';

async function start(example: string, file = join(temporaryFolder(), 'messages.sqlite')) {
  const path = join(import.meta.dirname, '../../../docs/examples', example);
  const args = ['--conditions=waystate-source', '--no-warnings', path, '0', file];
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  const exited = once(child, 'exit');
  const [address] = (await once(createInterface(child.stdout), 'line')) as [string];
  return { address, file, end: async (signal: NodeJS.Signals) => (child.kill(signal), (await exited)[0]) };
}

test('xmpp-server.ts at SIGTERM: a client reads both goodbyes, and gets its unacknowledged message again', async () => {
  async function logIn(address: string, ...frames: string[]): Promise<string[]> {
    const [socket, heard] = [new WebSocket(address), [] as string[]];
    socket.on('message', (data) => {
      const { name, attrs } = parse(String(data));
      heard.push([name, attrs.from, attrs.type].filter(Boolean).join(' '));
    });
    await once(socket, 'open');
    for (const frame of [...loginOf('juliet'), bindOf('a'), `<enable ${SM}/>`, '<presence/>', ...frames])
      socket.send(frame);
    await expect.poll(() => heard).toContain('message juliet@localhost/a chat');
    return heard;
  }
  const { address, file, end } = await start('xmpp-server.ts');
  const heard = await logIn(address, '<presence to="garden@rooms.localhost/Juliet"/>', CHAT);
  await expect.poll(() => heard).toContain('presence garden@rooms.localhost/Juliet');
  expect(await end('SIGTERM')).toBe(0);
  await expect
    .poll(() => heard.filter((each) => each !== 'r' && each !== 'a').slice(-4))
    .toEqual([
      'presence juliet@localhost/a unavailable',
      'presence garden@rooms.localhost/Juliet unavailable',
      'stream:error',
      'close',
    ]);
  await logIn((await start('xmpp-server.ts', file)).address);
});

test('xmpp-server.ts: every theorem of waystate verify --profile strict holds over WebSocket', async () => {
  const { address } = await start('xmpp-server.ts', ':memory:');
  const printed: string[] = [];
  const accounts = 'juliet:secret,romeo:secret,nurse:secret';
  await verifyServer(
    address,
    { accounts, profile: 'strict', runs: 20, seed: 1, room: 'garden@rooms.localhost' },
    { print: (text) => void printed.push(text), signals: new EventEmitter() },
  );
  expect(printed.join('\n')).toMatch(/histories: \d\d hold, 0 fail/);
});

describe('node-xmpp-server.js', () => {
  const example = 'node-xmpp-server.js';

  async function connect(address: string): Promise<Connection> {
    const client = await Connection.open(address.replace('localhost', '127.0.0.1'), 'plain');
    onTestFinished(() => client.drop());
    return client;
  }

  async function logIn(address: string, name: string): Promise<Connection> {
    const client = await connect(address);
    await client.logIn(name, 'secret', 'a');
    return client;
  }

  test('every theorem of waystate verify --profile strict holds', async () => {
    const { address } = await start(example, ':memory:');
    const printed: string[] = [];
    await verifyServer(
      address,
      { accounts: 'juliet:secret,romeo:secret,nurse:secret', profile: 'strict', runs: 50, seed: 1 },
      { print: (text) => void printed.push(text), signals: new EventEmitter() },
    );
    expect(printed.join('\n')).toMatch(/histories: \d\d hold, 0 fail, 0 not seen/);
  });

  test('a session is resumed after a cut, and an acknowledged message survives a kill', async () => {
    const { address, file, end } = await start(example);
    const [juliet, romeo] = [await logIn(address, 'juliet'), await logIn(address, 'romeo')];
    const { id } = (await juliet.ask(`<enable ${SM} resume="true"/>`)).attrs;
    juliet.drop();
    await romeo.ask(`<enable ${SM}/>`);
    expect((await romeo.ask(`${CHAT}<r ${SM}/>`)).attrs['h']).toBe('1');
    const again = await connect(address);
    await again.authenticate('juliet', 'secret');
    expect((await again.ask(`<resume ${SM} previd="${id}" h="0"/>`)).name).toBe('resumed');
    expect((await again.element()).attrs.id).toBe('1');
    await end('SIGKILL');
    const later = await logIn((await start(example, file)).address, 'juliet');
    expect([(await later.ask('<presence/>')).name, (await later.element()).attrs.id]).toEqual(['presence', '1']);
  });

  test('text in and behind CDATA arrives whole, wherever TCP cuts it', async () => {
    const { address } = await start(example, ':memory:');
    const [juliet, romeo] = [await logIn(address, 'juliet'), await logIn(address, 'romeo')];
    const xml = CHAT.replace('Good night', 'a]<![CDATA[<?xml?><![CDATA[&amp;]]]>b<![CDATA[]]>&lt;');
    for (let cut = xml.indexOf('a]'); cut < xml.indexOf('</body>'); cut += 1) {
      // The answer shows that the server has read the first piece.
      await romeo.ask(`<iq type="get" id="p"><ping xmlns="urn:xmpp:ping"/></iq>${xml.slice(0, cut)}`);
      romeo.send(xml.slice(cut));
      expect((await juliet.element()).getChildText('body')).toBe('a]<?xml?><![CDATA[&amp;]b<');
    }
  });

  test('at SIGTERM a client reads its goodbye before the closing tag', async () => {
    const { address, end } = await start(example);
    const juliet = await logIn(address, 'juliet');
    await juliet.ask('<presence/>');
    const exitCode = end('SIGTERM');
    expect((await juliet.element()).attrs.type).toBe('unavailable');
    expect(String(await juliet.element())).toContain('system-shutdown');
    expect([await juliet.next(), await exitCode]).toEqual(['closed', 0]);
  });

  test('a wrong password, an unknown mechanism and broken XML end no other stream', async () => {
    const { address } = await start(example);
    const [juliet, romeo, stranger] = [
      await logIn(address, 'juliet'),
      await logIn(address, 'romeo'),
      await connect(address),
    ];
    await expect((await connect(address)).logIn('romeo', 'wrong')).rejects.toThrow('not-authorized');
    await stranger.openStream();
    stranger.send('<auth xmlns="urn:ietf:params:xml:ns:xmpp-sasl" mechanism="NONE"/>');
    expect(await stranger.next()).toBe('closed');
    expect(String(await romeo.ask('<message><body></message>'))).toContain('not-well-formed');
    expect((await juliet.ask('<presence/>')).name).toBe('presence');
  });
});
