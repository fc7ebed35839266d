/** A plugin that logs every event, and two users who cause one of each kind. @module */
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { EmbeddedServerOptions, PluginServer } from '../../../../src/index.ts';
import type { Connection } from '../../../support/world/connection.ts';
import { chat, joining, temporaryFolder, until } from '../../embedded/embedded.ts';

export function pluginFile(code: string, name = 'own.mjs'): string {
  const file = join(temporaryFolder(), name);
  writeFileSync(file, code);
  return file;
}

export interface Exports extends Pick<EmbeddedServerOptions, 'extensions' | 'authenticator'> {
  start?(server: PluginServer): unknown;
}

/** The file takes its exports from the test, and so has the classes of the test's server. */
export function fileOf(exports: Exports, name?: string): string {
  const key = randomUUID();
  Reflect.set(globalThis, key, exports);
  onTestFinished(() => void Reflect.deleteProperty(globalThis, key));
  return pluginFile(`export default globalThis['${key}'];`, name);
}

export const reporter = `
  export function start({ on, log, isLeader }) {
    for (const type of ['accountCreated', 'accountRemoved']) on(type, (account) => log.info(type + ' ' + account));
    for (const type of ['message.sent', 'session.started', 'session.ended', 'room.joined', 'room.left'])
      on(type, ({ data }) => log.info(type + ' ' + (data.user ?? data.from)));
    on('message', ({ from }) => log.info('message ' + from));
    on('fate', ({ id, fate, to }) => id === 'hello' && log.info(fate + ' ' + to));
    return () => log.info('stopped, leader: ' + isLeader());
  }
  async function answer(host, { from, payload }) {
    await new Promise((resolve) => setTimeout(resolve, 1));
    host.submit(new payload.constructor('message', { to: from.full, id: 'late' }));
    return payload;
  }
  export const extensions = [{ name: 'x', iq: [{ name: 'x', xmlns: 'x', types: ['get'], to: ['contact'], answer }] }];`;

/** @returns what the plugin must have logged */
export async function causeEvents(names: readonly string[], clients: readonly Connection[]): Promise<string[]> {
  for (const [index, client] of clients.entries()) {
    const other = names[1 - index]!;
    client.send(`<iq type="get" id="x" to="${other}@localhost"><x xmlns="x"/></iq>`);
    for (let read = ''; !read.includes('"late"') || !read.includes('<x xmlns="x"');) read += await client.element();
    client.send(chat(other, 'hello') + joining(`hall${index}`, 'me'));
    await until(clients[1 - index]!, 'hello');
    await until(client, '<subject');
  }
  for (const client of clients) {
    client.send('<iq type="set" id="bye"><query xmlns="jabber:iq:register"><remove/></query></iq>');
    await until(client, 'xmpp-streams');
    client.drop();
  }
  const ofAccounts = ['accountCreated', 'accountRemoved', 'session.started', 'session.ended'];
  const kinds = [...ofAccounts, 'message', 'message.sent', 'delivered', 'room.joined', 'room.left'];
  // The server has sent each of them the late message.
  return names.flatMap((name) => [...kinds.map((kind) => `${kind} ${name}@localhost`), 'message.sent localhost']);
}
