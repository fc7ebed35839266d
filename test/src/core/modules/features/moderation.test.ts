/** What administrators do against abuse, on one core and where everybody has another home. Spec: XEP-0133, XEP-0377.
 *  @module */
import type { Element } from 'ltx';
import { describe, expect, test } from 'vitest';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { isDisabledMark, readDisabled } from '../../../../../src/core/accounts/disabled.ts';
import type { CoreConfig } from '../../../../../src/core/config/config.ts';
import type { AuditEntry } from '../../../../../src/core/kernel/observer.ts';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import { blocking, bodiesIn, founding, hall, joining, say, subscribe } from '../../../cluster/node/people.ts';
import { all } from '../../../../support/world/all.ts';
import { Clustered } from '../../../../support/world/clustered.ts';
import { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';
import { ask } from '../pubsub/asking.ts';
import { run, step, submitted } from './commanding.ts';

const conditionsIn = (heard: readonly Element[]) =>
  heard.flatMap((stanza) => stanza.getChild('error')?.getChildElements()[0]?.name ?? []);
const chat = (to: string, text: string) => `<message to="${to}" type="chat"><body>${text}</body></message>`;

async function roomCommand(admin: Client, name: string, roomjid: string) {
  const node = `urn:waystate:admin#${name}`;
  const { session } = await step(admin, node, 'action="execute"');
  return (await step(admin, node, `sessionid="${session}"`, submitted({ roomjid }, node))).status;
}

describe.each(['one core', 'a cluster'])('%s', (kind) => {
  /** The nurse is the administrator. */
  async function meet(more: Partial<CoreConfig> = {}) {
    const config = { admins: ['nurse@localhost'], ...more };
    const world = kind === 'one core' ? new InProcess({ config }) : new Clustered({ shards: 12, config });
    const audits: string[] = [];
    const onAudit = ({ by, action, targets }: AuditEntry) => audits.push(`${by} ${action} ${targets.join()}`);
    for (const core of world instanceof Clustered ? world.nodes.values() : [world.core]) core.observe({ onAudit });
    for (const name of ['juliet', 'romeo', 'nurse', 'tybalt']) await world.account(name);
    const juliet = await world.connect('juliet', 'balcony');
    const romeo = await world.connect('romeo', 'orchard');
    const nurse = await world.connect('nurse', 'chamber');
    return { world, audits, juliet, romeo, nurse };
  }

  test('an administrator disables an account, which ends its sessions, and enables it (§4.3, §4.4)', async () => {
    const { world, audits, romeo, nurse } = await meet();
    const isDisabled = async () =>
      isDisabledMark(await world.store.perform(readDisabled('romeo@localhost' as BareJid)));
    expect((await run(romeo, 'disable-user')).status).toBe('forbidden');
    expect((await run(nurse, 'disable-user', { accountjids: 'nurse@localhost' })).status).toBe('not-allowed');
    const withUnknown = await run(nurse, 'disable-user', { accountjids: ['romeo@localhost', 'paris@localhost'] });
    expect([withUnknown.status, await isDisabled()]).toEqual(['item-not-found', false]);
    await run(nurse, 'disable-user', { accountjids: 'romeo@localhost' });
    expect(String((await all(romeo)).at(-1))).toMatch(/<policy-violation.*The account has been disabled/);
    expect(await isDisabled()).toBe(true);
    await run(nurse, 'reenable-user', { accountjids: 'romeo@localhost' });
    expect(await isDisabled()).toBe(false);
    expect(audits).toEqual([
      'nurse@localhost/chamber disable-user romeo@localhost',
      'nurse@localhost/chamber reenable-user romeo@localhost',
    ]);
  });

  test("an administrator configures and destroys somebody else's room; another user can't", async () => {
    const { audits, juliet, romeo, nurse } = await meet();
    await say(juliet, founding());
    const owner = async (client: Client, content: string) =>
      (await ask(client, 'set', `<query xmlns="${NS.mucOwner}">${content}</query>`, hall)).answer.attrs.type;
    const renaming = submitted({ 'muc#roomconfig_roomname': 'Closed' }, NS.mucRoomConfig);
    expect([await owner(romeo, renaming), await owner(romeo, '<destroy/>')]).toEqual(['error', 'error']);
    expect(await owner(nurse, renaming)).toBe('result');
    expect(String((await ask(romeo, 'get', `<query xmlns="${NS.discoInfo}"/>`, hall)).answer)).toContain('Closed');
    expect(await owner(nurse, '<destroy/>')).toBe('result');
    expect(String(await all(juliet))).toContain('<destroy');
    expect(audits).toEqual(['configure-room', 'destroy-room'].map((each) => `nurse@localhost/chamber ${each} ${hall}`));
  });

  test('commands make an administrator the owner of a room, and destroy it', async () => {
    const { audits, juliet, nurse } = await meet();
    await say(juliet, founding());
    expect(await roomCommand(nurse, 'own-room', 'nowhere@rooms.localhost')).toBe('item-not-found');
    expect(await roomCommand(nurse, 'own-room', 'juliet@localhost')).toBe('bad-request');
    expect(await roomCommand(nurse, 'own-room', hall)).toBe('completed');
    expect(String((await say(nurse, joining('Nurse')))[1])).toMatch(/hall@rooms.localhost\/Nurse.*affiliation="owner"/);
    expect(await roomCommand(nurse, 'destroy-room', hall)).toBe('completed');
    expect(String(await all(juliet))).toContain('<destroy');
    expect(audits).toEqual(['own-room', 'destroy-room'].map((each) => `nurse@localhost/chamber ${each} ${hall}`));
  });

  const reporting = (jid: string, text: string) =>
    `<iq id="b" type="set"><block xmlns="${NS.blocking}"><item jid="${jid}">`
    + `<report xmlns="${NS.reporting}" reason="urn:xmpp:reporting:spam"><text>${text}</text></report>`
    + '</item></block></iq>';

  test('a spam report blocks, and reaches the administrators, also those who are away (XEP-0377)', async () => {
    const { world, audits, juliet, romeo, nurse } = await meet({ admins: ['nurse@localhost', 'tybalt@localhost'] });
    const { answer } = await ask(juliet, 'get', `<query xmlns="${NS.discoInfo}"/>`, 'localhost');
    expect(String(answer)).toContain(NS.reporting);
    await say(juliet, blocking('paris@localhost') + reporting('romeo@localhost', 'Sonnets,\nall night'));
    const report = 'juliet@localhost has reported romeo@localhost for spam: "Sonnets, all night"';
    expect(bodiesIn(await all(nurse))).toEqual([report]);
    expect(bodiesIn(await say(await world.connect('tybalt', 'street'), '<presence/>'))).toEqual([report]);
    expect(conditionsIn(await say(romeo, chat('juliet@localhost', 'Lady')))).toEqual(['service-unavailable']);
    expect(audits).toEqual(['juliet@localhost/balcony report-spam romeo@localhost']);
  });

  test('a report quotes the messages that it names, if the reported address has written them (§4)', async () => {
    const { juliet, romeo, nurse } = await meet({ archive: {} });
    await say(romeo, chat('juliet@localhost', 'Cheap\nswords'));
    await say(nurse, chat('juliet@localhost', 'Your mother calls'));
    const ids = [...(await all(juliet)).map((message) => message.getChild('stanza-id')?.attrs.id), 'unknown'];
    const named = ids.map((id) => `<stanza-id xmlns="${NS.stanzaIds}" by="juliet@localhost" id="${id}"/>`);
    await say(juliet, reporting('romeo@localhost', '').replace('<text>', `${named.join('')}<text>`));
    expect(bodiesIn(await all(nurse))[0]?.split('\n')).toEqual([
      'juliet@localhost has reported romeo@localhost for spam.',
      `Message "${ids[0]}": "Cheap swords"`,
      `Message "${ids[1]}" in the archive of "juliet@localhost"`,
      'Message "unknown" in the archive of "juliet@localhost"',
    ]);
  });

  test("reports can't flood the administrators", async () => {
    const { juliet, nurse } = await meet();
    const answers = await say(juliet, reporting('romeo@localhost', 'x'.repeat(5_000)).repeat(30));
    expect(conditionsIn(answers)).toEqual([]);
    expect(bodiesIn(await all(nurse)).map(({ length }) => length < 1_100)).toEqual(Array(20).fill(true));
  });

  test('an account takes only so many messages from all strangers together', async () => {
    const { world, juliet, romeo } = await meet({ strangerMessagesPerHour: 2 });
    const tybalt = await world.connect('tybalt', 'street');
    const three = ['1', '2', '3'].map((text) => chat('juliet@localhost', text)).join('');
    expect(conditionsIn(await say(romeo, three))).toEqual(['policy-violation']);
    expect(conditionsIn(await say(tybalt, chat('juliet@localhost/balcony', '4')))).toEqual(['policy-violation']);
    expect(bodiesIn(await all(juliet))).toEqual(['1', '2']);
  });

  test('contacts, administrators and those whom the user has written to are no strangers', async () => {
    const { world, juliet, romeo, nurse } = await meet({ strangerMessagesPerHour: 0 });
    const tybalt = await world.connect('tybalt', 'street');
    await subscribe(romeo, juliet);
    await say(juliet, chat('tybalt@localhost', 'Cousin'));
    for (const sender of [romeo, nurse, tybalt]) await say(sender, chat('juliet@localhost', sender.jid));
    expect(bodiesIn(await all(juliet))).toEqual([romeo.jid, nurse.jid, tybalt.jid]);
    await say(juliet, chat('romeo@localhost', 'Romeo'));
    expect(bodiesIn(await all(romeo))).toEqual(['Romeo']);
  });

  const bodiless = (payload: string) => `<message to="juliet@localhost" type="chat" id="1">${payload}</message>`;
  test.each([
    ['a direct invitation', bodiless(`<x xmlns="jabber:x:conference" jid="${hall}"/>`)],
    ['a call', bodiless('<propose xmlns="urn:xmpp:jingle-message:0" id="c"/>')],
    ['an encrypted message', bodiless('<encrypted xmlns="urn:xmpp:omemo:2"/>')],
    [
      'an invitation through a room',
      `<message to="${hall}" id="1"><x xmlns="${NS.mucUser}"><invite to="juliet@localhost"/></x></message>`,
    ],
  ])('%s is refused from a stranger, and taken from a contact', async (_, xml) => {
    const { juliet, romeo } = await meet({ strangerMessagesPerHour: 0 });
    await say(romeo, founding());
    expect(conditionsIn(await say(romeo, xml))).toHaveLength(1);
    expect(await all(juliet)).toEqual([]);
    await say(juliet, `<iq type="set" id="r"><query xmlns="${NS.roster}"><item jid="romeo@localhost"/></query></iq>`);
    expect(conditionsIn(await say(romeo, xml))).toEqual([]);
    expect((await all(juliet)).map(({ name }) => name)).toEqual(['message']);
  });

  test.each([
    ['<body>Romeo</body>', ['Juliet']],
    ['<received xmlns="urn:xmpp:receipts" id="1"/>', []],
  ])('the archive tells whether an answer is expected, after %s', async (payload, heard) => {
    const { world, juliet, romeo } = await meet({ strangerMessagesPerHour: 0, archive: {} });
    const xml = `<message from="${juliet.jid}" to="romeo@localhost" type="chat">${payload}</message>`;
    const entries = [{ owner: 'juliet@localhost', peer: 'romeo@localhost', at: world.now, xml }];
    await world.store.perform({ op: 'archive.append', entries } as never);
    await say(romeo, chat('juliet@localhost', 'Juliet'));
    expect(bodiesIn(await all(juliet))).toEqual(heard);
  });

  test("a blocked sender doesn't use up what other strangers may send", async () => {
    const { world, juliet, romeo } = await meet({ strangerMessagesPerHour: 1 });
    await say(juliet, blocking('romeo@localhost'));
    expect(conditionsIn(await say(romeo, chat('juliet@localhost', '1')))).toEqual(['service-unavailable']);
    await say(await world.connect('tybalt', 'street'), chat('juliet@localhost', '2'));
    expect(bodiesIn(await all(juliet))).toEqual(['2']);
  });
});
