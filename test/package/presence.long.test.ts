/** The released program presence-server.ts, against the installed package, by what its clients hear. @module */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { Project } from './installed.ts';

let project: Project;
let server: ChildProcess;
let address = '';
const clients: Client[] = [];

beforeAll(() => {
  project = new Project(['ws', '@types/ws', '@types/node', 'undici-types']);
  cpSync(join(import.meta.dirname, '../released/programs/examples'), project.folder, { recursive: true });
});
afterAll(() => project.remove());

async function start(): Promise<void> {
  const child = spawn(process.execPath, ['presence-server.ts', '0'], {
    cwd: project.folder,
    stdio: ['ignore', 'pipe', 'inherit'],
    env: { ...process.env, RESUMPTION_MS: '1000' },
  });
  server = child;
  const [line] = (await once(createInterface(child.stdout), 'line')) as [string];
  address = line.replace('http', 'ws');
}
afterEach(() => {
  for (const { socket } of clients.splice(0)) socket.terminate();
  server.kill();
});

interface Client {
  readonly socket: WebSocket;
  /** What it has been told, without its key. */
  readonly heard: object[];
  readonly key: string;
  say(what: unknown): void;
}

async function connect(name: string, key = '', received = 0): Promise<Client> {
  const socket = new WebSocket(`${address}/?${new URLSearchParams({ name, key, received: String(received) })}`);
  const heard: object[] = [];
  let given = key;
  socket.on('message', (data) => {
    const { key: mine, ...rest } = JSON.parse(String(data)) as { key?: string };
    given = mine ?? given;
    heard.push(rest);
  });
  await once(socket, 'message');
  const client = {
    socket,
    heard,
    key: given,
    say: (what: unknown) => socket.send(typeof what === 'string' ? what : JSON.stringify(what)),
  };
  clients.push(client);
  return client;
}

const told = (client: Client, ...what: object[]): Promise<void> => expect.poll(() => client.heard).toEqual(what);

describe("the release: presence in a server of one's own", () => {
  beforeEach(start);

  test('others see who is online and who is away, and a message arrives at who shows nothing (DESIGN D1)', async () => {
    const juliet = await connect('juliet');
    const romeo = await connect('romeo');
    await told(romeo, { people: { juliet: 'online' } });
    romeo.say({ status: 'away' });
    romeo.say({ status: 'hidden' });
    await told(
      juliet,
      { people: {} },
      { who: 'romeo', status: 'online' },
      { who: 'romeo', status: 'away' },
      { who: 'romeo', status: 'gone' },
    );
    juliet.say({ to: 'romeo', text: 'hello' });
    await told(romeo, { people: { juliet: 'online' } }, { from: 'juliet', text: 'hello' });
  });

  test('who loses the network for a moment is not said to be gone, and has what was written meanwhile, once (DESIGN D6)', async () => {
    const juliet = await connect('juliet');
    const romeo = await connect('romeo');
    juliet.say({ to: 'romeo', text: '1' });
    juliet.say({ to: 'romeo', text: '2' });
    await told(romeo, { people: { juliet: 'online' } }, { from: 'juliet', text: '1' }, { from: 'juliet', text: '2' });
    romeo.socket.terminate();
    juliet.say({ to: 'romeo', text: '3' });
    const back = await connect('romeo', romeo.key, 1);
    await told(
      back,
      { people: { juliet: 'online', romeo: 'online' } },
      { from: 'juliet', text: '2' },
      { from: 'juliet', text: '3' },
    );
    await told(juliet, { people: {} }, { who: 'romeo', status: 'online' });
  });

  test('others hear once of who does not come back, and what was written waits for the next log-in (DESIGN D6)', async () => {
    const juliet = await connect('juliet');
    const romeo = await connect('romeo');
    romeo.socket.terminate();
    juliet.say({ to: 'romeo', text: 'hello' });
    await told(juliet, { people: {} }, { who: 'romeo', status: 'online' }, { who: 'romeo', status: 'gone' });
    await told(await connect('romeo', romeo.key), { people: { juliet: 'online' } }, { from: 'juliet', text: 'hello' });
  });

  test('who is logged in twice has messages twice, and is gone when both are (RFC 6121 §4.5.2)', async () => {
    const juliet = await connect('juliet');
    const [phone, laptop] = [await connect('romeo'), await connect('romeo')];
    juliet.say({ to: 'romeo', text: 'hello' });
    for (const device of [phone, laptop])
      await expect.poll(() => device.heard.at(-1)).toEqual({ from: 'juliet', text: 'hello' });
    phone.socket.close(1000);
    await once(phone.socket, 'close');
    laptop.say({ to: 'juliet', text: 'still here' });
    await told(juliet, { people: {} }, { who: 'romeo', status: 'online' }, { from: 'romeo', text: 'still here' });
    laptop.socket.close(1000);
    await expect.poll(() => juliet.heard.at(-1)).toEqual({ who: 'romeo', status: 'gone' });
  });

  test('bad input hurts nobody else', async () => {
    const juliet = await connect('juliet');
    const romeo = await connect('romeo');
    for (const bad of ['{', 'null', '[]', '7', { status: 'x' }, { to: {} }, { received: -5 }, { received: 1e9 }])
      romeo.say(bad);
    romeo.say({ to: 'juliet', text: 'hello' });
    await expect.poll(() => juliet.heard.at(-1)).toEqual({ from: 'romeo', text: 'hello' });
  });
});
