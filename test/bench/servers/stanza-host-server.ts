/** See stanza-host.ts: `node stanza-host-server.ts PORT DIRECTORY`, with the terms of the run in DIRECTORY/terms.json.
 *  It listens on loopback, and lets everybody in. @module */
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { createServer as createTlsServer } from 'node:tls';
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { createStanzaHost, sqliteAccountsStore } from '../../../src/account-host/index.ts';
import type { StanzaClient } from '../../../src/account-host/index.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { StreamReader } from '../../../src/core/xml/reader.ts';
import type { Terms } from '../server.ts';

const [port = '', directory = '.'] = process.argv.slice(2);
const terms = JSON.parse(readFileSync(join(directory, 'terms.json'), 'utf8')) as Terms;
const HEADER = `<stream:stream xmlns='${NS.client}' xmlns:stream='${NS.streams}' from='localhost' version='1.0'>`;
const PLAIN = `<mechanisms xmlns='${NS.sasl}'><mechanism>PLAIN</mechanism></mechanisms>`;
const limits = { maxStanzaBytes: 262_144, maxDepth: 64, maxAttributes: 64 };

const database = new DatabaseSync(join(directory, 'messages.sqlite'));
database.exec('PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL');
const host = createStanzaHost({
  domain: 'localhost',
  store: sqliteAccountsStore(database),
  parse,
  hasUser: () => true,
});
await host.start();

function accept(socket: Socket): void {
  let reader = new StreamReader(limits);
  let user: string | undefined;
  let client: StanzaClient<Element> | undefined;
  let output = '';
  const flush = (): void => void (socket.writable && socket.write(output), (output = ''));
  /** All that one callback of the event loop sends is one write. */
  function send(xml: string): void {
    if (output === '') process.nextTick(flush);
    output += xml;
  }
  const close = (): void => (send('</stream:stream>'), flush(), void socket.end());
  function open(): void {
    send(`${HEADER}<stream:features>${user === undefined ? PLAIN : host.features}</stream:features>`);
    if (user !== undefined) client = host.attach(user, { send, close, destroy: () => socket.destroy() });
  }
  function logIn(element: Element): void {
    // The other request before a login is a registration.
    if (element.name !== 'auth') return send(`<iq type='result' id='${element.attrs.id}'/>`);
    user = `${atob(element.getText()).split('\0')[1]}@localhost`;
    reader = new StreamReader(limits);
    send(`<success xmlns='${NS.sasl}'/>`);
  }
  socket.setNoDelay(true).on('data', (bytes: Buffer) => {
    for (const event of reader.push(bytes))
      if (event.type === 'header') open();
      else if (event.type === 'element') (client?.receive ?? logIn)(event.element);
      else (client?.end ?? close)();
  });
  socket.on('error', () => socket.destroy()).on('close', () => client?.lost());
}

const server = terms.certificate === undefined ? createServer(accept) : createTlsServer(terms.certificate, accept);
server.listen(Number(port), '127.0.0.1', 1_024);
process.once('SIGTERM', () => process.exit());
