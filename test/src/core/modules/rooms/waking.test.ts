/** Which devices a group's message wakes, how often, and what their service learns. Spec: XEP-0357 §7, THEOREMS T16.
 *  Not here: crashes and homes (test/properties/simulator/absent-members.long.test.ts). @module */
import { Element } from 'ltx';
import { describe, expect, test } from 'vitest';
import type { CoreConfig } from '../../../../../src/core/config/config.ts';
import type { Feature } from '../../../../../src/core/kernel/feature.ts';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import * as to from './venue.ts';
import { affiliate, configure, enter, groupchat, leave, privateGroup, room, Venue } from './venue.ts';

const [PHONE, DESK, TEXT] = ['romeo/phone', 'romeo/desk', '<body>Dinner</body>'];
const own = (payload: string): string => `<iq id="o" type="set">${payload}</iq>`;
const enable = (node: string): string => own(`<enable xmlns="${NS.push}" jid="push.localhost" node="${node}"/>`);
const blocking = (name: string, jid: string): string =>
  own(`<${name} xmlns="${NS.blocking}"><item jid="${jid}"/></${name}>`);
const pubsub = (name: string, content = ''): string =>
  own(
    `<pubsub xmlns="${NS.pubsub}"><${name} node="${NS.bookmarks}">`
      + `<item id="${room}">${content}</item></${name}></pubsub>`,
  );
const bookmark = (autojoin: boolean): string =>
  pubsub('publish', `<conference xmlns="${NS.bookmarks}" autojoin="${autojoin}"/>`);
const [join, unavailable] = [enter('romeo'), '<presence type="unavailable"/>'];
const kick = to.admin('set', 'nick="romeo" role="none"');

/** Juliet is in her group. Romeo is a member who has never entered, and his phone has push. */
async function open(config: Partial<CoreConfig> = {}) {
  const published: Element[] = [];
  const service: Feature = {
    name: 'app-server',
    service: (host) => ({
      domain: 'push.localhost',
      receive(stanza) {
        published.push(stanza.getChild('pubsub')!.getChild('publish')!);
        host.submit(
          new Element('iq', { type: 'result', id: stanza.attrs.id, from: 'push.localhost', to: 'localhost' }),
        );
      },
    }),
  };
  const venue = new Venue({ push: true, pubsub: {}, ...config }, [service]);
  await venue.client(PHONE);
  await venue.send('juliet', enter('juliet'), configure(privateGroup), affiliate('romeo', 'member'));
  await venue.send(PHONE, enable('phone'));
  /** Lets the pauses of the room pass, and gives the nodes that were woken. */
  const woken = async (): Promise<string[]> => {
    const next = () => [...venue.world.timers.keys()].find((name) => name.startsWith('wake'));
    for (let timer = next(); timer !== undefined; timer = next()) {
      venue.world.fire(timer);
      await venue.world.settle();
    }
    return published.splice(0).map(({ attrs }) => attrs.node ?? '');
  };
  const say = async (content = TEXT, user = 'juliet'): Promise<string[]> => {
    published.length = 0;
    await venue.send(user, groupchat(content));
    return woken();
  };
  return { venue, published, woken, say };
}

type Step = [user: string, ...stanzas: string[]];

describe.each(['at once', 'after a restart'])('%s', (when) => {
  test.each<[string, boolean, ...Step[]]>([
    ['has logged out', true, [PHONE, join]],
    ['has said that it is unavailable', true, [PHONE, '<presence/>', join, unavailable]],
    ['has never entered', true],
    ['has left on purpose', false, [PHONE, join, leave]],
    ['has left, and is promoted', false, [PHONE, join, leave], ['juliet', affiliate('romeo', 'admin')]],
    ['has left, and come back', true, [PHONE, join, leave, join]],
    ['has left with another device', false, [DESK, join, leave]],
    ['has left with one device, and stayed with this', true, [PHONE, join], [DESK, join, leave]],
    ['is in the room with another device', true, [DESK, join]],
    ['has left, and keeps a bookmark with autojoin', true, [PHONE, bookmark(true), join, leave]],
    ['has left, and then removed the bookmark', false, [PHONE, bookmark(true), join, leave, pubsub('retract')]],
    ['has switched autojoin off', false, [PHONE, join], [DESK, bookmark(false)]],
    [
      'has declined',
      false,
      ['juliet', to.toRoom('<invite to="romeo@localhost"/>')],
      [PHONE, to.toRoom('<decline to="juliet@localhost"/>')],
    ],
    ['has blocked the room', false, [PHONE, join, blocking('block', room)]],
    ['has blocked all rooms', false, [PHONE, blocking('block', 'rooms.localhost')]],
    ['has unblocked the room', true, [PHONE, join, blocking('block', room), blocking('unblock', room)]],
    ['was kicked', false, [PHONE, bookmark(true), join], ['juliet', kick], [PHONE, leave]],
    ['was removed', false, ['juliet', affiliate('romeo', 'none')]],
    ['was banned', false, ['juliet', affiliate('romeo', 'outcast')]],
    [
      'was admitted anew',
      true,
      [PHONE, join, leave],
      ['juliet', affiliate('romeo', 'none'), affiliate('romeo', 'member')],
    ],
    ['is of an open room', false, ['juliet', configure({ membersonly: 0 })]],
    ['is of a temporary room', false, ['juliet', configure({ persistentroom: 0 })]],
    ['is of a room without an archive', true, ['juliet', configure({ enablearchiving: 0 })]],
  ])('a member who %s is woken: %s', async (_what, isWoken, ...steps) => {
    const { venue, say } = await open();
    for (const step of steps) await venue.send(...step);
    await venue.logOut(PHONE);
    if (when === 'after a restart') venue.restart();
    await venue.send('juliet', enter('juliet'));
    expect(await say()).toEqual(isWoken ? ['phone'] : []);
  });
});

describe.each<[string, Partial<CoreConfig>, string[]]>([
  ['a stranger beyond the limit', { strangerMessagesPerHour: 0 }, []],
  ['a blocked user', {}, [blocking('block', 'juliet@localhost')]],
])('the group of %s', (_who, config, stanzas) => {
  const [remove, add] = [affiliate('romeo', 'none'), affiliate('romeo', 'member')];
  const addDomain = to.admin('set', 'affiliation="member" jid="localhost"');
  test.each<[string, boolean, ...Step[]]>([
    ['was added', false],
    ['was promoted', false, ['juliet', affiliate('romeo', 'owner')]],
    ['was invited', false, ['juliet', remove, to.toRoom('<invite to="romeo@localhost"/>')]],
    ['was banned first', false, ['juliet', affiliate('romeo', 'outcast'), add]],
    ['was added after his domain', false, ['juliet', remove, addDomain, add]],
    ['was added while it was open', false, ['juliet', remove, configure({ membersonly: 0 }), add]],
    ['has entered', true, [PHONE, join]],
    ['has entered, and was promoted', true, [PHONE, join, unavailable], ['juliet', affiliate('romeo', 'admin')]],
    ['has a bookmark', true, [PHONE, bookmark(true)]],
  ])('wakes a member who %s: %s', async (_what, isWoken, ...steps) => {
    const { venue, say } = await open(config);
    await venue.send(PHONE, ...stanzas);
    for (const step of steps) await venue.send(...step);
    await venue.logOut(PHONE);
    venue.restart();
    await venue.send('juliet', enter('juliet'), configure(privateGroup));
    expect(await say()).toEqual(isWoken ? ['phone'] : []);
  });
});

test('a contact wakes a member who has never entered, whatever the limit on strangers', async () => {
  const { venue, say } = await open({ strangerMessagesPerHour: 0 });
  await venue.send(PHONE, own(`<query xmlns="${NS.roster}"><item jid="juliet@localhost"/></query>`));
  expect(await say()).toEqual(['phone']);
});

test('a device is woken once until it has entered, or an hour has passed, and finds everything archived', async () => {
  const { venue, say } = await open();
  expect([await say(), await say()]).toEqual([['phone'], []]);
  await venue.logOut(PHONE);
  await venue.send(PHONE, '<presence/>');
  await venue.send(DESK, join);
  expect(await say()).toEqual([]);
  venue.world.now += 3_600_000;
  expect([await say(), await say()]).toEqual([['phone'], []]);
  await venue.send(PHONE, join);
  expect((await venue.send(PHONE, to.readArchive)).join('').match(/Dinner/g)).toHaveLength(5);
  expect(await say()).toEqual([]);
  await venue.send(PHONE, unavailable);
  expect(await say()).toEqual(['phone']);
});

test('only something new from somebody else, which can be fetched, wakes a device', async () => {
  const { venue, say } = await open();
  await venue.send(DESK, join);
  expect(await say(TEXT, DESK)).toEqual([]);
  for (const content of [
    `<composing xmlns="${NS.chatStates}"/>`,
    '<displayed xmlns="urn:xmpp:chat-markers:0" id="m"/>',
    '<subject>Dinner</subject>',
    `${TEXT}<reactions xmlns="urn:xmpp:reactions:0" id="m"/>`,
    `${TEXT}<replace xmlns="urn:xmpp:message-correct:0" id="m"/>`,
    `${TEXT}<no-store xmlns="${NS.hints}"/>`,
    `${TEXT}<no-permanent-store xmlns="${NS.hints}"/>`,
  ])
    expect(await say(content), content).toEqual([]);
  expect(await say(TEXT, 'tybalt')).toEqual([]);
  expect(await say('<encrypted xmlns="urn:xmpp:omemo:2"/>')).toEqual(['phone']);
});

const password = { passwordprotectedroom: 1, roomsecret: 's' };
test.each([
  ['by default', 'juliet', {}, TEXT, ['New message']],
  ['with pushText', 'romeo', {}, TEXT, [`${room}/juliet`, 'Dinner']],
  ['of encrypted text', 'romeo', {}, `${TEXT}<encrypted xmlns="urn:xmpp:omemo:2"/>`, [`${room}/juliet`, 'New message']],
  ['behind a password', 'romeo', password, TEXT, [room, 'New message']],
])('what the service learns %s', async (_when, name, options, content, values) => {
  const { venue, published } = await open({ pushText: [`${name}@localhost`] });
  await venue.send('juliet', configure(options), groupchat(content));
  expect(published.join('').match(/(?<=<value>)[^<]+/g)).toEqual(['urn:xmpp:push:summary', '1', ...values]);
});

test('a message wakes a device once it is archived, also one whose logout it has crossed', async () => {
  const { venue, woken } = await open();
  await venue.send(DESK, enable('desk'));
  await venue.send(PHONE, join);
  venue.world.isStoreHeld = true;
  await venue.send('juliet', groupchat(TEXT));
  await venue.logOut(PHONE);
  expect(await woken()).toEqual([]);
  await venue.world.releaseStore();
  expect((await woken()).sort()).toEqual(['desk', 'phone']);
});

test.each<[string, string[], ...Step[]]>([
  ['stays away', ['phone']],
  ['answers from another device', ['phone'], [DESK, join, groupchat(TEXT)]],
  ['comes and goes', [], [PHONE, join, unavailable]],
  ['is removed', [], ['juliet', affiliate('romeo', 'none')]],
  ['loses the room', [], ['juliet', to.owner('set', '<destroy/>')]],
])('while a message waits for its round, the member %s', async (_what, nodes, ...steps) => {
  const { venue, woken } = await open();
  await venue.send(PHONE, join);
  await venue.send('juliet', groupchat(TEXT));
  await venue.send(PHONE, unavailable);
  await venue.send('juliet', groupchat(TEXT));
  for (const step of steps) await venue.send(...step);
  expect(await woken()).toEqual(nodes);
});

test('the room goes on while its members are woken batch by batch', async () => {
  const { venue, published, woken } = await open({ sizes: { wakeBatch: 2 } });
  for (const name of 'abcde') {
    await venue.send('juliet', affiliate(name, 'member'));
    await venue.send(name, enable(name));
  }
  expect(await venue.send('juliet', groupchat(TEXT), groupchat(TEXT))).toHaveLength(2);
  expect(published).toHaveLength(1);
  expect(await woken()).toEqual(['phone', ...'abcde']);
});

test('without push, a message costs the store its archive entry alone', async () => {
  const { venue, say } = await open({ push: false });
  venue.world.effects.length = 0;
  await say();
  // The last request asks a driver that confirms nothing for its count.
  const requests = venue.world.effects.flatMap((each) =>
    each.type === 'store' && !each.after ? each.operation.op : [],
  );
  expect(requests).toEqual(['archive.append']);
});

test('nobody reads the mark of a leave', async () => {
  const { venue } = await open();
  const heard = [...(await venue.send(PHONE, join, leave)), ...(await venue.heard('juliet'))].join('');
  expect(heard).toContain('unavailable');
  expect(heard).not.toContain('explicit');
});

describe('a notification that waits for the rate of its device', () => {
  const chat = (content: string) => `<message to="romeo@localhost" type="chat" id="m">${content}</message>`;
  const inChat = (id: string) => chat(`<retract xmlns="${NS.retraction}" id="${id}"/><body>Retracted</body>`);

  test.each([
    ['in a group, retracted', groupchat, to.retract, 'New message'],
    ['in a group, moderated', groupchat, to.moderate, 'New message'],
    ['in a group, not retracted', groupchat, () => to.retract('another'), 'Dinner'],
    ['in a chat, retracted', chat, () => inChat('m'), 'New message'],
    ['in a chat, not retracted', chat, () => inChat('another'), 'Dinner'],
  ])('of a text %s', async (_, write, takeBack, shown) => {
    const { venue, published } = await open({ pushText: ['romeo@localhost'] });
    await venue.logOut(PHONE);
    for (const sender of ['a', 'b', 'c', 'd', 'e']) await venue.send(sender, chat('<body>Supper</body>'));
    published.length = 0;
    await venue.send('juliet', takeBack(to.stanzaIdIn(await venue.send('juliet', write(TEXT)))));
    expect(published).toEqual([]);
    venue.world.fire('push romeo@localhost phone');
    await venue.world.settle();
    expect(published.join('').match(/Dinner|New message/g)).toEqual([shown]);
  });
});
