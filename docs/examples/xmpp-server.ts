/** An XMPP server over WebSocket (RFC 7395) that takes nothing from Waystate but the machines. They do the binding,
 *  messages, presence, invisibility and stream management. This file has the sockets, the logins, and rooms that answer
 *  late, as those of another server do. It keeps messages in SQLite, and has no TLS, contacts or rate limits.
 *  Run `node xmpp-server.ts 5280 messages.sqlite`, and log in as juliet, romeo or nurse with "secret". @module */
import type { DatabaseSync } from 'node:sqlite';
import { Element, parse } from 'ltx';
import { createStanzaHost, sqliteAccountsStore } from 'waystate/accounts';
import type { AccountsStore, StanzaClient, StanzaConnection, StanzaHost } from 'waystate/accounts';
import type { StanzaHostOptions, StoredStanza } from 'waystate/accounts';
import { WebSocketServer, type WebSocket } from 'ws';

const NS = 'urn:ietf:params:xml:ns:xmpp';
const STREAMS = 'http://etherx.jabber.org/streams';
const ROSTER = 'jabber:iq:roster';
const ROOM_DELAY_MS = 200;
/** This room never says goodbye, so the server must say it. */
const SILENT_ROOM = 'tomb@rooms.localhost';

type Inspect = StanzaHostOptions<Element>['inspect'];
type More = (host: () => StanzaHost<Element>) => Partial<StanzaHostOptions<Element>>;

const users = new Set(['juliet', 'romeo', 'nurse'].map((name) => `${name}@localhost`));
const bare = (jid = ''): string => jid.replace(/\/.*/s, '');
let host: StanzaHost<Element>;

function start(store: AccountsStore<StoredStanza>, inspect?: Inspect, more?: More): Promise<void> {
  host = createStanzaHost({
    domain: 'localhost',
    store,
    parse,
    inspect,
    hasUser: (user) => users.has(user),
    route: (stanza) =>
      bare(stanza.attrs.to).endsWith('@rooms.localhost') && setTimeout(hostRoom, ROOM_DELAY_MS, stanza),
    handle(stanza) {
      const { id, type, from } = stanza.attrs;
      if (type !== 'get' || stanza.getChild('query', ROSTER) === undefined) return false;
      return host.deliver(new Element('iq', { id, type: 'result', to: from }).c('query', { xmlns: ROSTER }).root());
    },
    ...more?.(() => host),
  });
  return host.start();
}

// Sockets and logins (RFC 6120).

/** ltx loses the text behind a CDATA section, so it gets each as escaped text. */
const withoutCdata = (xml: string): string =>
  xml.replace(/<!\[CDATA\[(.*?)(\]\]>|$)/gs, (_, text: string) =>
    text.replaceAll('&', '&amp;').replaceAll('<', '&lt;'),
  );

function accept(socket: WebSocket): void {
  let user: string | undefined;
  let client: StanzaClient<Element> | undefined;
  const send = (xml: string): void => socket.send(xml);
  const close = (): void => (send(`<close xmlns="${NS}-framing"/>`), socket.close());
  const connection: StanzaConnection = {
    send,
    close,
    destroy: () => socket.terminate(),
    pause: () => socket.pause(),
    resume: () => socket.resume(),
    unsent: () => socket.bufferedAmount,
  };
  const refuse = (condition: string): void => {
    if (client) return client.end(condition);
    send(`<stream:error xmlns:stream="${STREAMS}"><${condition} xmlns="${NS}-streams"/></stream:error>`);
    close();
  };
  const logIn = (element: Element): void => {
    if (element.is('open')) {
      const plain = `<mechanisms xmlns="${NS}-sasl"><mechanism>PLAIN</mechanism></mechanisms>`;
      send(`<open xmlns="${NS}-framing" from="localhost" id="${crypto.randomUUID()}" version="1.0"/>`);
      send(`<stream:features xmlns:stream="${STREAMS}">${user ? host.features : plain}</stream:features>`);
      if (user) client = host.attach(user, connection);
    } else if (element.is('auth') && user === undefined) {
      const [, name, password] = atob(element.getText()).split('\0');
      if (users.has(`${name}@localhost`) && password === 'secret') user = `${name}@localhost`;
      send(user ? `<success xmlns="${NS}-sasl"/>` : `<failure xmlns="${NS}-sasl"><not-authorized/></failure>`);
    } else if (element.is('close')) close();
    else refuse('not-authorized');
  };
  socket.on('message', (data) => {
    try {
      const element = parse(withoutCdata(String(data)));
      if (client === undefined) logIn(element);
      else if (element.is('close')) client.end();
      else client.receive(element);
    } catch {
      refuse('bad-format');
    }
  });
  socket.on('close', () => client?.lost());
  socket.on('error', () => socket.terminate());
}

// The rooms (XEP-0045). Everything reaches them late.

/** The full JID behind each address in a room, such as garden@rooms.localhost/Juliet. */
const occupancy = new Map<string, string>();

function hostRoom(stanza: Element): unknown {
  const { from = '', to = '', type } = stanza.attrs;
  const inside = [...occupancy].filter(([occupant]) => bare(occupant) === bare(to));
  const [own] = inside.find(([, jid]) => jid === from) ?? [];
  if (stanza.is('message') && own !== undefined && type === 'groupchat')
    return inside.forEach(([, to]) =>
      host.deliver(Object.assign(stanza, { attrs: { ...stanza.attrs, from: own, to } })),
    );
  if (!stanza.is('presence')) return bounce(stanza, 'service-unavailable');
  if (type !== undefined && (type !== 'unavailable' || own === undefined)) return;
  if (own === undefined && (occupancy.has(to) || to === bare(to)))
    return bounce(stanza, occupancy.has(to) ? 'conflict' : 'jid-malformed');
  const self = own ?? to;
  if (type === undefined) occupancy.set(self, from);
  else occupancy.delete(self);
  for (const [occupant, jid] of inside) {
    if (own === undefined) tell(from, occupant);
    if (jid !== from) tell(jid, self, type);
  }
  if (type === undefined || bare(to) !== SILENT_ROOM) tell(from, self, type, '110');
}

function tell(to: string, from: string, type?: string, code?: string): void {
  const x = new Element('presence', { from, to, type }).c('x', { xmlns: 'http://jabber.org/protocol/muc#user' });
  x.c('item', { affiliation: 'none', role: type === undefined ? 'participant' : 'none' });
  if (code !== undefined) x.c('status', { code });
  host.deliver(x.root());
}

function bounce({ name, attrs: { id, from, to, type } }: Element, condition: string): void {
  const error = new Element(name, { id, from: to, to: from, type: 'error' }).c('error', { type: 'cancel' });
  if (type !== 'error' && type !== 'result') host.deliver(error.c(condition, { xmlns: `${NS}-stanzas` }).root());
}

export function sqliteStore(database: DatabaseSync): AccountsStore<StoredStanza> {
  database.exec('PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL');
  return sqliteAccountsStore(database, { tablePrefix: '' });
}

// Bun has SQLite under another name.
const sqlite = await import('Bun' in globalThis ? 'bun:sqlite' : 'node:sqlite');
const open = (file = ':memory:'): DatabaseSync => new (sqlite.DatabaseSync ?? sqlite.Database)(file);

/** Listens on loopback, and prints its address. At SIGINT or SIGTERM each client reads its goodbyes.
 *  @param port 0 takes a free one
 *  @param inspect XState's option of that name, which is shown the machines of each login
 *  @param store in memory unless given
 *  @param more gives further options of the host
 *  @throws RangeError if the port is not a whole number from 0 to 65535 */
export async function serve(port: number, inspect?: Inspect, store = sqliteStore(open()), more?: More) {
  if (!Number.isInteger(port) || port < 0 || port > 65_535)
    throw new RangeError('The port must be a whole number from 0 to 65535, as in: node xmpp-server.ts 5280');
  await start(store, inspect, more);
  const server = new WebSocketServer({ host: '127.0.0.1', port, maxPayload: 65_536 }).on('connection', accept);
  async function shutDown(): Promise<void> {
    server.close();
    await host.stop();
    process.exit();
  }
  process.once('SIGINT', shutDown).once('SIGTERM', shutDown);
  return server.on('listening', () => console.log(`ws://127.0.0.1:${(server.address() as { port: number }).port}`));
}

if (import.meta.main) await serve(Number(process.argv[2] ?? 5280), undefined, sqliteStore(open(process.argv[3])));
