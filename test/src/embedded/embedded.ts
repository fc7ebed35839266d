/** A server of `createServer` for one test, and clients on it over real sockets. @module */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Element } from 'ltx';
import { onTestFinished } from 'vitest';
import { createServer, type EmbeddedServer, type EmbeddedServerOptions } from '../../../src/index.ts';
import { KeptLog } from '../runtime/running.ts';
import { Connection } from '../../support/world/connection.ts';

export const ports = { c2s: 0, c2sTls: false, http: false, https: false } as const;

export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'waystate-embedded-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** Reads up to the first element that has this text, and returns that element. */
export async function until(client: Connection, text: string): Promise<Element> {
  for (;;) {
    const element = await client.element();
    if (String(element).includes(text)) return element;
  }
}

/** Everything that a client reads up to the answer to a ping, as text. */
export async function drain(client: Connection): Promise<string> {
  client.send('<iq id="drain" type="get" to="localhost"><ping xmlns="urn:xmpp:ping"/></iq>');
  let read = '';
  for (let next = await client.element(); next.attrs['id'] !== 'drain'; next = await client.element()) read += next;
  return read;
}

export const chat = (to: string, body: string): string =>
  `<message to="${to}@localhost" type="chat" id="${body}"><body>${body}</body></message>`;

export const joining = (room: string, nick: string): string =>
  `<presence to="${room}@rooms.localhost/${nick}"><x xmlns="http://jabber.org/protocol/muc"/></presence>`;

export interface Embedded {
  readonly server: EmbeddedServer;
  /** The lines of a level. */
  logged(level: 'info' | 'warn' | 'error'): string[];
  connect(): Promise<Connection>;
  /** Creates the account if need be, and logs in as the resource `here`, with the roster and presence. */
  online(name: string): Promise<Connection>;
}

/** The monitors run, as for every server on localhost, and log what they find as errors. */
export async function embedded(options: EmbeddedServerOptions = {}): Promise<Embedded> {
  const log = new KeptLog();
  const place = 'data' in options ? {} : { memory: true };
  const server = await createServer({ ...place, ports, host: '127.0.0.1', insecurePlain: true, log, ...options });
  const clients: Connection[] = [];
  onTestFinished(() => {
    for (const client of clients) client.drop();
    return server.stop();
  });
  const connect = async (): Promise<Connection> => {
    const client = await Connection.open(server.addresses.c2s, 'plain');
    clients.push(client);
    return client;
  };
  return {
    server,
    connect,
    logged: (level) => log.lines.filter((line) => line.level === level).map(({ sentence }) => sentence),
    async online(name) {
      await server.accounts.create(name, 'secret');
      const client = await connect();
      await client.logIn(name, 'secret', 'here');
      await client.ask('<iq id="roster" type="get"><query xmlns="jabber:iq:roster"/></iq>');
      client.send('<presence/>');
      await until(client, '<presence');
      return client;
    },
  };
}
