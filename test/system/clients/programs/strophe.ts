/** `strophe.js`, the library of most web clients, as a program: WebSocket or BOSH. It has no reconnection of
 *  its own; like the clients that are built on it, it resets and connects again. Where it comes back to its session, the library
 *  keeps what was sent. @module */
import { setTimeout as sleep } from 'node:timers/promises';
import { $iq, $msg, $pres, Strophe } from 'strophe.js';
import type { Builder, Connection, DomElement } from 'strophe.js';
import type { Commands, Contact, Login, Session } from '../client.ts';
import { obey, saw } from './obey.ts';
import { LoopbackRequest } from './xhr.ts';

Object.assign(globalThis, { XMLHttpRequest: LoopbackRequest });

const rosterNs = Strophe.NS.ROSTER;
let connection: Connection;
let login: Login;
let mechanism = '';
let lost = (): void => {};
/** Fulfilled while it is connected. */
let here: PromiseWithResolvers<Session>;

/** Handlers end with the connection they were added to. */
function addHandlers(): void {
  connection.addHandler(tellMessage, '', 'message', '');
  connection.addHandler(tellPresence, '', 'presence', '');
  connection.addHandler(tellPush, rosterNs, 'iq', 'set');
}

function connect(): Promise<Session> {
  const { promise, resolve, reject } = Promise.withResolvers<Session>();
  if (login.defaults === undefined) addHandlers();
  const jid = `${login.username}@${new URL(login.service).hostname}${login.resource ? `/${login.resource}` : ''}`;
  connection.connect(jid, login.password, (status: number, reason: string | null) => {
    // Small programs usually add their handlers only now, and so miss what came during the login.
    if (status === Strophe.Status.CONNECTED && login.defaults !== undefined) addHandlers();
    if (status === Strophe.Status.CONNECTED) resolve({ jid: connection.jid, mechanism });
    else if (status === Strophe.Status.DISCONNECTED) lost();
    else if (login.resumes) return;
    else if (status === Strophe.Status.AUTHFAIL || status === Strophe.Status.CONNFAIL) reject(new Error(`${status} ${reason}`));
  });
  return promise;
}

/** Connects, and does so again whenever the connection is lost; a log-in may be cut off, too. */
function stay(): void {
  lost = () => {
    // It says so twice, if it was cut off while it connected.
    lost = () => {};
    const next = Promise.withResolvers<Session>();
    // Who waits already goes on waiting.
    here.resolve(next.promise);
    here = next;
    setTimeout(() => {
      connection.reset();
      stay();
    }, 10);
  };
  void connect().then(here.resolve);
}

/** Strophe tells of the end of a connection by the callback of its beginning. */
function untilLost(): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  lost = resolve;
  return promise;
}

const request = (iq: Builder): Promise<DomElement> =>
  new Promise((resolve, reject) => connection.sendIQ(iq, resolve, (error) => reject(new Error(error?.toString() ?? 'no answer'))));

const commands: Commands = {
  async connect(given) {
    login = given;
    connection = new Strophe.Connection(login.service, { enableStreamManagement: login.resumes === true });
    connection.xmlOutput = (sent) => (mechanism = /mechanism="([^"]+)/.exec(String(sent))?.[1] ?? mechanism);
    here = Promise.withResolvers();
    if (login.resumes) stay();
    else here.resolve(connect());
    const session = await here.promise;
    if (login.defaults?.roster === true) await commands.roster();
    if (login.defaults?.presence === true) await commands.presence();
    return session;
  },
  async relapse() {
    const over = untilLost();
    if (login.service.startsWith('http')) connection._onDisconnectTimeout();
    else connection._proto.socket?.terminate();
    await over;
    connection.reset();
    return connect();
  },
  async disconnect() {
    // Over BOSH the library would drop what is still in its queue.
    while (connection._data.length > 0) await sleep(10);
    const over = untilLost();
    connection.disconnect('');
    await over;
  },
  async message(to, body) {
    await here.promise;
    connection.send($msg({ to, type: 'chat' }).c('body').t(body));
  },
  async presence(type, to) {
    connection.send($pres({ ...(type && { type }), ...(to && { to }) }));
  },
  async roster() {
    const result = await request($iq({ type: 'get' }).c('query', { xmlns: rosterNs }));
    return [...result.getElementsByTagName('item')].map(contactOf);
  },
  async setContact(jid, name) {
    await request($iq({ type: 'set' }).c('query', { xmlns: rosterNs }).c('item', { jid, name }));
  },
};

const contactOf = (item: DomElement): Contact => {
  const name = item.getAttribute('name');
  return { jid: item.getAttribute('jid') ?? '', subscription: item.getAttribute('subscription') ?? '', ...(name !== null && { name }) };
};

function tellMessage(stanza: DomElement): boolean {
  const from = stanza.getAttribute('from');
  const body = stanza.getElementsByTagName('body')[0]?.textContent;
  const delay = stanza.getElementsByTagName('delay')[0]?.getAttribute('stamp');
  const id = stanza.getElementsByTagName('stanza-id')[0]?.getAttribute('id');
  saw({ kind: 'message', ...(from && { from }), ...(body && { body }), ...(delay && { delay }), ...(id && { id }) });
  return true;
}

function tellPresence(stanza: DomElement): boolean {
  const from = stanza.getAttribute('from');
  saw({ kind: 'presence', ...(from && { from }), type: stanza.getAttribute('type') ?? 'available' });
  return true;
}

function tellPush(push: DomElement): boolean {
  for (const item of push.getElementsByTagName('item')) saw({ kind: 'push', ...contactOf(item) });
  connection.send($iq({ type: 'result', id: push.getAttribute('id') ?? '' }));
  return true;
}

obey(commands);
