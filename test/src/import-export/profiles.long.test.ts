/** Pictures, approvals, shared rosters and archive preferences arrive, or the report says that they don't. @module */
import { createHash } from 'node:crypto';
import { parse } from 'jsonc-parser';
import { describe, expect, test } from 'vitest';
import { loadConfig } from '../../../src/config/config.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { configurationOf } from '../../../src/import-export/settings.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { embedded, until } from '../embedded/embedded.ts';
import { dumpOf, exported, imported, juliet, nurse, prosody, romeo, room, serverData } from './fixtures.ts';

const picture = btoa('a picture');
const hash = createHash('sha1').update('a picture').digest('hex');
const vcardWith = (binary: string): string =>
  `<vCard xmlns="vcard-temp"><PHOTO><TYPE>image/jpeg</TYPE><BINVAL>\n${binary}\n</BINVAL></PHOTO></vCard>`;
const withParts = (parts: string) => ({ a: serverData(`<user name="juliet" password="secret">${parts}</user>`) });
const us = (name: string, more = ''): string => `{<<"${name}">>,<<"localhost">>${more}}`;
const passwd = (name: string): string => `{passwd,${us(name)},<<"secret">>}`;

describe('the picture of a vCard', () => {
  test('is in the presence of its owner, and at the avatar nodes for anybody', async () => {
    const { store } = await imported(withParts(vcardWith(picture)));
    const { online } = await embedded({ store, auth: { iterations: 4_096 } });
    const [owner, other] = [await online('juliet'), await online('romeo')];
    owner.send('<presence><status>again</status></presence>');
    expect(String(await until(owner, 'again'))).toContain(`<photo>${hash}</photo>`);
    const items = async (node: string): Promise<string> =>
      String(
        await other.ask(
          `<iq id="i" type="get" to="${juliet}"><pubsub xmlns="${NS.pubsub}"><items node="${node}"/></pubsub></iq>`,
        ),
      );
    expect(await items(NS.avatarMetadata)).toContain(`<info bytes="9" id="${hash}" type="image/jpeg"/>`);
    expect(await items(NS.avatarData)).toContain(`>${picture}<`);
  });

  test('does not come back where the user has withdrawn the avatar, or conversion is off', async () => {
    const withdrawn = `<pubsub xmlns="${NS.pubsub}"><items node="${NS.avatarMetadata}">
      <item id="none"><metadata xmlns="${NS.avatarMetadata}"/></item></items></pubsub>`;
    expect((await imported(withParts(vcardWith(picture) + withdrawn))).counts['PEP item']).toBe(1);
    const off = await imported(withParts(vcardWith(picture)), memoryStore(), false, { without: ['avatar-conversion'] });
    expect(off.counts).toEqual({ account: 1, vCard: 1 });
  });

  test('is reported if it is not base64', async () => {
    const { counts, skipped } = await imported(withParts(vcardWith('%')));
    expect([counts['vCard'], skipped]).toEqual([1, ['1 other record: a picture in a vCard that is not base64']]);
  });

  test("of a room is found in Prosody 13's store", async () => {
    const card = `return { name = "vCard"; attr = { xmlns = "vcard-temp" };
      { name = "PHOTO"; { name = "BINVAL"; "${picture}" } } }`;
    const { store } = await imported({ ...prosody, 'chat%2elocalhost/vcard_muc/verona.dat': card });
    expect((await store.perform({ op: 'room.read', room }))?.vcard).toContain(picture);
  });
});

test("ejabberd's approval of a future request is kept", async () => {
  const item = (name: string, approved: boolean): string =>
    `{roster,${us('juliet')},${us(name, ',<<>>')},<<>>,none,${approved},none,[],<<>>}`;
  const fields = { roster: 'us,jid,name,subscription,approved,ask,groups,askmessage' };
  const { store } = await imported(dumpOf(fields, passwd('juliet'), item('romeo', true), item('nurse', false)));
  expect((await exported(store, juliet)).match(/<item .*/g)).toEqual([
    `<item jid="${romeo}" subscription="none" approved="true"/>`,
    `<item jid="${nurse}" subscription="none"/>`,
  ]);
});

test("ejabberd's history with a contact is found under the stored spelling of the name", async () => {
  const packet = '{xmlel,<<"message">>,[{<<"from">>,<<"weiß@localhost/desk">>}],[]}';
  const record = `{archive_msg,${us('juliet')},<<"1">>,{1795,168800,0},${us('weiss', ',<<"desk">>')},${packet},chat}`;
  const { store } = await imported(
    dumpOf({ archive_msg: 'us,id,timestamp,peer,packet,type' }, passwd('juliet'), record),
  );
  const query = { op: 'archive.read', owner: juliet, isLast: false, limit: 9, maxLength: 999 } as const;
  expect((await store.perform({ ...query, with: 'weiss@localhost' }))?.messages).toHaveLength(1);
});

describe("ejabberd's shared rosters", () => {
  const group = (name: string, sees: readonly string[], more = ''): string =>
    `{sr_group,${us(name)},[${more}{displayed_groups,[${sees.map((each) => `<<"${each}">>`).join()}]}]}`;
  const members = (name: string, ...users: readonly string[]): string[] =>
    users.map((user) => `{sr_user,${us(user)},${us(name)}}`);
  const read = (records: readonly string[], keys = {}) => {
    const fields = { sr_group: 'group_host,opts', sr_user: 'us,group_host' };
    return imported(dumpOf(fields, ...['juliet', 'romeo', 'nurse'].map(passwd), ...records), memoryStore(), true, keys);
  };
  const house = [...members('house', 'nurse', 'juliet'), group('house', ['house'], '{label,<<"Capulet">>},')];

  test('a group whose members see each other becomes a valid setting, beside those that there are', async () => {
    const all = group('all', ['all@localhost', 'house'], '{name,<<"Verona">>},{all_users,true},');
    const { settings, warnings } = await read([...house, all], { groups: { Lovers: [juliet, romeo] } });
    expect(loadConfig({ options: parse(configurationOf(settings)) }).groups).toEqual({
      Capulet: [juliet, nurse],
      Verona: ['@all'],
      Lovers: [juliet, romeo],
    });
    expect(warnings).toEqual([]);
  });

  test('nobody is shown to somebody who could not see them, and what is lost is named', async () => {
    const { advice, warnings } = await read([
      ...house,
      ...members('guests', 'romeo', 'nurse'),
      group('guests', ['house']),
      ...members('off', 'romeo', 'juliet'),
      group('off', ['off'], 'disabled,'),
    ]);
    expect(advice['groups']).toEqual({ Capulet: [juliet, nurse] });
    expect(warnings).toEqual([expect.stringMatching(/: guests saw Capulet$/)]);
  });

  test('two groups with one label stay apart', async () => {
    const other = [...members('other', 'romeo'), group('other', ['other'], '{label,<<"Capulet">>},')];
    expect((await read([...house, ...other])).advice['groups']).toEqual({
      Capulet: [juliet, nurse],
      'Capulet 2': [romeo],
    });
  });
});

describe('a wish not to be archived is reported', () => {
  const named = ({ warnings }: { warnings: string[] }): boolean =>
    warnings.some((warning) => /switched off their archive.* juliet@localhost$/.test(warning));

  test.each([
    ['never,[],[]', true],
    ['roster,[],[]', true],
    [`always,[],[${us('romeo', ',<<>>')}]`, true],
    [`always,[${us('romeo', ',<<>>')}],[]`, false],
  ])('ejabberd: %s', async (values, isNamed) => {
    const record = `{archive_prefs,${us('juliet')},${values}}`;
    const dump = dumpOf({ archive_prefs: 'us,default,always,never' }, passwd('juliet'), record);
    expect(named(await imported(dump))).toBe(isNamed);
  });

  test.each([
    ['[false] = false', true],
    ['[false] = "roster"', true],
    [`[false] = true; ["${romeo}"] = false`, true],
    ['[false] = true', false],
  ])('Prosody: %s', async (rules, isNamed) => {
    const files = { ...prosody, 'localhost/archive_prefs/juliet.dat': `return { ${rules} }` };
    expect(named(await imported(files))).toBe(isNamed);
  });
});
