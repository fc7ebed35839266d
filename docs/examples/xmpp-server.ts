/** An XMPP server over WebSocket (RFC 7395) that takes nothing from Waystate but the machines. It has logins, messages,
 *  presence, and rooms that answer late, as those of another server do. It has no TLS, rosters or rate limits, and
 *  keeps everything in memory. Run `node xmpp-server.ts 5280`, and log in as juliet, romeo or nurse with "secret".
 *  @module */
import { Element, parse } from 'ltx';
import { initialResource, inspectResource, isAvailable, recipientsOf, stepResource } from 'waystate/machines';
import type { ResourceEffect, ResourceEvent, ResourceObserver, ResourceState } from 'waystate/machines';
import { WebSocketServer, type WebSocket } from 'ws';

const NS = 'urn:ietf:params:xml:ns:xmpp';
const STREAMS = 'http://etherx.jabber.org/streams';
const MUC = 'http://jabber.org/protocol/muc#user';
const delaysMs = { drainTimeout: 5_000, resumptionTimeout: 0, room: 200 };

type Inspect = Parameters<typeof inspectResource>[1];
interface Client {
  readonly jid: string;
  readonly socket: WebSocket;
  readonly observer: ResourceObserver | undefined;
  /** Its address in each room, and the users to whom it has sent presence. */
  readonly occupants: Map<string, string>;
  readonly told: Set<string>;
  state: ResourceState;
  presence?: Element;
  /** Why the server ends the stream. */
  error?: string;
  timer?: ReturnType<typeof setTimeout>;
}

const clients = new Map<string, Client>();
/** The users, each with the messages that wait for her. */
const stored = new Map(['juliet', 'romeo', 'nurse'].map((name) => [`${name}@localhost`, [] as Element[]]));

const bare = (jid: string): string => jid.replace(/\/.*/s, '');
const isRoom = (jid: string): boolean => bare(jid).endsWith('@rooms.localhost');
const clientsOf = (jid: string): Client[] => [...clients.values()].filter((each) => bare(each.jid) === bare(jid));
const unavailable = (from: string): Element => new Element('presence', { from, type: 'unavailable' });
const copy = ({ name, attrs, children }: Element, changes: Record<string, string>): Element =>
  Object.assign(new Element(name, { ...attrs, xmlns: 'jabber:client', ...changes }), { children });
const write = (client: Client | undefined, stanza: Element, changes = {}): void =>
  client?.socket.send(copy(stanza, changes).toString());

// The machines decide, and the server carries out their effects.

function advance(client: Client, event: ResourceEvent, stanza = unavailable(client.jid)): void {
  const { state, effects } = stepResource(client.state, event, client.observer);
  client.state = state;
  for (const effect of effects) perform(client, effect, stanza);
}

function perform(client: Client, effect: ResourceEffect, stanza: Element): unknown {
  const { jid, occupants, told } = client;
  const others = clientsOf(jid).filter((other) => other !== client && isAvailable(other.state));
  switch (effect.type) {
    case 'echoAvailable':
    case 'echoUnavailable':
    case 'deliverAnswer':
      return write(client, stanza, { to: jid });
    case 'broadcastAvailable':
    case 'broadcastUnavailable':
      client.presence = stanza;
      return others.forEach((other) => write(other, stanza, { to: bare(jid) }));
    case 'sendProbes':
      return others.forEach(({ presence }) => presence && write(client, presence, { to: bare(jid) }));
    case 'endDirected':
      return told.forEach((to) => tellUser(client, to, stanza));
    case 'deliverOffline':
      return deliverStored(jid);
    case 'routePresence':
    case 'sendUnavailable':
      return setTimeout(hostRoom, delaysMs.room, copy(stanza, { to: occupants.get(effect.room) ?? effect.room }));
    case 'speakForRoom':
      return write(client, occupantPresence(occupants.get(effect.room) ?? effect.room, 'unavailable', '110', '333'));
    case 'startTimer': {
      const { timer } = effect;
      return (client.timer = setTimeout(() => advance(client, { type: 'timer.expired', timer }), delaysMs[timer]));
    }
    case 'cancelTimer':
      return clearTimeout(client.timer);
    case 'closeRoute':
      // The state stays for a while: a room's late goodbye must not count for the next login of this JID.
      setTimeout(() => clients.get(jid) === client && clients.delete(jid), delaysMs.drainTimeout);
      return close(client.socket, client.error);
    case 'deliverRequests':
    case 'deliverQueue':
    case 'redistributeQueue':
      return; // This server has no subscriptions and no stream management.
    default:
      return effect satisfies never;
  }
}

function routeMessage(message: Element): void {
  const { from = '', to = bare(from), type } = message.attrs;
  const waiting = stored.get(bare(to));
  if (waiting === undefined) return bounce(message);
  const states = new Map(clientsOf(to).map(({ jid, state }) => [jid, state]));
  const decision = recipientsOf({ type, resource: to === bare(to) ? undefined : to }, states);
  if (decision.reach === 'deliver') for (const jid of decision.resources) write(clients.get(jid), message);
  else if (decision.reach === 'store' && waiting.length < 1_000) waiting.push(message);
  else if (decision.reach !== 'drop') bounce(message);
}

function deliverStored(jid: string): void {
  stored.get(bare(jid))?.splice(0).forEach(routeMessage);
}

// Stanzas become events.

function receive(client: Client, stanza: Element): unknown {
  const { to, type } = stanza.attrs;
  if (client.state.session.value === 'ended') return;
  if (stanza.is('close')) return advance(client, { type: 'stream.ended' });
  if (stanza.is('message'))
    return isRoom(to ?? '') ? setTimeout(hostRoom, delaysMs.room, stanza) : routeMessage(stanza);
  if (!stanza.is('presence')) return bounce(stanza);
  if (type !== undefined && type !== 'unavailable') return;
  const priority = Number(stanza.getChildText('priority'));
  if (to === undefined) return advance(client, { type: `presence.${type ?? 'available'}`, priority }, stanza);
  if (!isRoom(to)) return tellUser(client, to, stanza);
  // An occupant keeps its nickname until the room has said goodbye.
  if (!client.occupants.has(bare(to)) && type === undefined) client.occupants.set(bare(to), to);
  return advance(client, { type: `directed.${type ?? 'available'}`, room: bare(to) }, stanza);
}

function receiveFromRoom(jid: string, type: 'room.entered' | 'room.refused' | 'room.left', presence: Element): void {
  const [client, room] = [clients.get(jid), bare(presence.attrs.from ?? '')];
  if (client === undefined) return;
  advance(client, { type, room }, presence);
  if (!client.state.rooms.some((each) => each.room === room)) client.occupants.delete(room);
}

function tellUser({ told }: Client, to: string, presence: Element): void {
  if (presence.attrs.type === undefined) told.add(to);
  else told.delete(to);
  const isAddressed = ({ jid, state }: Client): boolean => (to === bare(to) ? isAvailable(state) : to === jid);
  for (const client of clientsOf(to).filter(isAddressed)) write(client, presence, { to });
}

function errorFor({ name, attrs: { id, from, to } }: Element, condition: string): Element {
  const error = new Element(name, { id, from: to, to: from, type: 'error' }).c('error', { type: 'cancel' });
  return error.c(condition, `${NS}-stanzas`).root();
}

function bounce(stanza: Element): void {
  const { from = '', type } = stanza.attrs;
  if (type !== 'error' && type !== 'result') write(clients.get(from), errorFor(stanza, 'service-unavailable'));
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
    return inside.forEach(([, jid]) => write(clients.get(jid), stanza, { from: own, to: jid }));
  }
  if (own === undefined && type === 'unavailable') return;
  if (own === undefined && (occupancy.has(to) || to === bare(to)))
    return receiveFromRoom(from, 'room.refused', errorFor(stanza, occupancy.has(to) ? 'conflict' : 'jid-malformed'));
  const self = own ?? to;
  if (type === undefined) occupancy.set(self, from);
  else occupancy.delete(self);
  for (const [occupant, jid] of inside) {
    if (own === undefined) write(clients.get(from), occupantPresence(occupant));
    if (jid !== from) write(clients.get(jid), occupantPresence(self, type));
  }
  receiveFromRoom(from, type === undefined ? 'room.entered' : 'room.left', occupantPresence(self, type, '110'));
}

function occupantPresence(from: string, type?: string, ...codes: string[]): Element {
  const x = new Element('presence', { from, type }).c('x', MUC);
  x.c('item', { affiliation: 'none', role: type === undefined ? 'participant' : 'none' });
  for (const code of codes) x.c('status', { code });
  return x.root();
}

// Sockets and logins (RFC 6120).

function bind(socket: WebSocket, user: string, request: Element, inspect?: Inspect): Client {
  const jid = `${user}/${request.getChild('bind')?.getChildText('resource') || crypto.randomUUID()}`;
  const former = clients.get(jid);
  if (former !== undefined) {
    former.error = 'conflict';
    advance(former, { type: 'resource.replaced' });
  }
  const state = initialResource(former?.state);
  const observer = inspect && inspectResource(jid, inspect, state);
  const client: Client = { jid, socket, state, observer, occupants: new Map(), told: new Set() };
  clients.set(jid, client);
  const result = new Element('iq', { type: 'result', id: request.attrs.id });
  write(client, result.c('bind', `${NS}-bind`).c('jid').t(jid).root());
  deliverStored(jid); // A client that never sends presence gets its stored messages too.
  return client;
}

function close(socket: WebSocket, error?: string): void {
  if (error) socket.send(`<stream:error xmlns:stream="${STREAMS}"><${error} xmlns="${NS}-streams"/></stream:error>`);
  socket.send(`<close xmlns="${NS}-framing"/>`);
  socket.close();
}

function accept(socket: WebSocket, inspect?: Inspect): void {
  let user: string | undefined;
  let client: Client | undefined;
  const negotiate = (element: Element): void => {
    if (element.is('open')) {
      const plain = `<mechanisms xmlns="${NS}-sasl"><mechanism>PLAIN</mechanism></mechanisms>`;
      const feature = user === undefined ? plain : `<bind xmlns="${NS}-bind"/>`;
      socket.send(`<open xmlns="${NS}-framing" from="localhost" id="${crypto.randomUUID()}" version="1.0"/>`);
      socket.send(`<stream:features xmlns:stream="${STREAMS}">${feature}</stream:features>`);
    } else if (element.is('auth') && user === undefined) {
      const [, name, password] = atob(element.getText()).split('\0');
      if (stored.has(`${name}@localhost`) && password === 'secret') user = `${name}@localhost`;
      socket.send(user ? `<success xmlns="${NS}-sasl"/>` : `<failure xmlns="${NS}-sasl"><not-authorized/></failure>`);
    } else if (user !== undefined && element.getChild('bind')) client = bind(socket, user, element, inspect);
    else close(socket, element.is('close') ? undefined : 'not-authorized');
  };
  socket.on('message', (data) => {
    try {
      // The limit on tags bounds the depth, since ltx writes an element by recursion.
      if (String(data).split('<').length > 1_000) throw new Error('The stanza has too many tags');
      if (client === undefined) negotiate(parse(String(data)));
      else receive(client, copy(parse(String(data)), { from: client.jid }));
    } catch (error) {
      console.error(`Closing the stream of ${client?.jid ?? 'a new client'}: ${String(error)}`);
      if (client === undefined) return close(socket, 'bad-format');
      client.error = 'bad-format';
      advance(client, { type: 'stream.ended' });
    }
  });
  socket.on('close', () => client && advance(client, { type: 'stream.lost' }));
  socket.on('error', () => socket.terminate());
}

export function serve(port: number, inspect?: Inspect): WebSocketServer {
  const server = new WebSocketServer({ host: '127.0.0.1', port, maxPayload: 65_536 });
  server.on('connection', (socket) => accept(socket, inspect));
  return server.on('listening', () => console.log(`ws://127.0.0.1:${(server.address() as { port: number }).port}`));
}

if (import.meta.main) serve(Number(process.argv[2] ?? 5280));
