/** What today's clients look for before they use a feature: one line that is missing, and it is off. XEP-0030 §3,
 *  XEP-0163 §6.1. Not here: who may ask about whom (test/scenarios/disco-accounts.txt). @module */
import type { Element } from 'ltx';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { standardFeatures } from '../../../../../src/core/modules/features/all.ts';
import { passwordChange } from '../../../../../src/core/modules/features/register.ts';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';
import { approve, ask } from '../pubsub/asking.ts';

const room = 'garden@rooms.localhost';
const places = { server: 'localhost', account: 'juliet@localhost', room } as const;
const found = new Map<string, readonly string[]>();
let world: InProcess;
let juliet: Client;

const discovered = async (
  to: string,
  about: 'info' | 'items',
  node?: string,
): Promise<{ readonly query: Element | undefined; readonly errors: readonly string[] }> => {
  const { answer, errors } = await ask(
    juliet,
    'get',
    `<query xmlns="http://jabber.org/protocol/disco#${about}"${node === undefined ? '' : ` node="${node}"`}/>`,
    to,
  );
  return { query: answer.getChild('query'), errors };
};

/** Features by their names, identities as `category/type`, forms as `form TYPE`. */
function saidIn(query: Element | undefined): readonly string[] {
  return (query?.getChildElements() ?? []).map(({ name, attrs, children }) => {
    if (name === 'identity') return `${attrs.category}/${attrs.type}`;
    return name === 'feature' ? (attrs.var ?? '') : `form ${(children[0] as Element).getChildText('value')}`;
  });
}

beforeAll(async () => {
  world = new InProcess({
    config: {
      archive: {},
      push: true,
      files: { url: 'https://localhost/files' },
      pubsub: { domain: 'pubsub.localhost' },
      calls: { host: 'turn.localhost', secret: 'known to both' },
      contacts: { admin: ['xmpp:nurse@localhost'], sales: [] },
      admins: ['juliet@localhost'],
    },
    features: [...standardFeatures, passwordChange],
  });
  await world.account('juliet');
  juliet = await world.connect('juliet', 'balcony');
  juliet.send(`<presence to="${room}/jules"><x xmlns="${NS.muc}"/></presence>`);
  const form =
    `<x xmlns="${NS.dataForms}" type="submit"><field var="FORM_TYPE"><value>${NS.mucRoomConfig}</value></field>`
    + '<field var="muc#roomconfig_persistentroom"><value>1</value></field></x>';
  await ask(juliet, 'set', `<query xmlns="${NS.mucOwner}">${form}</query>`, room);
  for (const [place, to] of Object.entries(places)) found.set(place, saidIn((await discovered(to, 'info')).query));
});
afterAll(() => world.dispose());

const pubsub = (...names: readonly string[]): readonly string[] => names.map((name) => `${NS.pubsub}#${name}`);

test.each<readonly [place: keyof typeof places, what: string, whoStops: string]>([
  ['account', 'account/registered', 'all'],
  ['account', 'pubsub/pep', 'Conversations, Monal, Converse: no PEP at all'],
  ...['urn:xmpp:mam:2', 'urn:xmpp:mam:2#extended'].map((name) => ['account', name, 'all: no history'] as const),
  ['account', 'urn:xmpp:sid:0', 'Conversations: duplicates'],
  ...pubsub(
    'publish',
    'subscribe',
    'create-nodes',
    'delete-items',
    'delete-nodes',
    'persistent-items',
    'retrieve-items',
    'auto-create',
    'filtered-notifications',
    'publish-options',
  ).map((name) => ['account', name, 'Monal: no OMEMO'] as const),
  ...pubsub('item-ids', 'multi-items', 'config-node-max').map(
    (name) => ['account', name, 'Monal, Gajim, Conversations, Movim: no bookmarks'] as const,
  ),
  ['account', 'urn:xmpp:bookmarks:1#compat', 'Conversations, Dino, Converse, Movim: older bookmarks'],
  ['account', 'urn:xmpp:bookmarks:1#compat-pep', 'Gajim, Monal: older bookmarks'],
  ['account', 'urn:xmpp:bookmarks-conversion:0', 'older clients'],
  ['account', 'urn:xmpp:pep-vcard-conversion:0', 'all: avatars in rooms'],
  ['account', 'urn:xmpp:push:0', 'telephones'],
  ...[
    'urn:xmpp:carbons:2',
    'urn:xmpp:blocking',
    'urn:xmpp:extdisco:2',
    'form http://jabber.org/network/serverinfo',
  ].map((name) => ['server', name, 'Conversations, Monal, Gajim, Fluux'] as const),
  ['server', 'http://jabber.org/protocol/commands', 'Fluux, Gajim: no administration'],
  ...['urn:xmpp:mam:2', 'pubsub/pep', ...pubsub('publish-options')].map(
    (name) => ['server', name, 'older versions of Fluux'] as const,
  ),
  ...['urn:xmpp:mam:2', 'urn:xmpp:sid:0', 'urn:xmpp:message-moderate:1'].map(
    (name) => ['room', name, 'Conversations, Monal, Gajim: no archive of the room'] as const,
  ),
  ['room', 'urn:xmpp:message-moderate:0', 'Movim: no moderation'],
])('the %s says %s (else: %s)', (place, what) => {
  expect(found.get(place)?.includes(what)).toBe(true);
});

test.each<readonly [domain: string, identity: string]>([
  ['rooms.localhost', 'conference/text'],
  ['pubsub.localhost', 'pubsub/service'],
  ['upload.localhost', 'store/file'],
])('%s is among the items of the server, as %s (XEP-0030 §4)', async (domain, identity) => {
  const { query } = await discovered('localhost', 'items');
  expect(query?.getChildren('item').some(({ attrs }) => attrs.jid === domain)).toBe(true);
  expect(saidIn((await discovered(domain, 'info')).query)).toContain(identity);
});

test('the server announces XEP-0013, which Smack looks for there', () => {
  expect(found.get('server')).toContain('http://jabber.org/protocol/offline');
});

test('a node for older bookmarks is not there until somebody makes it: a client that is refused never saves any', async () => {
  expect((await discovered(places.account, 'info', 'storage:bookmarks')).errors).toEqual(['item-not-found']);
  const list = '<storage xmlns="storage:bookmarks"><conference jid="garden@rooms.localhost"/></storage>';
  for (const step of [
    '<create node="storage:bookmarks"/>',
    `<publish node="storage:bookmarks"><item id="current">${list}</item></publish>`,
  ]) {
    expect((await ask(juliet, 'set', `<pubsub xmlns="${NS.pubsub}">${step}</pubsub>`)).errors).toEqual([]);
  }
});

test.for([{ pubsub: {} }, {}])(
  "a contact finds all of an account's features, and a stranger none: %j",
  async (config) => {
    const plugin = { name: 'plugin', accountFeatures: ['urn:example'] };
    const own = new InProcess({ config, features: [...standardFeatures, plugin] });
    for (const name of ['juliet', 'romeo']) await own.account(name);
    const [juliet, romeo] = [await own.connect('juliet', 'balcony'), await own.connect('romeo', 'orchard')];
    const infoFor = (client: Client) => ask(client, 'get', `<query xmlns="${NS.discoInfo}"/>`, 'juliet@localhost');
    expect((await infoFor(romeo)).errors).toEqual(['service-unavailable']);
    await approve({ world: own, juliet, romeo });
    const info = String((await infoFor(romeo)).answer.getChild('query'));
    expect(info).toMatch(/urn:example.*vcard-temp/);
    expect(info).toBe(String((await infoFor(juliet)).answer.getChild('query')));
    await own.dispose();
  },
);
