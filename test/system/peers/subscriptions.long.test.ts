/** One script of MUC/Sub, played against Waystate and against ejabberd. Each difference is a row here, and has its
 *  reason in docs/reference/subscriptions.md. @module */
import type { Element } from 'ltx';
import { expect, onTestFinished, test } from 'vitest';
import { publishedMessageIn } from '../../../properties/random/world/copies.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import * as to from '../../src/core/modules/rooms/venue.ts';
import {
  affiliate,
  configure,
  enter,
  groupchat,
  subscribe,
  subscriptions,
  unsubscribe,
} from '../../src/core/modules/rooms/venue.ts';
import { importPath } from '../../src/import-export/fixtures.ts';
import { Connection } from '../../support/world/connection.ts';
import { createAuthority } from './authority.ts';
import { exportEjabberd, startEjabberd } from './ejabberd.ts';
import { installedPeers } from './installed.ts';
import { loopback } from './loopback.ts';
import type { Home } from './person.ts';
import { startWaystate } from './waystate.ts';

const users = ['juliet', 'romeo', 'nurse'] as const;
const say = (text: string): string => groupchat(`<body>${text}</body>`, text);
const allow = to.owner('set', to.form(NS.mucRoomConfig, [['allow_subscription', 1]]));
const withNotices = subscribe('Nurse', '', ['subscribers', 'affiliations', 'config']);
const mine = subscriptions('rooms.localhost');

/** Who sends what. Juliet owns the room. */
const script: Readonly<Record<string, readonly [(typeof users)[number], ...string[]]>> = {
  'a new room': ['juliet', enter('juliet'), configure({ persistentroom: 1, moderatedroom: 0 })],
  'without the option': ['romeo', subscribe('Romeo')],
  'the option': ['juliet', allow],
  'without a nick': ['romeo', subscribe(''), subscribe('').replace('nick=""', '')],
  'a taken nick': ['romeo', subscribe('juliet')],
  'other nodes': ['romeo', subscribe('Romeo', '', ['messages', 'presence'])],
  subscribing: ['romeo', subscribe('Romeo')],
  'a message before presence': ['juliet', say('one')],
  presence: ['romeo', '<presence/>'],
  'a message': ['juliet', say('two')],
  'a subject': ['juliet', groupchat('<subject>Balconies</subject>')],
  'a chat state': ['juliet', groupchat(`<composing xmlns="${NS.chatStates}"/>`)],
  'speaking without joining': ['romeo', say('three')],
  'a private message': ['juliet', `<message to="${to.room}/Romeo" type="chat"><body>psst</body></message>`],
  'his list': ['romeo', mine],
  "the owner's list": ['juliet', subscriptions()],
  "a subscriber's list": ['romeo', subscriptions()],
  "a stranger's list": ['nurse', subscriptions()],
  'his nick for another': ['nurse', subscribe('Romeo')],
  'in the room': ['romeo', enter('Romeo'), say('four')],
  'after a leave': ['romeo', to.leave.replace('/any', '/Romeo'), say('five')],
  'a room that shows addresses': ['juliet', configure({ whois: 'anyone' }), say('six')],
  'subscribing another': ['juliet', subscribe('Nurse', 'jid="nurse@localhost"')],
  'unsubscribing another': ['juliet', unsubscribe('jid="nurse@localhost"')],
  'a new password': ['juliet', configure({ passwordprotectedroom: 1, roomsecret: 'rose' }), say('seven')],
  unsubscribing: ['romeo', unsubscribe(), unsubscribe(), mine, say('eight')],
  'without the password': ['romeo', subscribe('Romeo')],
  'with the password': ['romeo', subscribe('Romeo', 'password="rose"')],
  'a ban': ['juliet', affiliate('romeo', 'outcast'), say('nine')],
  'after the ban': ['romeo', mine, subscribe('Romeo', 'password="rose"')],
  'a temporary room': ['juliet', configure({ persistentroom: 0 }), subscribe('juliet', 'password="rose"')],
  'an owner outside': [
    'juliet',
    configure({ persistentroom: 1, passwordprotectedroom: 0 }),
    subscribe('juliet'),
    to.leave.replace('/any', '/juliet'),
  ],
  'asking for notices': ['nurse', '<presence/>', withNotices],
  'a membership': ['juliet', affiliate('nurse', 'member')],
  'a new name': ['juliet', configure({ roomname: 'Verona' })],
  "another's affiliation": ['juliet', affiliate('romeo', 'none')],
  'an invitation': ['juliet', to.toRoom('<invite to="romeo@localhost"/>')],
  'a ban by nick': ['juliet', to.admin('set', 'nick="Nurse" affiliation="outcast"')],
  'a pardon': ['juliet', affiliate('nurse', 'none')],
  'asking again': ['nurse', withNotices],
  'the destruction': ['juliet', to.owner('set', '<destroy/>')],
  'a room to export': ['juliet', enter('juliet'), configure({ persistentroom: 1 }), allow, subscribe('juliet')],
};

const event = (text: string): string => `romeo: messages verona>romeo verona/juliet>romeo groupchat ${text}`;
const ended = 'nurse: subscribers: unsubscribe Nurse';
const gone = 'juliet: ok; nurse: config: presence unavailable none none';

/** What is read from Waystate, and from ejabberd 24.12. */
const differences = {
  'without the option': ['romeo: Romeo messages subject', 'romeo: not-allowed'],
  'other nodes': ['romeo: Romeo messages', 'romeo: Romeo messages presence'],
  'a message before presence': [`juliet: one; ${event('one')}`, 'juliet: one'],
  presence: ['', event('one')],
  'a private message': ['juliet: item-not-found', 'romeo: psst'],
  'subscribing another': ['juliet: forbidden', 'juliet: Nurse messages subject'],
  'a new password': ['juliet: ok; juliet: seven', `juliet: ok; juliet: seven; ${event('seven')}`],
  'a temporary room': ['juliet: ok; juliet: not-allowed', 'juliet: ok; juliet: juliet messages subject'],
  'a membership': ['juliet: ok; nurse: affiliations: message member none', 'juliet: ok'],
  "another's affiliation": ['juliet: ok', 'juliet: ok; nurse: affiliations: message none none'],
  'a ban by nick': [`juliet: ok; nurse: affiliations: message outcast none; ${ended}`, `juliet: ok; ${ended}`],
  'the destruction': [`${gone} 110 destroy; ${ended}`, `${gone} destroy`],
};

const lastPartOf = (urn = ''): string => urn.slice(urn.lastIndexOf(':') + 1);

const subscriptionOf = (element: Element): string =>
  [
    element.attrs.jid?.split('@')[0],
    element.attrs.nick,
    ...element
      .getChildren('event')
      .map(({ attrs }) => lastPartOf(attrs.node))
      .sort(),
  ]
    .filter(Boolean)
    .join(' ');

/** A stanza without what each server chooses for itself; undefined for what MUC/Sub doesn't concern. */
function wordsOf(stanza: Element): string | undefined {
  if (stanza.attrs.type === 'error') return to.outcomeOf([stanza]);
  if (stanza.getChild('x', NS.mucUser)?.getChild('invite')) return 'invited';
  const [notice] = to.noticesIn([stanza]);
  if (notice !== undefined) return notice;
  const published = publishedMessageIn(stanza);
  if (published !== undefined) {
    const node = lastPartOf(stanza.getChild('event')?.getChild('items')?.attrs.node);
    const addresses = [stanza, published].map(({ attrs }) => `${attrs.from}>${attrs.to}`.replace(/@[\w.]+/g, ''));
    const author = published.getChild('x', NS.mucUser)?.getChild('item') && 'with the address';
    const text = published.getChildText('body') ?? published.getChildText('subject');
    return [node, stanza.attrs.type, ...addresses, published.attrs.type, text, author].filter(Boolean).join(' ');
  }
  if (stanza.name !== 'iq') return stanza.getChild('delay') ? undefined : (stanza.getChildText('body') ?? undefined);
  const [payload] = stanza.getChildElements();
  if (payload?.name === 'subscriptions') return `[${payload.getChildren('subscription').map(subscriptionOf).join()}]`;
  return payload === undefined ? 'ok' : subscriptionOf(payload);
}

/** @param lossyStep the step in which this server may leave a request for the room's features unanswered
 *  @returns what the users read in each step */
async function play(home: Home, lossyStep?: string): Promise<Record<string, string>> {
  const clients = new Map<string, Connection>();
  for (const name of users) {
    await home.addAccount(name, 'secret');
    const client = await Connection.open(`${home.c2s.host}:${home.c2s.port}`, 'plain', home.domain);
    onTestFinished(() => client.drop());
    await client.logIn(name, 'secret', 'here');
    clients.set(name, client);
  }
  const send = (name: string, xml: string) => clients.get(name)!.send(xml.replaceAll('localhost', home.domain));
  async function readUntil(name: string, id: string): Promise<string[]> {
    const read: string[] = [];
    for (;;) {
      const stanza = await clients.get(name)!.element();
      const words = stanza.attrs.id?.startsWith('barrier-') ? undefined : wordsOf(stanza);
      if (words !== undefined) read.push(`${name}: ${words}`);
      if (stanza.attrs.id === id) return read;
    }
  }
  let barriers = 0;
  /** The room answers a request for its features behind all that it has sent before. */
  function readAll(name: string, retries: boolean): Promise<string[]> {
    const id = `barrier-${++barriers}`;
    const ask = () => send(name, to.readInfo.replace('id="q"', `id="${id}"`));
    const timer = retries ? setInterval(ask, 500) : undefined;
    ask();
    return readUntil(name, id).finally(() => clearInterval(timer));
  }
  const steps: Record<string, string> = {};
  for (const [title, [sender, ...stanzas]] of Object.entries(script)) {
    const read: string[] = [];
    for (const xml of stanzas) {
      send(sender, xml);
      if (xml.startsWith('<iq')) read.push(...(await readUntil(sender, 'q')));
      for (const name of [sender, ...users]) read.push(...(await readAll(name, title === lossyStep)));
    }
    steps[title] = read.join('; ');
  }
  return steps;
}

test.runIf(installedPeers().ejabberd === undefined || process.env['WAYSTATE_REQUIRE_ALL'])(
  'a client of MUC/Sub reads the same as from ejabberd, but for the listed differences, and is imported',
  async () => {
    const options = { hosts: {}, auth: 'external', authority: await createAuthority() } as const;
    const waystate = await startWaystate('waystate.test', { ...options, address: loopback.waystate });
    onTestFinished(() => waystate.stop());
    const ejabberd = await startEjabberd({ ...options, address: loopback.ejabberd, modules: ['mod_offline'] });
    onTestFinished(() => ejabberd.stop());
    // ejabberd confirms a destruction before the room's process ends, and drops a request that reaches it in between.
    const [ours, theirs] = [await play(waystate), await play(ejabberd, 'the destruction')];
    expect(ours['a message']).toBe(`juliet: two; ${event('two')}`);
    const differing = Object.keys(script).filter((title) => ours[title] !== theirs[title]);
    expect(Object.fromEntries(differing.map((title) => [title, [ours[title], theirs[title]]]))).toEqual(differences);

    await ejabberd.halt();
    const store = memoryStore();
    await importPath((await exportEjabberd(ejabberd)).whole, store, false, { domain: ejabberd.domain });
    const record = await store.perform({ op: 'room.read', room: 'verona@rooms.ejabberd.test' as never });
    expect(record?.affiliations).toMatchObject([
      { affiliation: 'owner', subscription: { nick: 'juliet', nodes: ['messages', 'subject'] } },
    ]);
  },
  240_000,
);
