/** What the samples lack: the tables of other versions and of the plugin Monitoring, and broken rows. @module */
import { expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { Store } from '../../../../src/core/store/store.ts';
import { exported, juliet, now, nurse, romeo, room } from '../fixtures.ts';
import { importedRows } from './databases.ts';

const at = now - 60_000;
const rooms = {
  ofMucService: [{ serviceID: 1, subdomain: 'chat' }],
  ofMucRoom: [{ serviceID: 1, roomID: 7, name: 'verona', creationDate: at - 1 }],
};

async function archiveOf(store: Store, owner: BareJid): Promise<string[]> {
  const page = await store.perform({ op: 'archive.read', owner, isLast: false, limit: 99, maxLength: 99_999 });
  return (page?.messages ?? []).map(({ formerId, xml }) => `${formerId} ${xml.replace(/<occupant-id[^>]*>/, '')}`);
}

const row = (messageID: number, toJID: string, body: string | null, more: Record<string, string | number> = {}) => ({
  ...{ messageID, fromJID: romeo, fromJIDResource: 'orchard', toJID, sentDate: at, body },
  ...more,
});

test('a chat is in the archives of both users, in order, with the ids and the text that clients have seen', async () => {
  const head = `<message type="chat" from="${romeo}/orchard" to="${juliet}">`;
  const mark = `<stanza-id xmlns="urn:xmpp:sid:0" by="${juliet}" id="known"/>`;
  const { store, skipped } = await importedRows({
    ofMessageArchive: [
      row(10, juliet, 'a\n b', { stanza: `${head}<body xmlns="">a b</body>${mark}</message>` }),
      row(9, juliet, 'cut', { stanza: `${head}<body>cu` }),
      row(11, juliet, null),
      row(12, 'paris@verona.test', 'far', { fromJID: 'tybalt@verona.test' }),
    ],
  });
  expect(await archiveOf(store, juliet)).toEqual([
    `9 ${head}<body>cut</body></message>`,
    `known ${head}<body>a\n b</body></message>`,
  ]);
  expect((await archiveOf(store, romeo)).map((line) => line.split(' ', 1)[0])).toEqual(['9', '10']);
  expect(skipped).toEqual([
    '1 archived message: Openfire has not kept its text',
    '1 archived message: neither from nor to a user of this domain',
  ]);
});

test('a room has each message of both tables once, and none that was private or of an earlier room', async () => {
  const nick = { toJIDResource: 'Romeo' };
  const real = `<addresses xmlns="http://jabber.org/protocol/address"><address jid="${romeo}"/></addresses>`;
  const stanza = `<message type="groupchat" from="${romeo}/orchard"><body>both</body>${real}</message>`;
  const whisper = `<message type="chat" from="${room}/Romeo" to="${juliet}/balcony"><body>psst</body></message>`;
  const { store, skipped } = await importedRows({
    ...rooms,
    ofMucConversationLog: [
      { roomID: 7, sender: `${romeo}/orchard`, nickname: 'Romeo', logTime: at + 4_999, body: 'both', stanza },
      { roomID: 8, sender: romeo, logTime: at, body: 'passing' },
    ],
    ofMessageArchive: [
      row(1, room, 'both', { ...nick, sentDate: at + 5_001 }),
      row(2, room, 'plugin', nick),
      row(3, room, 'psst', { ...nick, isPMforJID: juliet, stanza: whisper }),
      row(4, room, 'earlier', { ...nick, sentDate: at - 2 }),
      row(5, room, 'other', { ...nick, roomID: 6 }),
    ],
  });
  const said = (body: string): string =>
    `undefined <message type="groupchat" from="${room}/Romeo"><body>${body}</body>`;
  expect(await archiveOf(store, room)).toEqual([`${said('plugin')}</message>`, `${said('both')}</message>`]);
  expect([await archiveOf(store, juliet), await archiveOf(store, romeo), await archiveOf(store, nurse)]).toEqual([
    [`3 <message type="chat" from="${room}/Romeo" to="${juliet}"><body>psst</body></message>`],
    [`3 <message type="chat" from="${romeo}/orchard" to="${room}"><body>psst</body></message>`],
    [],
  ]);
  expect(skipped).toEqual(['3 room message: the room is not imported']);
});

test('the subject of a room may be a stanza, as in newer versions', async () => {
  const subject = `<message type="groupchat" from="${room}/Jules"><subject>Peace</subject></message>`;
  const { store } = await importedRows({ ...rooms, ofMucRoom: [{ ...rooms.ofMucRoom[0], subject }] });
  const record = await store.perform({ op: 'room.read', room });
  expect(record?.subject).toMatchObject({ texts: [{ subject: 'Peace' }], nick: 'Jules' });
});

const notes = (text: string): string => `<notes xmlns="urn:example:notes">${text}</notes>`;
const node = { serviceID: juliet, nodeID: 'urn:example:notes' };

test("older versions' private XML arrives, and yields to its copy in PEP", async () => {
  const ofPrivate = [{ username: 'juliet', privateData: notes('old') }];
  const privateOf = async (more: object) =>
    /iq:private">\s*(.*?)\s*<\/query>/.exec(
      await exported((await importedRows({ ofPrivate, ...more })).store, juliet),
    )?.[1];
  expect(await privateOf({})).toBe(notes('old'));
  const ofPubsubNode = [{ ...node, leaf: 1, accessModel: 'whitelist' }];
  expect(await privateOf({ ofPubsubNode, ofPubsubItem: [{ ...node, id: 'current', payload: notes('new') }] })).toBe(
    notes('new'),
  );
});

test('a node keeps its members and its newest items', async () => {
  const { store, skipped } = await importedRows({
    ofPubsubNode: [{ ...node, leaf: 1, accessModel: 'whitelist', persistItems: 1, maxItems: 2 }],
    ofPubsubAffiliation: [
      { ...node, jid: romeo, affiliation: 'member' },
      { ...node, jid: nurse, affiliation: 'none' },
    ],
    ofPubsubSubscription: [romeo, nurse].map((jid) => ({ ...node, jid, state: 'subscribed' })),
    ofPubsubItem: [10, 8, 9].map((id) => ({ ...node, id, creationDate: id, payload: notes('') })),
  });
  const xml = await exported(store, juliet);
  expect(xml.match(/(?<=<item id=")\d+/g)).toEqual(['9', '10']);
  expect(xml).toMatch(/jid="romeo@localhost" affiliation="member".*jid="romeo@localhost" subscription="subscribed"/s);
  expect(xml).not.toContain(nurse);
  expect(skipped).toEqual([
    '1 PEP item: older than those that its node keeps',
    '1 other record: a reader of a closed node who is no member',
    '1 other record: a subscription to a node that is not in force',
  ]);
});

test('the report names each row that stays behind', async () => {
  const { counts, skipped } = await importedRows({
    ofRoster: [{ rosterID: 1, username: 'juliet', jid: romeo, sub: 0, ask: -1, recv: 1, stanza: '<presence' }],
    ofVCard: [{ username: 'juliet', vcard: '<!DOCTYPE a [<!ENTITY b "c">]><vCard>&b;</vCard>' }],
    ofPrivacyList: [{ username: 'juliet', name: 'a', list: '<list' }],
    ofOffline: [{ username: 'gone', stanza: '<message/>' }],
    ofPubsubNode: [{ serviceID: 'pubsub', nodeID: 'news', leaf: 1 }],
    ofUserProp: [{ username: 'juliet' }, { username: 'romeo' }],
  });
  expect(counts).toEqual({ account: 3, 'subscription request': 1 });
  expect(skipped).toEqual([
    '1 account: the old server has no such account',
    '1 vCard: not valid XML',
    '1 privacy list: not valid XML',
    '1 offline message: the old server has no such account',
    '2 other record: in a table that is not imported',
    '1 other record: not valid XML',
    '1 other record: a node of a pubsub service',
  ]);
});
