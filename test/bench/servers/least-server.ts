/** See least.ts: `node least-server.ts PORT DIRECTORY`, with the terms of the run in DIRECTORY/terms.json.
 *  @module */
import { createHash, createHmac, pbkdf2Sync, randomBytes, timingSafeEqual } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { createServer as createTlsServer } from 'node:tls';
import { PASSWORD } from '../load/job.ts';
import type { Terms } from '../server.ts';
import { LeastArchive } from './least-archive.ts';

const [port = '', directory = '.'] = process.argv.slice(2);
const terms = JSON.parse(readFileSync(join(directory, 'terms.json'), 'utf8')) as Terms;
const SALT = 'c2FsdA==';
const HEADER =
  "<?xml version='1.0'?><stream:stream xmlns='jabber:client' "
  + "xmlns:stream='http://etherx.jabber.org/streams' from='localhost' id='s' version='1.0'>";
const OFFERED =
  `${HEADER}<stream:features><mechanisms xmlns='urn:ietf:params:xml:ns:xmpp-sasl'>`
  + '<mechanism>SCRAM-SHA-1</mechanism><mechanism>PLAIN</mechanism></mechanisms></stream:features>';
const BINDING = `${HEADER}<stream:features><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'/></stream:features>`;
const SASL = 'urn:ietf:params:xml:ns:xmpp-sasl';

const hmac = (key: Buffer, text: string): Buffer => createHmac('sha1', key).update(text).digest();
const salted = pbkdf2Sync(PASSWORD, Buffer.from(SALT, 'base64'), 4096, 20, 'sha1');
const storedKey = createHash('sha1').update(hmac(salted, 'Client Key')).digest();
const serverKey = hmac(salted, 'Server Key');

const database = new DatabaseSync(join(directory, 'least.db'));
database.exec(
  'PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; CREATE TABLE IF NOT EXISTS offline (id INTEGER '
    + 'PRIMARY KEY, account TEXT, at INTEGER, xml TEXT); CREATE INDEX IF NOT EXISTS of_account ON offline (account)',
);
const insert = database.prepare('INSERT INTO offline (account, at, xml) VALUES (?, ?, ?)');
const select = database.prepare('SELECT xml FROM offline WHERE account = ? ORDER BY id');
const forget = database.prepare('DELETE FROM offline WHERE account = ?');

const archive = terms.archive === true ? new LeastArchive(database) : undefined;

/** By full and by bare JID. */
const connected = new Map<string, Peer>();
/** Of the one room. */
const occupants = new Set<Peer>();
const attributeOf = (xml: string, name: string): string => {
  const start = xml.indexOf(` ${name}='`) + name.length + 3;
  return xml.slice(start, xml.indexOf("'", start));
};
const textOf = (xml: string): string =>
  Buffer.from(xml.slice(xml.indexOf('>') + 1, xml.lastIndexOf('</')), 'base64').toString('latin1');

class Peer {
  readonly #socket: Socket;
  #user = '';
  #scram = '';
  #isIn = false;
  #rest = '';
  #output = '';
  /** What is to be stored before the next answer. */
  #stored: [account: string, xml: string][] = [];

  constructor(socket: Socket) {
    this.#socket = socket;
    socket.setNoDelay(true);
    socket.on('data', (bytes) => this.#take(bytes.toString('latin1')));
    socket.on('error', () => socket.destroy());
    socket.on('close', () => {
      occupants.delete(this);
      for (const jid of this.#addresses) if (connected.get(jid) === this) connected.delete(jid);
    });
  }

  get #addresses(): readonly [full: string, bare: string] {
    return [`${this.#user}@localhost/bench`, `${this.#user}@localhost`];
  }

  /** All that one callback of the event loop writes is one write. */
  write(text: string): void {
    if (this.#output === '') process.nextTick(() => this.#flush());
    this.#output += text;
  }

  #flush(): void {
    if (this.#socket.writable) this.#socket.write(this.#output, 'latin1');
    this.#output = '';
  }

  #take(text: string): void {
    let rest = this.#rest + text;
    for (;;) {
      const end = endOf(rest);
      if (end === 0) break;
      this.#element(rest.slice(0, end));
      rest = rest.slice(end);
    }
    this.#rest = rest;
  }

  #element(xml: string): void {
    if (xml.startsWith('<message')) return this.#message(xml);
    if (xml.startsWith('<iq')) return this.#request(xml);
    if (xml.startsWith('<presence to=')) return void occupants.add(this);
    if (xml.startsWith('<presence')) return this.#replay();
    if (xml.startsWith('<?xml')) return this.write(this.#isIn ? BINDING : OFFERED);
    if (xml.startsWith('</stream')) return void this.#socket.end('</stream:stream>');
    if (xml.startsWith('<auth')) this.#begin(textOf(xml));
    else if (xml.startsWith('<response')) this.#prove(textOf(xml));
  }

  #begin(message: string): void {
    if (message.startsWith('\0')) {
      this.#user = message.split('\0')[1] ?? '';
      this.#isIn = true;
      return this.write(`<success xmlns='${SASL}'/>`);
    }
    const bare = message.slice(3);
    this.#user = bare.slice(2, bare.indexOf(','));
    const challenge = `r=${bare.slice(bare.indexOf('r=') + 2)}${randomBytes(18).toString('base64')},s=${SALT},i=4096`;
    this.#scram = `${bare},${challenge}`;
    this.write(`<challenge xmlns='${SASL}'>${Buffer.from(challenge).toString('base64')}</challenge>`);
  }

  #prove(message: string): void {
    const [withoutProof = '', proof = ''] = message.split(',p=');
    const all = `${this.#scram},${withoutProof}`;
    const signature = hmac(storedKey, all);
    const clientKey = Buffer.from(proof, 'base64').map((byte, at) => byte ^ (signature[at] ?? 0));
    if (!timingSafeEqual(createHash('sha1').update(clientKey).digest(), storedKey)) return void this.#socket.destroy();
    this.#isIn = true;
    this.write(
      `<success xmlns='${SASL}'>`
        + `${Buffer.from(`v=${hmac(serverKey, all).toString('base64')}`).toString('base64')}</success>`,
    );
  }

  #request(xml: string): void {
    if (this.#stored.length > 0) this.#store();
    const id = attributeOf(xml, 'id');
    if (xml.includes('urn:xmpp:mam') && archive?.has(attributeOf(xml, 'to')) === true)
      return this.write(`<iq type='result' id='${id}'><last/></iq>`);
    if (!xml.includes('xmpp-bind')) return this.write(`<iq type='result' id='${id}'/>`);
    const [jid, bare] = this.#addresses;
    connected.set(jid, this).set(bare, this);
    this.write(
      `<iq type='result' id='${id}'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'><jid>${jid}</jid></bind></iq>`,
    );
  }

  #message(xml: string): void {
    const to = attributeOf(xml, 'to');
    const isForRoom = to.includes('@rooms.');
    const recipient = connected.get(to);
    if (recipient === undefined && !isForRoom) return void this.#stored.push([to, xml]);
    const text = `<message from='${this.#user}@localhost/bench'${xml.slice('<message'.length)}`;
    const deliver = (): void => (isForRoom ? occupants.forEach((peer) => peer.write(text)) : recipient?.write(text));
    if (archive === undefined) deliver();
    else archive.append(isForRoom ? [to] : [this.#user, to], text, deliver);
  }

  #replay(): void {
    const account = `${this.#user}@localhost`;
    const stored = select.all(account);
    if (stored.length === 0) return;
    for (const { xml } of stored) this.write(String(xml));
    forget.run(account);
  }

  /** In one transaction, in this thread. */
  #store(): void {
    database.exec('BEGIN');
    for (const [account, xml] of this.#stored) insert.run(account, Date.now(), xml);
    database.exec('COMMIT');
    this.#stored = [];
  }
}

/** Where the first element ends; 0 when it is not all there. */
function endOf(text: string): number {
  if (text === '') return 0;
  const name = /^<\/?([\w:?]+)/.exec(text)?.[1] ?? '';
  if (name === '?xml') return text.indexOf('>', text.indexOf('<stream:stream')) + 1;
  const tag = text.indexOf('>') + 1;
  if (text.startsWith('</') || text[tag - 2] === '/') return tag;
  const end = text.indexOf(`</${name}>`);
  return end === -1 ? 0 : end + name.length + 3;
}

const accept = (socket: Socket): void => void new Peer(socket);
const server = terms.certificate === undefined ? createServer(accept) : createTlsServer(terms.certificate, accept);
server.listen(Number(port), '127.0.0.1', 1_024);
process.once('SIGTERM', () => {
  server.close();
  process.exit();
});
