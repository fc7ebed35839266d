/** An XMPP server over WebSocket (RFC 7395) that takes nothing from Waystate but the machines, and has no rule of
 *  delivery of its own. It has logins, messages, presence, invisibility, stream management, and rooms that answer late,
 *  as those of another server do. It has no TLS, rosters or rate limits, and keeps everything in memory.
 *  Run `node xmpp-server.ts 5280`, and log in as juliet, romeo or nurse with "secret". @module */
import { Element, parse } from 'ltx';
import { hearsPresence, initialAccount, inspectResource, stepAccount } from 'waystate/machines';
import type { AccountEffect, AccountEvent, AccountState, AccountStoredMessage } from 'waystate/machines';
import type { ResourceObserver } from 'waystate/machines';
import { WebSocketServer, type WebSocket } from 'ws';

const NS = 'urn:ietf:params:xml:ns:xmpp';
const SM = 'urn:xmpp:sm:3';
const INVISIBLE = 'urn:xmpp:invisible:1';
const STREAMS = 'http://etherx.jabber.org/streams';
const MUC = 'http://jabber.org/protocol/muc#user';
const ROOM_DELAY_MS = 200;
/** This room never says goodbye, so the server must say it. */
const SILENT_ROOM = 'tomb@rooms.localhost';
const limits = { stored: 1_000, asideMs: 30 * 86_400_000, queue: 2_000, rooms: 100, tags: 1_000 };

type Inspect = Parameters<typeof inspectResource>[1];
type Message = { readonly xml: string; readonly acceptedAt: number };
type Effect = AccountEffect<Message>;
interface User {
  state: AccountState<Message>;
  stored: (AccountStoredMessage<Message> & { expiresAt: number })[];
  lastSequence: number;
  readonly sessions: Map<string, Session>;
  readonly timers: Map<string, ReturnType<typeof setTimeout>>;
}
interface Session {
  readonly id: string;
  readonly jid: string;
  readonly user: User;
  readonly observer: ResourceObserver | undefined;
  /** Its address in each room, and the users to whom it has sent presence. */
  readonly occupants: Map<string, string>;
  readonly told: Set<string>;
  socket: WebSocket;
  /** The socket over which the client asks to resume. */
  nextSocket?: WebSocket;
  presence?: Element | undefined;
  /** Why the server ends the stream. */
  error?: StreamError;
  /** XEP-0198: how many stanzas each side has handled, and those that the client has not acknowledged. */
  acks?: { handled: number; acknowledged: number; readonly queue: { xml: string; number: number | undefined }[] };
}
type StreamError = readonly [condition: string, text: string];

const users = new Map<string, User>();
for (const name of ['juliet', 'romeo', 'nurse']) {
  const state = initialAccount<Message>({ storeRanges: true });
  users.set(`${name}@localhost`, { state, stored: [], lastSequence: 0, sessions: new Map(), timers: new Map() });
}

const bare = (jid: string): string => jid.replace(/\/.*/s, '');
const resourceOf = (jid: string): string => jid.slice(bare(jid).length + 1);
const isRoom = (jid = ''): boolean => bare(jid).endsWith('@rooms.localhost');
const stateOf = ({ id, user }: Session) => user.state.sessions.find(({ session }) => session === id)?.state;
const copy = ({ name, attrs, children }: Element, changes: Record<string, string>): Element =>
  Object.assign(new Element(name, { ...attrs, xmlns: 'jabber:client', ...changes }), { children });

/** The sessions that get presence for an address: those of a full JID, or those of a user that hear presence. */
function sessionsAt(jid: string): Session[] {
  return [...(users.get(bare(jid))?.sessions.values() ?? [])].filter((session) => {
    const state = stateOf(session);
    return jid === bare(jid) ? state !== undefined && hearsPresence(state) : session.jid === jid;
  });
}

// The machines decide, and the server carries out their effects.

/** No effect calls this directly: an event that it causes waits, by `queueMicrotask` or a timer.
 *  @param stanza the presence that has caused the event
 *  @returns whether the event has meant anything */
function advance(user: User, event: AccountEvent<Message>, stanza = new Element('presence')): boolean {
  const { state, effects, ignored } = stepAccount(user.state, event, (id) => user.sessions.get(id)?.observer);
  user.state = state;
  for (const effect of effects) perform(user, effect, stanza);
  for (const session of user.sessions.values()) if (stateOf(session) === undefined) user.sessions.delete(session.id);
  return !ignored;
}

function perform(user: User, effect: Effect, stanza: Element): unknown {
  if ('session' in effect) return performFor(user.sessions.get(effect.session) as Session, effect, stanza);
  if ('request' in effect) return queueMicrotask(() => advance(user, askStore(user, effect)));
  if (effect.type === 'return') return queueMicrotask(() => bounce(parse(effect.message.xml)));
  if (effect.type === 'drop') return;
  const { timer } = effect;
  if (effect.type === 'cancelTimer') return (clearTimeout(user.timers.get(timer)), user.timers.delete(timer));
  const expire = () => (user.timers.delete(timer), advance(user, { type: 'timer.expired', timer }));
  return user.timers.set(timer, setTimeout(expire, effect.delayMs));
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
      return write(session, message, {}, effect.number);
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
      return session.socket.send(`<r xmlns="${SM}"/>`);
    case 'deliverQueue':
      close(session.socket, ['conflict', 'The session is resumed elsewhere']);
      session.socket = session.nextSocket as WebSocket;
      session.socket.send(`<resumed xmlns="${SM}" previd="${session.id}" h="${session.acks?.handled}"/>`);
      return session.acks?.queue.forEach(({ xml }) => session.socket.send(xml));
    case 'reportOverflow':
      return (session.error = ['resource-constraint', 'Too many messages wait for this client']);
    case 'closeRoute':
      return close(session.socket, session.error);
    case 'deliverRequests':
      return; // This server has no subscriptions.
    default:
      return effect satisfies never;
  }
}

/** Carries out a request as a database would, and returns the answer. */
function askStore(user: User, effect: Extract<Effect, { request: number }>): AccountEvent<Message> {
  const { type, request } = effect;
  const stored = user.stored.filter(({ expiresAt }) => Date.now() < expiresAt);
  if (type === 'load') {
    const rest = stored.filter(({ sequence }) => sequence > effect.after);
    return { type: 'store.loaded', request, messages: rest.slice(0, effect.limit), more: rest.length > effect.limit };
  }
  if (type === 'store') {
    const { message, had } = effect;
    if (!had && stored.filter((each) => !each.had).length >= limits.stored) return { type: 'store.failed', request };
    const expiresAt = had ? Date.now() + limits.asideMs : Infinity;
    user.stored = [...stored, { sequence: (user.lastSequence += 1), message, had, expiresAt }];
  } else {
    const { ranges = [{ after: 0, upTo: effect.upTo }] } = effect;
    user.stored = stored.flatMap((each) => {
      if (!ranges.some(({ after, upTo }) => after < each.sequence && each.sequence <= upTo)) return each;
      return type === 'delete' ? [] : { ...each, had: [...new Set([...(each.had ?? []), effect.resource])] };
    });
  }
  const surplus = new Set(user.stored.filter(({ had }) => had).slice(0, -limits.stored));
  user.stored = user.stored.filter((each) => !surplus.has(each));
  return { type: 'store.done', request };
}

// Stanzas become events.

function receive(session: Session, stanza: Element): unknown {
  const { id, user, occupants } = session;
  const { to, type } = stanza.attrs;
  if (stanza.is('message')) return isRoom(to) ? setTimeout(hostRoom, ROOM_DELAY_MS, stanza) : routeMessage(stanza);
  if (stanza.is('iq')) {
    const isRequest = (type === 'get' || type === 'set') && !stanza.getChild('ping', 'urn:xmpp:ping');
    if (isRequest) advance(user, { type: 'request.received', session: id });
    const command = stanza.getChild('invisible', INVISIBLE) ?? stanza.getChild('visible', INVISIBLE);
    if (command === undefined || type !== 'set') return bounce(stanza);
    const probe = ['true', '1'].includes(command.attrs.probe ?? '');
    advance(user, { type: command.is('visible') ? 'presence.visible' : 'presence.invisible', session: id, probe });
    return write(session, new Element('iq', { type: 'result', id: stanza.attrs.id }));
  }
  if (type !== undefined && type !== 'unavailable') return;
  const priority = Number(stanza.getChildText('priority'));
  const kind = type ?? 'available';
  if (to === undefined) return advance(user, { type: `presence.${kind}`, session: id, priority }, stanza);
  if (!isRoom(to)) return tellUser(session, to, stanza);
  // An occupant keeps its nickname until the room has said goodbye.
  if (type === undefined && !occupants.has(bare(to))) {
    if (occupants.size >= limits.rooms) return write(session, errorFor(stanza, 'resource-constraint'));
    occupants.set(bare(to), to);
  }
  return advance(user, { type: `directed.${kind}`, session: id, room: bare(to) }, stanza);
}

function routeMessage(stanza: Element): void {
  const { from = '', to = bare(from), type: messageType } = stanza.attrs;
  const user = users.get(bare(to));
  if (user === undefined) return bounce(stanza);
  const message = { xml: stanza.toString(), acceptedAt: Date.now() };
  const isStorable = stanza.getChild('no-store', 'urn:xmpp:hints') === undefined;
  advance(user, { type: 'message.accepted', message, from, messageType, resource: resourceOf(to), isStorable });
}

function receiveFromRoom(jid: string, type: 'room.entered' | 'room.refused' | 'room.left', presence: Element): void {
  const room = bare(presence.attrs.from ?? '');
  advance(users.get(bare(jid)) as User, { type, resource: resourceOf(jid), room, isByRoom: true }, presence);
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
  if (type === 'error' || (type === 'result' && stanza.is('iq'))) return;
  if (stanza.is('message')) routeMessage(errorFor(stanza, 'service-unavailable'));
  else writeTo(from, errorFor(stanza, 'service-unavailable'));
}

// Stream management (XEP-0198). The server counts stanzas, and tells the machines which messages have arrived.

/** @param number that of a `write` effect */
function write(session: Session, stanza: Element, changes = {}, number?: number): void {
  const xml = copy(stanza, changes).toString();
  session.socket.send(xml);
  const length = session.acks?.queue.push({ xml, number });
  // The machines ask for acknowledgements of messages, and limit those. Presence and iq fill the queue too.
  if (length === limits.queue / 2) session.socket.send(`<r xmlns="${SM}"/>`);
  if (length === limits.queue) queueMicrotask(() => end(session, ['resource-constraint', 'Acknowledge your stanzas']));
}

const writeTo = (to: string, stanza: Element): void => sessionsAt(to).forEach((each) => write(each, stanza, { to }));

function manage(session: Session, element: Element): unknown {
  const { id, user, socket, acks } = session;
  if (element.is('r') && acks) return socket.send(`<a xmlns="${SM}" h="${acks.handled}"/>`);
  if (element.is('a') && acks) return acknowledge(session, element);
  if (!element.is('enable') || acks) return socket.send(failed('unexpected-request'));
  const isResumable = ['true', '1'].includes(element.attrs.resume ?? '');
  socket.send(`<enabled xmlns="${SM}"${isResumable ? ` id="${id}" resume="true"` : ''}/>`);
  session.acks = { handled: 0, acknowledged: 0, queue: [] };
  return advance(user, { type: isResumable ? 'resumption.enabled' : 'acks.enabled', session: id });
}

function acknowledge({ id, user, acks }: Session, { attrs: { h = '' } }: Element): void {
  if (acks === undefined) return;
  const count = (Number(h) - acks.acknowledged) >>> 0; // Counts wrap at 2³².
  if (!/^\d{1,10}$/.test(h) || count > acks.queue.length)
    throw new Error(`h must be from ${acks.acknowledged} to ${acks.acknowledged + acks.queue.length}`);
  acks.acknowledged = Number(h);
  const upTo = acks.queue.splice(0, count).findLast(({ number }) => number !== undefined)?.number;
  if (upTo !== undefined) advance(user, { type: 'messages.received', session: id, upTo });
}

function resume(socket: WebSocket, user: User, request: Element): Session | undefined {
  const session = user.sessions.get(request.attrs.previd ?? '');
  if (session !== undefined) {
    acknowledge(session, request);
    session.nextSocket = socket;
    if (advance(user, { type: 'session.resumed', session: session.id })) return session;
  }
  return void socket.send(failed('item-not-found'));
}

const failed = (condition: string): string => `<failed xmlns="${SM}"><${condition} xmlns="${NS}-stanzas"/></failed>`;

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

function bind(socket: WebSocket, account: string, request: Element, inspect?: Inspect): Session {
  const [id, user] = [crypto.randomUUID(), users.get(account) as User];
  const resource = request.getChild('bind')?.getChildText('resource') || crypto.randomUUID();
  const jid = `${account}/${resource}`;
  for (const former of sessionsAt(jid)) former.error ??= ['conflict', 'Another login has taken this resource'];
  const observer = inspect && inspectResource(jid, inspect);
  const session: Session = { id, jid, user, socket, observer, occupants: new Map(), told: new Set() };
  user.sessions.set(id, session);
  const result = new Element('iq', { type: 'result', id: request.attrs.id });
  write(session, result.c('bind', `${NS}-bind`).c('jid').t(jid).root());
  advance(user, { type: 'resource.bound', session: id, resource });
  return session;
}

/** Ends a session in order. Its socket stays open until `closeRoute`. */
function end(session: Session, error?: StreamError): void {
  if (error) session.error ??= error;
  advance(session.user, { type: 'stream.ended', session: session.id });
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
  const negotiate = (element: Element): void => {
    if (element.is('open')) {
      const plain = `<mechanisms xmlns="${NS}-sasl"><mechanism>PLAIN</mechanism></mechanisms>`;
      const features = account === undefined ? plain : `<bind xmlns="${NS}-bind"/><sm xmlns="${SM}"/>`;
      socket.send(`<open xmlns="${NS}-framing" from="localhost" id="${crypto.randomUUID()}" version="1.0"/>`);
      socket.send(`<stream:features xmlns:stream="${STREAMS}">${features}</stream:features>`);
    } else if (element.is('auth') && account === undefined) {
      const [, name, password] = atob(element.getText()).split('\0');
      if (users.has(`${name}@localhost`) && password === 'secret') account = `${name}@localhost`;
      const failure = `<failure xmlns="${NS}-sasl"><not-authorized/></failure>`;
      socket.send(account ? `<success xmlns="${NS}-sasl"/>` : failure);
    } else if (account && element.getChild('bind')) session = bind(socket, account, element, inspect);
    else if (account && element.is('resume', SM)) session = resume(socket, users.get(account) as User, element);
    else close(socket, element.is('close') ? undefined : ['not-authorized', 'Log in and bind a resource first']);
  };
  const take = (session: Session, element: Element): unknown => {
    if (element.is('close')) return end(session);
    if (element.attrs.xmlns === SM) return manage(session, element);
    if (!['message', 'presence', 'iq'].includes(element.name))
      return end(session, ['unsupported-stanza-type', `<${element.name}/> is not a stanza`]);
    if (session.acks) session.acks.handled = (session.acks.handled + 1) >>> 0;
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
    if (session?.socket === socket) advance(session.user, { type: 'stream.lost', session: session.id });
  });
  socket.on('error', () => socket.terminate());
}

/** Listens on loopback, and prints its address.
 *  @param port 0 takes a free one
 *  @param inspect XState's option of that name, which is shown the machines of each login
 *  @throws RangeError if the port is not a whole number from 0 to 65535 */
export function serve(port: number, inspect?: Inspect): WebSocketServer {
  if (!Number.isInteger(port) || port < 0 || port > 65_535)
    throw new RangeError('The port must be a whole number from 0 to 65535, as in: node xmpp-server.ts 5280');
  const server = new WebSocketServer({ host: '127.0.0.1', port, maxPayload: 65_536 });
  server.on('connection', (socket) => accept(socket, inspect));
  return server.on('listening', () => console.log(`ws://127.0.0.1:${(server.address() as { port: number }).port}`));
}

if (import.meta.main) serve(Number(process.argv[2] ?? 5280));
