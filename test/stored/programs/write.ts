/** What the programs of a release do before they stop or crash. Not here: how that is saved (fill.ts). @module */
import { setTimeout as sleep } from 'node:timers/promises';
import type { AccountsStore, StoredStanza } from '../../../machines/index.ts';
import type { HubStore } from '../../../src/hub/index.ts';
import { SlowStore } from '../../../properties/models/decisions/accounts-store.ts';
import type { createHubClient } from '../../../src/hub/client.ts';
import type * as entryPoint from '../../../src/index.ts';
import { Network } from '../../src/hub/network.ts';
import { ACCEPTED_AT, available, bound, readRooms, ROOM, startAccounts, startStanzaHost } from './hosts.ts';
import type { Saved, SavedHub } from './saved.ts';

export type Release = typeof entryPoint & { readonly createHubClient: typeof createHubClient };

/** Long enough for a database to have all that was asked of it, in milliseconds. */
const REST_MS = 2_000;

const inRoom = { type: 'directed.available', session: 'phone', room: 'garden' } as const;
const phone = [bound('phone'), { type: 'acks.enabled', session: 'phone' }, available('phone'), inRoom] as const;
const accepted = (...messages: string[]) =>
  messages.map((message) => ({ type: 'message.accepted', message, from: 'nurse' }) as const);

/** Juliet is online, Romeo has lost his connection, and the nurse is away. */
export async function stopHub(
  release: Release,
  store: HubStore | undefined,
  roomLogs: boolean,
): Promise<Omit<SavedHub, 'database'>> {
  const net = new Network({ store: roomLogs ? store : store && { ...store }, persistent: () => true }, release);
  const [juliet, romeo] = await net.connect('juliet', 'romeo');
  for (const user of ['juliet', 'romeo', 'nurse']) await net.hub.join(user, 'ball');
  await net.hub.setStatus('nurse', 'away');
  await net.cut(romeo);
  await net.hub.send({ room: 'ball' }, 'before');
  await net.hub.send({ user: 'nurse' }, 'direct');
  void romeo.client.send({ room: 'ball' }, 'unsent');
  await net.settle();
  return { clients: { juliet: juliet.client.stop(), romeo: romeo.client.stop() }, snapshot: await net.hub.stop() };
}

/** Juliet has acknowledged the first of three messages. */
export async function crashOnOwnStore(release: Release): Promise<NonNullable<Saved['records']>> {
  const store = new SlowStore();
  const { send } = await startAccounts(release, store);
  const receipt = { type: 'messages.received', session: 'phone', upTo: 1 } as const;
  for (const event of [...phone, ...accepted('1', '2', '3'), receipt]) {
    send('juliet', event);
    await store.settle();
  }
  return [...store.records];
}

/** Leaves messages that wait, are set aside and are not acknowledged, and a room that is owed a goodbye. */
export async function crashAccounts(release: Release, store: AccountsStore<string>): Promise<void> {
  const { send } = await startAccounts(release, store);
  send('romeo', ...accepted('waits 🌙', 'waits too'));
  send('mércutio', bound('script'), ...accepted('set aside'));
  send('juliet', ...phone, ...accepted('unacknowledged'));
  await sleep(REST_MS);
}

/** Leaves messages that wait and are not acknowledged, and a room and a subscriber that are owed goodbyes. */
export async function crashStanzaHost(release: Release, store: AccountsStore<StoredStanza>): Promise<void> {
  const chat = (to: string, body: string) => `<message to="${to}@localhost" type="chat"><body>${body}</body></message>`;
  const { logIn } = await startStanzaHost(release, store, ACCEPTED_AT);
  const join = `<presence to="${ROOM}/Juliet"><x xmlns="http://jabber.org/protocol/muc"/></presence>`;
  logIn('juliet', 'phone', '<enable xmlns="urn:xmpp:sm:3"/>', '<presence/>', join);
  await sleep(REST_MS);
  logIn('nurse', 'kitchen', chat('romeo', 'waits 🌙'), chat('romeo', 'waits too'), chat('juliet', 'unacknowledged'));
  await sleep(REST_MS);
}

const quiet = { debug() {}, info() {}, warn() {}, error() {} };
const ports = { c2s: 0, c2sTls: false, http: false, https: false } as const;
const serving = { ports, host: '127.0.0.1', log: quiet, archive: { days: 36_500 } };

/** The store refuses the last step of Romeo's removal. */
export async function interruptRemoval(release: Release, data: string): Promise<void> {
  const inner = await release.sqliteStore({ directory: data });
  const perform: typeof inner.perform = (request) =>
    request.op === 'account.remove' ? Promise.reject(new Error('the disk is full')) : inner.perform(request);
  const store = { ...inner, perform, close: () => Promise.resolve() };
  const server = await release.createServer({ ...serving, data, store });
  await server.accounts.create('romeo', 'secret');
  await server.accounts.remove('romeo').catch(() => {});
  await server.stop().then(() => inner.close());
}

interface Place {
  readonly data: string;
  readonly store?: string;
}

/** With 0.5.0, Juliet reads two of the three messages in each room. */
export async function readTwo(release: Release, place: Place): Promise<void> {
  const server = await release.createServer({ ...serving, ...place });
  const { accounts, admin } = server;
  for (const name of ['juliet', 'romeo']) await accounts.create(name, 'secret');
  for (const name of readRooms) {
    const { room } = await admin.rooms.create({ room: name });
    for (const body of ['one', 'two']) await admin.messages.send({ from: 'romeo', to: room, body });
    await admin.conversations.markRead({ account: 'juliet', with: room });
    await admin.messages.send({ from: 'romeo', to: room, body: 'three' });
  }
  await server.stop();
}

/** On that store, 0.6.0 saves three unread messages in a current row. */
export async function miscount(release: Release, place: Place): Promise<void> {
  const server = await release.createServer({ ...serving, ...place });
  await server.admin.conversations.list({ account: 'juliet' });
  await server.rooms.setMembers('granted', { juliet: 'member' });
  const { items } = await server.admin.conversations.list({ account: 'juliet' });
  await server.stop();
  if (items[0]?.unread !== 3) throw new Error('this release counts right');
}
