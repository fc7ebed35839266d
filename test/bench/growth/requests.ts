/** A case for each kind of request of a client. cases.test.ts fails for a standard feature whose namespace has none.
 *  @module */
import type { Client } from '../load/client.ts';
import { TokenLogin } from '../load/token-login.ts';
import { ask, ping, type Case, type Subject } from './subject.ts';

const ROOMS = 'rooms.localhost';
const MUC = 'http://jabber.org/protocol/muc';
const PUBSUB = 'http://jabber.org/protocol/pubsub';
const NICK = 'http://jabber.org/protocol/nick';

const query = (xmlns: string, content = ''): string => `<query xmlns='${xmlns}'>${content}</query>`;
const pubsub = (content: string): string => `<pubsub xmlns='${PUBSUB}'>${content}</pubsub>`;
const rsm = (content: string): string => `<set xmlns='http://jabber.org/protocol/rsm'><max>20</max>${content}</set>`;
const form = (fields: Readonly<Record<string, string>>): string =>
  `<x xmlns='jabber:x:data' type='submit'>${Object.entries(fields)
    .map(([name, value]) => `<field var='${name}'><value>${value}</value></field>`)
    .join('')}</x>`;
const configuration = (option: string, value: string): string =>
  query(`${MUC}#owner`, form({ FORM_TYPE: `${MUC}#roomconfig`, [`muc#roomconfig_${option}`]: value }));
const command = (node: string): string => `<command xmlns='http://jabber.org/protocol/commands' node='${node}'/>`;
const info = query('http://jabber.org/protocol/disco#info');
const items = (content = ''): string => query('http://jabber.org/protocol/disco#items', content);
const lastPage = (filter = ''): string => query('urn:xmpp:mam:2', filter + rsm('<before/>'));

/** The requests that are one IQ. A user's room is ROOM, a contact CONTACT, and a stranger STRANGER. */
export const iqs: Readonly<Record<string, readonly [type: 'get' | 'set', payload: string, to?: string]>> = {
  ping: ['get', ping],
  time: ['get', "<time xmlns='urn:xmpp:time'/>", 'localhost'],
  version: ['get', query('jabber:iq:version'), 'localhost'],
  session: ['set', "<session xmlns='urn:ietf:params:xml:ns:xmpp-session'/>"],
  'discovery of the server': ['get', info, 'localhost'],
  'discovery of services': ['get', items(), 'localhost'],
  'discovery of a contact': ['get', items(), 'CONTACT'],
  'last activity': ['get', query('jabber:iq:last'), 'localhost'],
  'roster, read': ['get', query('jabber:iq:roster')],
  'roster, change': ['set', query('jabber:iq:roster', "<item jid='CONTACT' name='A friend'/>")],
  'vCard, read': ['get', "<vCard xmlns='vcard-temp'/>", 'CONTACT'],
  'vCard, change': ['set', "<vCard xmlns='vcard-temp'><FN>Somebody</FN></vCard>"],
  'private storage, change': ['set', query('jabber:iq:private', "<notes xmlns='urn:example:notes'/>")],
  'private storage, read': ['get', query('jabber:iq:private', "<notes xmlns='urn:example:notes'/>")],
  'privacy lists': ['get', query('jabber:iq:privacy')],
  block: ['set', "<block xmlns='urn:xmpp:blocking'><item jid='STRANGER'/></block>"],
  'block list': ['get', "<blocklist xmlns='urn:xmpp:blocking'/>"],
  unblock: ['set', "<unblock xmlns='urn:xmpp:blocking'/>"],
  invisible: ['set', "<invisible xmlns='urn:xmpp:invisible:1'/>"],
  carbons: ['set', "<enable xmlns='urn:xmpp:carbons:2'/>"],
  'push, enable': ['set', "<enable xmlns='urn:xmpp:push:0' jid='pubsub.localhost' node='phone'/>"],
  'push, disable': ['set', "<disable xmlns='urn:xmpp:push:0' jid='pubsub.localhost'/>"],
  'archive, last page': ['set', lastPage()],
  'archive, with a contact': ['set', lastPage(form({ FORM_TYPE: 'urn:xmpp:mam:2', with: 'CONTACT' }))],
  'PEP, publish': ['set', pubsub(`<publish node='${NICK}'><item><nick xmlns='${NICK}'>N</nick></item></publish>`)],
  'PEP, read': ['get', pubsub(`<items node='${NICK}'/>`), 'CONTACT'],
  'pubsub, create': ['set', pubsub('<create/>'), 'pubsub.localhost'],
  'pubsub, list': ['get', items(rsm('')), 'pubsub.localhost'],
  'upload slot': ['get', "<request xmlns='urn:xmpp:http:upload:0' filename='a.txt' size='9'/>", 'upload.localhost'],
  'rooms, first page': ['get', items(rsm('')), ROOMS],
  'rooms, later page': ['get', items(rsm('<after>ROOM</after>')), ROOMS],
  'room, discovery': ['get', info, 'ROOM'],
  'room, archive': ['set', lastPage(), 'ROOM'],
  'room, members': ['get', query(`${MUC}#admin`, "<item affiliation='member'/>"), 'ROOM'],
  'room, configuration': ['set', configuration('roomdesc', 'STRANGER'), 'ROOM'],
};

const addressed = (text: string, number: number): string =>
  text
    .replaceAll('CONTACT', `user${number + 1}@localhost`)
    .replaceAll('STRANGER', `user${number + 7}@localhost`)
    .replaceAll('ROOM', `room${number}@${ROOMS}`);

/** A case whose user is online before the call. */
const online =
  (prepare: (client: Client, number: number, subject: Subject) => ReturnType<Case>): Case =>
  async (subject, n) =>
    prepare(await subject.online(subject.stored(n)), subject.stored(n), subject);

/** Sends a stanza, and waits until a client gets one with a text in it. */
async function exchange(from: Client, stanza: string, to: Client, text: string): Promise<void> {
  const arrival = to.wait((xml) => xml.includes(text), text);
  from.send(stanza);
  await arrival;
}

export const chat = (from: Client, to: Client, text: string): Promise<void> =>
  exchange(from, `<message to='${to.bareJid}' type='chat'><body>${text}.</body></message>`, to, `${text}.`);

/** The subject ends an entry (XEP-0045 §7.2.15). */
const enter = (client: Client, room: string): Promise<void> =>
  exchange(client, `<presence to='${room}/me'><x xmlns='${MUC}'/></presence>`, client, '<subject');

/** Sends a stanza that has no answer; the ping's answer follows its handling. */
const told = (stanza: string): Case =>
  online((client, number) => () => (client.send(addressed(stanza, number)), ask(client, 'get', ping)));

const inRoom = (stanza: string, echo: string): Case =>
  online(async (client, number) => {
    await enter(client, addressed('ROOM', number));
    return () => exchange(client, addressed(stanza, number), client, echo);
  });

const asAdmin =
  (payload: string): Case =>
  async (subject) => {
    const client = await subject.client().login('user0', 'PLAIN', subject.fresh());
    return () => ask(client, 'set', payload, 'localhost');
  };

const others: Readonly<Record<string, Case>> = {
  'login with a password': (subject, n) => () => subject.client().login(`user${subject.stored(n)}`, 'SCRAM-SHA-1'),
  async 'login with a token'(subject, n) {
    const [device, first] = [new TokenLogin(`user${subject.stored(n)}`, 'phone'), subject.client()];
    await device.login(first).then(() => first.close());
    return () => device.login(subject.client());
  },
  resumption: online(async (client, _, subject) => {
    await client.acknowledge().then(() => client.cut());
    return () => subject.client().resume(client);
  }),
  logout: online((client) => () => client.close()),
  async 'first presence'(subject, n) {
    const client = await subject.client().login(`user${subject.stored(n)}`, 'PLAIN');
    return () => exchange(client, '<presence/>', client, '<presence');
  },
  'change of presence': told('<presence><show>away</show></presence>'),
  subscription: told("<presence to='STRANGER' type='subscribe'/>"),
  message: online(async (client, number, subject) => {
    const contact = await subject.online(number + 1);
    return () => chat(client, contact, subject.fresh());
  }),
  'message to an absent user': told("<message to='CONTACT' type='chat'><body>Hi</body></message>"),
  'room, entry': online((client, number) => () => enter(client, addressed('ROOM', number))),
  'room, message': inRoom("<message to='ROOM' type='groupchat'><body>Hello all</body></message>", 'Hello all'),
  'room, exit': inRoom("<presence to='ROOM/me' type='unavailable'/>", 'unavailable'),
  'room, creation': online((client, _, subject) => async () => {
    const room = `${subject.fresh()}@${ROOMS}`;
    await enter(client, room);
    await ask(client, 'set', configuration('persistentroom', '1'), room);
  }),
  registration: (subject) => () => subject.client().register(subject.fresh()),
  async 'end of a registration'(subject) {
    const client = await subject.online(subject.spent());
    return () => ask(client, 'set', query('jabber:iq:register', '<remove/>'));
  },
  'command, number of accounts': asAdmin(command('http://jabber.org/protocol/admin#get-registered-users-num')),
  'command, list of accounts': asAdmin(command('http://jabber.org/protocol/admin#get-registered-users-list')),
};

export const requestCases: ReadonlyMap<string, Case> = new Map([
  ...Object.entries(iqs).map(([name, [type, payload, to]]): [string, Case] => [
    name,
    online((client, number) => () => ask(client, type, addressed(payload, number), to && addressed(to, number))),
  ]),
  ...Object.entries(others),
]);
