/** One profile for old and new clients. XEP-0292, XEP-0054. @module */
import * as fc from 'fast-check';
import { parse, type Element } from 'ltx';
import { afterEach, expect, test } from 'vitest';
import { updated, withProperties } from '../../../../../src/core/modules/features/vcard4/profile.ts';
import type { CoreConfig } from '../../../../../src/core/config/config.ts';
import { loadConfig } from '../../../../../src/config/config.ts';
import { coreConfigWith } from '../../../../../src/server/engine/start-core.ts';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';
import { all, approve, ask, options, publishing, pubsub, reading, show } from '../pubsub/asking.ts';

const [NODE, JULIET] = ['urn:xmpp:vcard4', 'juliet@localhost'];
let world: InProcess;
let juliet: Client;
let romeo: Client;

async function start(config: Partial<CoreConfig> = {}, store?: InProcess['store']): Promise<void> {
  world = new InProcess({ config: { pubsub: {}, ...config }, ...(store && { store }) });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  [juliet, romeo] = [await world.connect('juliet', 'balcony'), await world.connect('romeo', 'orchard')];
}
afterEach(() => world?.dispose());

const vcard = (fields: string): string => `<vCard xmlns="vcard-temp">${fields}</vCard>`;
const vcard4 = (properties: string): string => `<vcard xmlns="urn:ietf:params:xml:ns:vcard-4.0">${properties}</vcard>`;
const inner = (element: Element | undefined): string | undefined => element?.children.join('');

const save = async (fields: string) => (await ask(juliet, 'set', vcard(fields))).errors;
async function publish(properties: string, access = 'open') {
  const conditions = `<publish-options>${options({ access_model: access })}</publish-options>`;
  const item = `<item id="current">${vcard4(properties)}</item>`;
  return (await ask(juliet, 'set', pubsub(`<publish node="${NODE}">${item}</publish>${conditions}`))).errors;
}
const oldView = async (reader = romeo) => inner((await ask(reader, 'get', vcard(''), JULIET)).answer.getChild('vCard'));
async function newView(reader = romeo) {
  const { answer } = await ask(reader, 'get', reading(NODE), JULIET);
  return inner(answer.getChild('pubsub')?.getChild('items')?.getChild('item')?.getChild('vcard'));
}

const name = ['<FN>Juliet</FN>', '<fn><text>Juliet</text></fn>'] as const;
const phone = [
  '<TEL><HOME/><CELL/><NUMBER>+39-045-1</NUMBER></TEL>',
  '<tel><parameters><type><text>home</text><text>cell</text></type></parameters><uri>tel:+39-045-1</uri></tel>',
] as const;
const pairs = [
  name,
  phone,
  ['<N><FAMILY>Capulet</FAMILY><GIVEN>Juliet</GIVEN></N>', '<n><surname>Capulet</surname><given>Juliet</given></n>'],
  ['<NICKNAME>J &amp; R</NICKNAME>', '<nickname><text>J &amp; R</text></nickname>'],
  ['<BDAY>1582-07-31</BDAY>', '<bday><date>1582-07-31</date></bday>'],
  ['<TITLE>Lady</TITLE>', '<title><text>Lady</text></title>'],
  ['<ROLE>Heir</ROLE>', '<role><text>Heir</text></role>'],
  ['<ORG><ORGNAME>Capulets</ORGNAME></ORG>', '<org><text>Capulets</text></org>'],
  ['<URL>https://capulet.lit/</URL>', '<url><uri>https://capulet.lit/</uri></url>'],
  ['<DESC>Of Verona</DESC>', '<note><text>Of Verona</text></note>'],
  ['<JABBERID>j@capulet.lit</JABBERID>', '<impp><uri>xmpp:j@capulet.lit</uri></impp>'],
  ['<JABBERID>ü?#%@capulet.lit/a b</JABBERID>', '<impp><uri>xmpp:%C3%BC%3F%23%25@capulet.lit/a%20b</uri></impp>'],
  ['<TEL><NUMBER>+39 045 2</NUMBER></TEL>', '<tel><text>+39 045 2</text></tel>'],
  ['<TEL><NUMBER>045-3</NUMBER></TEL>', '<tel><text>045-3</text></tel>'],
  ['<EMAIL><USERID>j@capulet.lit</USERID></EMAIL>', '<email><text>j@capulet.lit</text></email>'],
  ['<ADR><LOCALITY>Verona</LOCALITY></ADR>', '<adr><locality>Verona</locality></adr>'],
] as const;
const onlyOld = ['<X-MOOD>pensive</X-MOOD>', '<ORG><ORGNAME>Guild</ORGNAME><ORGUNIT>Silk</ORGUNIT></ORG>', '<URL/>'];
const onlyNew = [
  '<pronouns><text>she/her</text></pronouns>',
  '<impp><uri>sip:j@capulet.lit</uri></impp>',
  '<nickname><text>Jule</text><text>Ladybird</text></nickname>',
  '<email><parameters><pref><integer>1</integer></pref></parameters><text>jc@capulet.lit</text></email>',
];

test.each(pairs)('%s is the same in both formats, whoever writes it', async (field, property) => {
  await start();
  await save(field);
  expect(await newView()).toBe(property);
  await start();
  await publish(property);
  expect(await oldView()).toBe(field);
});

test('a contact that wants profiles is notified of a saved vCard, and only of a changed one', async () => {
  await start();
  await approve({ world, juliet, romeo });
  await show(juliet);
  await show(romeo, NODE);
  await save(name[0]);
  expect((await all(romeo)).join('')).toContain(name[1]);
  await save(name[0] + onlyOld[0]);
  expect(await all(romeo)).toEqual([]);
});

test('an old client reads its vCard as it has saved it', async () => {
  await start();
  const fields = `${onlyOld.join('')}<NOTE>A rose</NOTE>${phone[0]}`;
  await save(fields);
  expect(await oldView(juliet)).toBe(fields);
});

test('a change in either format keeps what only the other can say, and removes what is left out', async () => {
  await start();
  await publish(onlyNew.join('') + phone[1]);
  await save((await oldView(juliet))!.replace(phone[0], name[0] + onlyOld[0] + onlyOld[1]));
  const properties = (await newView())!;
  expect(properties).toBe(`${onlyNew.join('')}${name[1]}<org><text>Guild</text></org>`);
  await publish(properties.replace(name[1], ''));
  expect(await oldView()).toContain(onlyOld[0] + onlyOld[1]!);
  expect(await oldView()).not.toContain('FN');
});

test('saving what was read changes no vCard4', async () => {
  const fields = fc.shuffledSubarray([...pairs.map(([field]) => field), ...onlyOld]);
  const properties = fc.shuffledSubarray([...pairs.map(([, property]) => property), ...onlyNew]);
  await fc.assert(
    fc.property(fields, properties, (saved, published) => {
      const item = updated(parse(vcard4(published.join(''))), parse(vcard(saved.join(''))));
      const read = withProperties(parse(vcard(saved.join(''))), item);
      expect(inner(read)).toBe(saved.join(''));
      expect(inner(updated(item, read))).toBe(inner(item));
    }),
  );
});

test('who may not read the node sees none of its fields in the vCard (THEOREMS T5)', async () => {
  await start();
  await publish(phone[1], 'presence');
  expect((await ask(romeo, 'get', vcard(''), JULIET)).errors).toEqual(['service-unavailable']);
  await save(phone[0] + onlyOld[0]);
  expect([await oldView(), await newView()]).toEqual([onlyOld[0], undefined]);
  await approve({ world, juliet, romeo });
  expect(await oldView()).toBe(phone[0] + onlyOld[0]);
});

test.each([
  ['retract', pubsub(`<retract node="${NODE}"><item id="current"/></retract>`)],
  ...['purge', 'delete'].map((each) => [each, `<pubsub xmlns="${NS.pubsubOwner}"><${each} node="${NODE}"/></pubsub>`]),
])('after %s the profile comes back in neither format; a stranger removes nothing', async (_, request) => {
  await start();
  await save(phone[0] + onlyOld[0]);
  expect((await ask(romeo, 'set', request!, JULIET)).errors).not.toEqual([]);
  expect(await oldView()).toBe(phone[0] + onlyOld[0]);
  expect((await ask(juliet, 'set', request!)).errors).toEqual([]);
  expect([await oldView(), await newView()]).toEqual([onlyOld[0], undefined]);
});

test("a stranger's vCard is not published for her", async () => {
  await start();
  expect((await ask(romeo, 'set', vcard(name[0]), JULIET)).errors).toEqual(['forbidden']);
  expect(await newView(juliet)).toBeUndefined();
});

test('a vCard that the node cannot take is kept whole, or refused if an item would hide it', async () => {
  const long = `<DESC>${'x'.repeat(300)}</DESC>`;
  await start({ pubsub: { limits: { itemCharacters: 200 } } });
  expect([await save(long), await oldView()]).toEqual([[], long]);
  await save(name[0]);
  expect(await save(long + onlyOld[0])).toContain('payload-too-big');
  expect([await oldView(), await newView()]).toEqual(name);
  await start({ pubsub: { limits: { nodes: 1 } } });
  await ask(juliet, 'set', publishing('diary', 'one', 'text'));
  expect([await save(name[0]), await oldView(), await newView()]).toEqual([[], ...name]);
});

test('a vCard that was saved without the conversion is shown as an item, and the read creates nothing', async () => {
  await start({ convertsVcards: false });
  await save(name[0]);
  expect(await newView()).toBeUndefined();
  await start({}, world.store);
  expect(await newView()).toBe(name[1]);
  expect(await world.store.perform({ op: 'node.list', owner: JULIET } as never)).toEqual([]);
  expect(await publish(phone[1], 'presence')).toEqual([]);
  expect([await oldView(), await oldView(juliet)]).toEqual(['', phone[0]]);
});

test('the item that stands for such a vCard can be retracted', async () => {
  await start({ convertsVcards: false });
  await save(name[0] + onlyOld[0]);
  await start({}, world.store);
  const retract = (id: string) => pubsub(`<retract node="${NODE}"><item id="${id}"/></retract>`);
  expect((await ask(romeo, 'set', retract('current'), JULIET)).errors).not.toEqual([]);
  expect((await ask(juliet, 'set', retract('other'))).errors).toEqual(['item-not-found']);
  expect(await newView()).toBe(name[1]);
  expect((await ask(juliet, 'set', retract('current'))).errors).toEqual([]);
  expect([await oldView(), await newView()]).toEqual([onlyOld[0], undefined]);
});

test.each([
  ['XMPP:j%C3%BC@capulet.lit?message;body=hi#x', '<JABBERID>jü@capulet.lit</JABBERID>'],
  ['xmpp://guest@verona.lit/j@capulet.lit', '<JABBERID>j@capulet.lit</JABBERID>'],
  ['xmpp:j@capulet.lit/%00', ''],
  ['xmpp:%ff@capulet.lit', ''],
])('an old client is shown %s as "%s" (RFC 5122 §2)', async (uri, field) => {
  await start();
  await publish(`<impp><uri>${uri}</uri></impp>`);
  expect(await oldView()).toBe(field);
});

const stored = async () =>
  inner(
    parse(
      (await world.store.perform({ op: 'document.read', account: JULIET as never, space: NS.vcardTemp, key: '' }))!,
    ),
  );
const restrict =
  `<pubsub xmlns="${NS.pubsubOwner}"><configure node="${NODE}">`
  + `${options({ access_model: 'presence' }, 'node_config')}</configure></pubsub>`;

test.each(['before', 'after'])(
  'a node that is restricted %s a save leaves no field in the stored vCard',
  async (when) => {
    await start();
    const [fields, mood] = [phone[0] + onlyOld[1], onlyOld[0]];
    if (when === 'before') await publish(phone[1], 'presence');
    await save(fields + mood);
    if (when === 'after') expect((await ask(juliet, 'set', restrict)).errors).toEqual([]);
    expect([await stored(), await oldView(), await oldView(juliet)]).toEqual([mood, mood, fields + mood]);
    await publish(phone[1], 'presence');
    expect(await oldView(juliet)).toBe(phone[0] + mood!);
    await publish('<org><text>Guild</text></org>', 'presence');
    expect(await oldView(juliet)).not.toContain('Silk');
  },
);

test.each([
  ['a publication', pubsub(`<publish node="${NODE}"><item id="current"/></publish>`)],
  ['a retraction', pubsub(`<retract node="${NODE}"><item id="other"/></retract>`)],
])('%s that is refused leaves the vCard as it was', async (_, request) => {
  await start();
  await save(name[0] + onlyOld[1]);
  expect((await ask(juliet, 'set', request)).errors).not.toEqual([]);
  expect(await oldView()).toBe(name[0] + onlyOld[1]!);
});

test('of two profiles from before the upgrade, the vCard keeps the kinds that the item lacks', async () => {
  await start({ convertsVcards: false });
  await save(`<FN>J.</FN>${phone[0]}`);
  await publish(name[1]);
  await start({}, world.store);
  await publish(name[1] + onlyNew[0]);
  expect(await oldView()).toBe(phone[0] + name[0]);
});

test.each([
  [{}, name[1]],
  [{ convertVcards: false }, undefined],
])('a server with the keys %j publishes %s', async (keys, published) => {
  const config = loadConfig({ options: { memory: true, pubsub: keys }, flags: new Map() });
  const { convertsVcards = true } = coreConfigWith(config, { secret: 'the secret of this test' });
  await start({ convertsVcards });
  await save(name[0]);
  expect(await newView()).toBe(published);
});
