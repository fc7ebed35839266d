/** An XMPP server over WebSocket (RFC 7395) that takes nothing from Waystate but the machines, and has no rule of
 *  delivery of its own. It has logins, messages, presence, invisibility, stream management, and rooms that answer late,
 *  as those of another server do. It keeps messages in SQLite, and has no TLS, contacts or rate limits.
 *  Run `node xmpp-server.ts 5280 messages.sqlite`, and log in as juliet, romeo or nurse with "secret". @module */
import type { DatabaseSync } from 'node:sqlite';
import { Element, parse } from 'ltx';
import { createAccounts, createStreamManagement, sqliteAccountsStore } from 'waystate/accounts';
import { hearsPresence, inspectResource, type StreamManagementHost } from 'waystate/accounts';
import type { Accounts, AccountsEffect, AccountsStore, ResourceObserver } from 'waystate/accounts';
import { WebSocketServer, type WebSocket } from 'ws';

const NS = 'urn:ietf:params:xml:ns:xmpp';
const SM = 'urn:xmpp:sm:3';
const INVISIBLE = 'urn:xmpp:invisible:1';
const STREAMS = 'http://etherx.jabber.org/streams';
const MUC = 'http://jabber.org/protocol/muc#user';
const ROOM_DELAY_MS = 200;
/** This room never says goodbye, so the server must say it. */
const SILENT_ROOM = 'tomb@rooms.localhost';
const limits = { rooms: 100, tags: 1_000 };

type Inspect = Parameters<typeof inspectResource>[1];
type Message = { readonly xml: string; readonly acceptedAt: number };
type Effect = AccountsEffect<Message>;
interface Session {
  readonly id: string;
  readonly jid: string;
  readonly user: string;
  readonly stream: StreamManagementHost;
  readonly observer: ResourceObserver | undefined;
  /** Its address in each room, and the users to whom it has sent presence. */
  readonly occupants: Map<string, string>;
  readonly told: Set<string>;
  socket: WebSocket;
  presence?: Element | undefined;
  /** Why the server ends the stream. */
  error?: StreamError;
}
type StreamError = readonly [condition: string, text: string];

const users = new Map(['juliet', 'romeo', 'nurse'].map((name) => [`${name}@localhost`, new Map<string, Session>()]));
/** An event's cause is the presence that has led to it. */
let accounts: Accounts<Message, Element>;

const bare = (jid: string): string => jid.replace(/\/.*/s, '');
const resourceOf = (jid: string): string => jid.slice(bare(jid).length + 1);
const isRoom = (jid = ''): boolean => bare(jid).endsWith('@rooms.localhost');
const stateOf = ({ id, user }: Session) => accounts.sessionsOf(user).find(({ session }) => session === id)?.state;
const resultOf = ({ attrs: { id } }: Element): Element => new Element('iq', { type: 'result', id });
const copy = ({ name, attrs, children }: Element, changes: Record<string, string>): Element =>
  Object.assign(new Element(name, { ...attrs, xmlns: 'jabber:client', ...changes }), { children });

/** The sessions that get presence for an address: those of a full JID, or those of a user that hear presence. */
function sessionsAt(jid: string): Session[] {
  return [...(users.get(bare(jid))?.values() ?? [])].filter((session) => {
    const state = stateOf(session);
    return jid === bare(jid) ? state !== undefined && hearsPresence(state) : session.jid === jid;
  });
}

// The machines decide, and the server carries out their effects.

function start(store: AccountsStore<Message>): Promise<void> {
  const observerOf = (user: string, id: string) => users.get(user)?.get(id)?.observer;
  accounts = createAccounts({ edition: '0.8', store, perform, observerOf });
  return accounts.start();
}

function perform(user: string, effect: Effect, stanza = new Element('presence')): void {
  if (effect.type === 'return') return bounce(parse(effect.message.xml));
  if (effect.type === 'drop') return;
  // A session of the last process has nobody to tell here, since rooms and presence have ended with it.
  const session = users.get(user)?.get(effect.session);
  if (session !== undefined) performFor(session, effect, stanza);
}

function performFor(session: Session, effect: Extract<Effect, { session: string }>, stanza: Element): unknown {
  const { jid, occupants, told } = session;
  const isGoodbye = stanza.attrs.from === jid && stanza.attrs.type === 'unavailable';
  const goodbye = isGoodbye ? stanza : new Element('presence', { from: jid, type: 'unavailable' });
  const others = sessionsAt(bare(jid)).filter((other) => other !== session);
  switch (effect.type) {
    case 'write': {
      const message = parse(effect.message.xml);
      const stamp = new Date(effect.message.acceptedAt).toISOString();
      if (effect.isDelayed) message.c('delay', { xmlns: 'urn:xmpp:delay', from: 'localhost', stamp });
      // The stream stamps any other message that turns out to be late, as after a resumption.
      const acceptedAt = effect.isDelayed ? undefined : effect.message.acceptedAt;
      return session.stream.write(copy(message, {}).toString(), effect.number, acceptedAt);
    }
    case 'echoAvailable':
    case 'deliverAnswer':
      return write(session, stanza, { to: jid });
    case 'echoUnavailable':
      return write(session, goodbye, { to: jid });
    case 'broadcastAvailable':
    case 'broadcastUnavailable':
      session.presence = effect.type === 'broadcastAvailable' ? stanza : undefined;
      return others.forEach((other) => write(other, session.presence ?? goodbye, { to: bare(jid) }));
    case 'sendProbes':
      return others.forEach(({ presence }) => presence && write(session, presence, { to: bare(jid) }));
    case 'endDirected':
      return told.forEach((to) => tellUser(session, to, goodbye));
    case 'routePresence':
    case 'sendUnavailable': {
      const to = occupants.get(effect.room) ?? effect.room;
      return setTimeout(hostRoom, ROOM_DELAY_MS, copy(effect.type === 'routePresence' ? stanza : goodbye, { to }));
    }
    case 'speakForRoom':
      return write(session, occupantPresence(occupants.get(effect.room) ?? effect.room, 'unavailable', '110', '333'));
    case 'requestAck':
    case 'deliverQueue':
      return session.stream.perform(effect.type);
    case 'reportOverflow':
      return (session.error = ['resource-constraint', 'Too many messages wait for this client']);
    case 'closeRoute':
      users.get(session.user)?.delete(session.id);
      session.stream.close();
      return close(session.socket, session.error);
    case 'deliverRequests':
      return; // This server has no subscriptions.
    default:
      return effect satisfies never;
  }
}

function write(session: Session, stanza: Element, changes = {}): void {
  session.stream.write(copy(stanza, changes).toString());
}

const writeTo = (to: string, stanza: Element): void => sessionsAt(to).forEach((each) => write(each, stanza, { to }));

// Stanzas become events.

function receive(session: Session, stanza: Element): unknown {
  const { id, user, occupants, stream } = session;
  const { to, type } = stanza.attrs;
  const onSafe = stream.accept();
  // Messages wait for the end of a login. Presence without an address ends it by its own event, with its priority.
  const isSession = stanza.is('iq') && stanza.getChild('session', `${NS}-session`) !== undefined;
  if (!stanza.is('presence') || to !== undefined)
    accounts.send(user, { type: isSession ? 'session.requested' : 'element.received', session: id });
  if (stanza.is('message') && !isRoom(to)) return routeMessage(stanza, onSafe);
  onSafe();
  if (stanza.is('message')) return setTimeout(hostRoom, ROOM_DELAY_MS, stanza);
  if (isSession) return write(session, resultOf(stanza));
  if (stanza.is('iq')) {
    if (type === 'result' || type === 'error') return stream.receiveAnswer(stanza.attrs.id);
    if (!stanza.getChild('ping', 'urn:xmpp:ping')) accounts.send(user, { type: 'request.received', session: id });
    const isRoster = type === 'get' && stanza.getChild('query', 'jabber:iq:roster') !== undefined;
    if (isRoster) return write(session, resultOf(stanza).c('query', 'jabber:iq:roster').root());
    const command = stanza.getChild('invisible', INVISIBLE) ?? stanza.getChild('visible', INVISIBLE);
    if (command === undefined || type !== 'set') return bounce(stanza);
    const probe = ['true', '1'].includes(command.attrs.probe ?? '');
    accounts.send(user, {
      type: command.is('visible') ? 'presence.visible' : 'presence.invisible',
      session: id,
      probe,
    });
    return write(session, resultOf(stanza));
  }
  if (type !== undefined && type !== 'unavailable') return;
  const priority = Number(stanza.getChildText('priority'));
  const kind = type ?? 'available';
  if (to === undefined)
    return accounts.send(user, { type: `presence.${kind}`, session: id, priority }, { cause: stanza });
  if (!isRoom(to)) return tellUser(session, to, stanza);
  // An occupant keeps its nickname until the room has said goodbye.
  if (type === undefined && !occupants.has(bare(to))) {
    if (occupants.size >= limits.rooms) return write(session, errorFor(stanza, 'resource-constraint'));
    occupants.set(bare(to), to);
  }
  return accounts.send(user, { type: `directed.${kind}`, session: id, room: bare(to) }, { cause: stanza });
}

function routeMessage(stanza: Element, onSafe?: () => void): void {
  const { from = '', to = bare(from), type: messageType } = stanza.attrs;
  if (!users.has(bare(to))) return (bounce(stanza), onSafe?.());
  const message = { xml: stanza.toString(), acceptedAt: Date.now() };
  const isStorable = stanza.getChild('no-store', 'urn:xmpp:hints') === undefined;
  const event = { type: 'message.accepted', message, from, messageType, resource: resourceOf(to), isStorable } as const;
  accounts.send(bare(to), event, { onSafe });
}

function receiveFromRoom(jid: string, type: 'room.entered' | 'room.refused' | 'room.left', presence: Element): void {
  const room = bare(presence.attrs.from ?? '');
  accounts.send(bare(jid), { type, resource: resourceOf(jid), room, isByRoom: true }, { cause: presence });
  for (const session of sessionsAt(jid))
    if (!stateOf(session)?.rooms.some((each) => each.room === room)) session.occupants.delete(room);
}

function tellUser({ told }: Session, to: string, presence: Element): void {
  if (presence.attrs.type === undefined) told.add(to);
  else told.delete(to);
  writeTo(to, presence);
}

function errorFor({ name, attrs: { id, from, to } }: Element, condition: string): Element {
  const error = new Element(name, { id, from: to, to: from, type: 'error' }).c('error', { type: 'cancel' });
  return error.c(condition, `${NS}-stanzas`).root();
}

function bounce(stanza: Element): void {
  const { from = '', type } = stanza.attrs;
  if (type === 'error') return;
  if (stanza.is('message')) routeMessage(errorFor(stanza, 'service-unavailable'));
  else writeTo(from, errorFor(stanza, 'service-unavailable'));
}

// The rooms (XEP-0045). Everything reaches them late.

/** The full JID behind each address in a room, such as garden@rooms.localhost/Juliet. */
const occupancy = new Map<string, string>();

function hostRoom(stanza: Element): void {
  const { from = '', to = '', type } = stanza.attrs;
  const inside = [...occupancy].filter(([occupant]) => bare(occupant) === bare(to));
  const [own] = inside.find(([, jid]) => jid === from) ?? [];
  if (stanza.is('message')) {
    if (own === undefined || type !== 'groupchat') return bounce(stanza);
    return inside.forEach(([, jid]) => routeMessage(copy(stanza, { from: own, to: jid })));
  }
  if (own === undefined && type === 'unavailable') return;
  if (own === undefined && (occupancy.has(to) || to === bare(to)))
    return receiveFromRoom(from, 'room.refused', errorFor(stanza, occupancy.has(to) ? 'conflict' : 'jid-malformed'));
  const self = own ?? to;
  if (type === undefined) occupancy.set(self, from);
  else occupancy.delete(self);
  for (const [occupant, jid] of inside) {
    if (own === undefined) writeTo(from, occupantPresence(occupant));
    if (jid !== from) writeTo(jid, occupantPresence(self, type));
  }
  if (type === 'unavailable' && bare(to) === SILENT_ROOM) return;
  receiveFromRoom(from, type === undefined ? 'room.entered' : 'room.left', occupantPresence(self, type, '110'));
}

function occupantPresence(from: string, type?: string, ...codes: string[]): Element {
  const x = new Element('presence', { from, type }).c('x', MUC);
  x.c('item', { affiliation: 'none', role: type === undefined ? 'participant' : 'none' });
  for (const code of codes) x.c('status', { code });
  return x.root();
}

// Sockets and logins (RFC 6120).

function bind(socket: WebSocket, user: string, request: Element, roundTripMs: number, inspect?: Inspect): Session {
  const id = crypto.randomUUID();
  const resource = request.getChild('bind')?.getChildText('resource') || crypto.randomUUID();
  const jid = `${user}/${resource}`;
  for (const former of sessionsAt(jid)) former.error ??= ['conflict', 'Another login has taken this resource'];
  const observer = inspect && inspectResource(jid, inspect);
  const stream = createStreamManagement({
    session: id,
    domain: 'localhost',
    write: (xml) => session.socket.send(xml),
    send: (event) => accounts.send(user, event),
    onOverflow: () => end(session, ['resource-constraint', 'Acknowledge your stanzas']),
    onSilent: () => session.socket.terminate(),
  });
  const session: Session = { id, jid, user, socket, stream, observer, occupants: new Map(), told: new Set() };
  users.get(user)?.set(id, session);
  write(session, resultOf(request).c('bind', `${NS}-bind`).c('jid').t(jid).root());
  accounts.send(user, { type: 'resource.bound', session: id, resource, roundTripMs });
  return session;
}

function resume(socket: WebSocket, user: string, { attrs: { previd = '', h } }: Element): Session | undefined {
  const session = users.get(user)?.get(previd);
  const isResumed = session?.stream.resume(h, () => {
    close(session.socket, ['conflict', 'The session is resumed elsewhere']);
    session.socket = socket;
  });
  if (isResumed) return session;
  return void socket.send(`<failed xmlns="${SM}"><item-not-found xmlns="${NS}-stanzas"/></failed>`);
}

/** Ends a session in order, for an error or at the client's closing tag. Its socket stays open until `closeRoute`. */
function end(session: Session, error?: StreamError): void {
  if (error) session.error ??= error;
  else accounts.send(session.user, { type: 'close.received', session: session.id });
  accounts.send(session.user, { type: 'stream.ended', session: session.id });
}

function close(socket: WebSocket, error?: StreamError): void {
  if (error) {
    const element = new Element('stream:error', { 'xmlns:stream': STREAMS }).c(error[0], `${NS}-streams`).root();
    socket.send(element.c('text', `${NS}-streams`).t(error[1]).root().toString());
  }
  socket.send(`<close xmlns="${NS}-framing"/>`);
  socket.close();
}

function accept(socket: WebSocket, inspect?: Inspect): void {
  let account: string | undefined;
  let session: Session | undefined;
  let featuresAt = Date.now();
  const negotiate = (element: Element): void => {
    if (element.is('open')) {
      const plain = `<mechanisms xmlns="${NS}-sasl"><mechanism>PLAIN</mechanism></mechanisms>`;
      const features = account === undefined ? plain : `<bind xmlns="${NS}-bind"/><sm xmlns="${SM}"/>`;
      socket.send(`<open xmlns="${NS}-framing" from="localhost" id="${crypto.randomUUID()}" version="1.0"/>`);
      socket.send(`<stream:features xmlns:stream="${STREAMS}">${features}</stream:features>`);
      featuresAt = Date.now();
    } else if (element.is('auth') && account === undefined) {
      const [, name, password] = atob(element.getText()).split('\0');
      if (users.has(`${name}@localhost`) && password === 'secret') account = `${name}@localhost`;
      const failure = `<failure xmlns="${NS}-sasl"><not-authorized/></failure>`;
      socket.send(account ? `<success xmlns="${NS}-sasl"/>` : failure);
    } else if (account && element.getChild('bind'))
      session = bind(socket, account, element, Math.max(0, Date.now() - featuresAt), inspect);
    else if (account && element.is('resume', SM)) session = resume(socket, account, element);
    else close(socket, element.is('close') ? undefined : ['not-authorized', 'Log in and bind a resource first']);
  };
  const take = (session: Session, element: Element): unknown => {
    if (element.is('close')) return end(session);
    if (element.attrs.xmlns === SM) return session.stream.receive(element.name, element.attrs);
    if (!['message', 'presence', 'iq'].includes(element.name))
      return end(session, ['unsupported-stanza-type', `<${element.name}/> is not a stanza`]);
    return receive(session, copy(element, { from: session.jid }));
  };
  socket.on('message', (data) => {
    // The session may have ended, or have gone on over another socket.
    if (session && (session.socket !== socket || (stateOf(session)?.session.value ?? 'ended') === 'ended')) return;
    try {
      // The limit on tags bounds the depth, since ltx writes an element by recursion.
      if (String(data).split('<').length > limits.tags) throw new Error(`A stanza may have ${limits.tags} tags`);
      if (session === undefined) negotiate(parse(String(data)));
      else take(session, parse(String(data)));
    } catch (thrown) {
      const error = ['bad-format', (thrown as Error).message] as const;
      if (session === undefined) close(socket, error);
      else end(session, error);
    }
  });
  socket.on('close', () => {
    if (session?.socket === socket) accounts.send(session.user, { type: 'stream.lost', session: session.id });
  });
  socket.on('error', () => socket.terminate());
}

export function sqliteStore(database: DatabaseSync): AccountsStore<Message> {
  database.exec('PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL');
  return sqliteAccountsStore(database, { tablePrefix: '' });
}

// Bun has SQLite under another name.
const sqlite = await import('Bun' in globalThis ? 'bun:sqlite' : 'node:sqlite');
const open = (file = ':memory:'): DatabaseSync => new (sqlite.DatabaseSync ?? sqlite.Database)(file);

/** Listens on loopback, and prints its address.
 *  @param port 0 takes a free one
 *  @param inspect XState's option of that name, which is shown the machines of each login
 *  @param store in memory unless given; its `restore` must answer at once
 *  @throws RangeError if the port is not a whole number from 0 to 65535 */
export function serve(port: number, inspect?: Inspect, store = sqliteStore(open())): WebSocketServer {
  if (!Number.isInteger(port) || port < 0 || port > 65_535)
    throw new RangeError('The port must be a whole number from 0 to 65535, as in: node xmpp-server.ts 5280');
  void start(store);
  const server = new WebSocketServer({ host: '127.0.0.1', port, maxPayload: 65_536 });
  server.on('connection', (socket) => accept(socket, inspect));
  return server.on('listening', () => console.log(`ws://127.0.0.1:${(server.address() as { port: number }).port}`));
}

if (import.meta.main) serve(Number(process.argv[2] ?? 5280), undefined, sqliteStore(open(process.argv[3])));
