/** Pictures, published by one client and seen by another, of whatever age. XEP-0398, XEP-0084, XEP-0153. @module */
import { createHash } from 'node:crypto';
import type { Element } from 'ltx';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import type { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';
import { all, approve, ask, eventsIn, meet, options, pubsub, reading, show } from './asking.ts';

let world: InProcess;
let juliet: Client;
let romeo: Client;

beforeEach(async () => {
  ({ world, juliet, romeo } = await meet());
});
afterEach(() => world.dispose());

const picture = Buffer.from('a picture').toString('base64');
const hash = createHash('sha1').update('a picture').digest('hex');

async function publish(open = true): Promise<void> {
  const conditions = open ? `<publish-options>${options({ access_model: 'open' })}</publish-options>` : '';
  await ask(
    juliet,
    'set',
    pubsub(
      `<publish node="${NS.avatarData}"><item id="${hash}">`
        + `<data xmlns="${NS.avatarData}">${picture}</data></item></publish>${conditions}`,
    ),
  );
  await ask(
    juliet,
    'set',
    pubsub(
      `<publish node="${NS.avatarMetadata}"><item id="${hash}"><metadata xmlns="${NS.avatarMetadata}">`
        + '<info id="x" type="image/png" url="https://elsewhere.lit/x.png" bytes="1"/>'
        + `<info id="${hash}" type="image/png" bytes="9"/></metadata></item></publish>${conditions}`,
    ),
  );
}

const card = '<vCard xmlns="vcard-temp"/>';
const photoIn = (answer: Element): string | undefined =>
  answer.getChild('vCard')?.getChild('PHOTO')?.getChildText('BINVAL') ?? undefined;
const hashesIn = (heard: readonly Element[]): (string | undefined)[] =>
  heard
    .filter(({ name }) => name === 'presence')
    .map((presence) => presence.getChild('x', NS.vcardUpdate)?.getChildText('photo') ?? undefined);

test('a published picture is in the vCard of who may see it, and beside everything else there (§4.1, §7)', async () => {
  await ask(juliet, 'set', '<vCard xmlns="vcard-temp"><FN>Juliet</FN></vCard>');
  await publish();
  const { answer } = await ask(romeo, 'get', card, 'juliet@localhost');
  expect([photoIn(answer), answer.getChild('vCard')?.getChildText('FN')]).toEqual([picture, 'Juliet']);
});

test('without the conversion a published picture stays out of the vCard (§2)', async () => {
  await world.dispose();
  ({ world, juliet } = await meet({ convertsAvatars: false }));
  await publish();
  expect(photoIn((await ask(juliet, 'get', card)).answer)).toBeUndefined();
});

test('it is there without anything else, too; who may not see it hears what he hears without one (§4.1, THEOREMS T5)', async () => {
  const before = await ask(romeo, 'get', card, 'juliet@localhost');
  await publish(false);
  expect((await ask(romeo, 'get', card, 'juliet@localhost')).errors).toEqual(before.errors);
  await ask(juliet, 'set', `<pubsub xmlns="${NS.pubsubOwner}"><delete node="${NS.avatarData}"/></pubsub>`);
  await ask(juliet, 'set', `<pubsub xmlns="${NS.pubsubOwner}"><delete node="${NS.avatarMetadata}"/></pubsub>`);
  await publish();
  expect(photoIn((await ask(romeo, 'get', card, 'juliet@localhost')).answer)).toBe(picture);
});

test("one that is for who sees her online is in nobody else's vCard", async () => {
  await ask(juliet, 'set', '<vCard xmlns="vcard-temp"><FN>Juliet</FN></vCard>');
  await publish(false);
  expect(photoIn((await ask(romeo, 'get', card, 'juliet@localhost')).answer)).toBeUndefined();
  expect(photoIn((await ask(juliet, 'get', card)).answer)).toBe(picture);
});

test('a picture in a vCard is published, once, and taken back with it (§4.2)', async () => {
  await show(juliet, NS.avatarMetadata);
  const saving = `<vCard xmlns="vcard-temp"><PHOTO><TYPE>image/png</TYPE><BINVAL>${picture}</BINVAL></PHOTO></vCard>`;
  expect(eventsIn((await ask(juliet, 'set', saving)).others)).toEqual([
    `juliet@localhost ${NS.avatarMetadata} ${hash}:`,
  ]);
  expect(eventsIn((await ask(juliet, 'set', saving)).others)).toEqual([]);
  expect(eventsIn((await ask(juliet, 'set', card)).others)).toEqual([`juliet@localhost ${NS.avatarMetadata} none:`]);
  expect(photoIn((await ask(juliet, 'get', card)).answer)).toBeUndefined();
});

test('presence says which picture its sender has, in rooms too, and again when it changes; who says that he has none is believed (§5)', async () => {
  juliet.send('<presence/>');
  expect(hashesIn(await all(juliet))).toEqual([undefined]);
  await publish();
  expect(hashesIn(await all(juliet))).toEqual([]);
  juliet.send('<presence><show>away</show></presence>');
  expect(hashesIn(await all(juliet))).toEqual([hash]);
  juliet.send(`<presence to="romeo@localhost/orchard"><x xmlns="${NS.vcardUpdate}"/></presence>`);
  await world.settle();
  expect(hashesIn(await all(romeo))).toEqual([hash]);
  juliet.send(`<presence><x xmlns="${NS.vcardUpdate}"><photo/></x></presence>`);
  expect(hashesIn(await all(juliet))).toEqual(['']);
});

test('presence says nothing of a picture to who may not see it, and takes it back when that changes (THEOREMS T5)', async () => {
  juliet.send('<presence/>');
  await publish(false);
  const toldRomeo = async (): Promise<unknown> => {
    juliet.send('<presence to="romeo@localhost/orchard"/>');
    await world.settle();
    return hashesIn(await all(romeo));
  };
  expect(await toldRomeo()).toEqual([undefined]);
  juliet.send('<presence/>');
  expect(hashesIn(await all(juliet))).toEqual([hash]);
  const configured = await ask(
    juliet,
    'set',
    `<pubsub xmlns="${NS.pubsubOwner}"><configure node="${NS.avatarMetadata}">`
      + `${options({ access_model: 'whitelist' }, 'node_config')}</configure></pubsub>`,
  );
  expect([configured.errors, hashesIn(configured.others)]).toEqual([[], [undefined]]);
});

const former = btoa('at school');
const formerCard = `<vCard xmlns="vcard-temp"><FN>Juliet</FN><PHOTO><BINVAL>${former}</BINVAL></PHOTO></vCard>`;
const stored = { account: 'juliet@localhost' as never, space: NS.vcardTemp, key: '' };

test.each([
  ['deleted', `<pubsub xmlns="${NS.pubsubOwner}"><delete node="${NS.avatarMetadata}"/></pubsub>`],
  ['purged', `<pubsub xmlns="${NS.pubsubOwner}"><purge node="${NS.avatarMetadata}"/></pubsub>`],
  ['retracted', pubsub(`<retract node="${NS.avatarMetadata}"><item id="${hash}"/></retract>`)],
])('a picture that is %s brings back no earlier one (§3)', async (_, removal) => {
  await ask(juliet, 'set', formerCard);
  await publish();
  expect(await world.store.perform({ op: 'document.read', ...stored })).not.toContain(former);
  // Releases up to 0.8.0 have kept the earlier picture.
  await world.store.perform({ op: 'document.write', ...stored, xml: formerCard });
  expect((await ask(juliet, 'set', removal)).errors).toEqual([]);
  const { answer } = await ask(romeo, 'get', card, 'juliet@localhost');
  expect([photoIn(answer), answer.getChild('vCard')?.getChildText('FN')]).toEqual([undefined, 'Juliet']);
});

test('a picture that only a vCard has outlasts the deletion of a node that is not there', async () => {
  await world.store.perform({ op: 'document.write', ...stored, xml: formerCard });
  await ask(juliet, 'set', `<pubsub xmlns="${NS.pubsubOwner}"><delete node="${NS.avatarMetadata}"/></pubsub>`);
  expect(photoIn((await ask(romeo, 'get', card, 'juliet@localhost')).answer)).toBe(former);
});

test('a picture that is removed from a vCard leaves the node of its data too', async () => {
  const read = async () => String((await ask(romeo, 'get', reading(NS.avatarData), 'juliet@localhost')).answer);
  await ask(juliet, 'set', formerCard);
  expect(await read()).toContain(former);
  await ask(juliet, 'set', card);
  expect(await read()).not.toContain(former);
});

test.each(['romeo@localhost', 'romeo@localhost/orchard'])(
  'a new picture does not show her to %s, from whom she has withdrawn (RFC 6121 §4.6.3)',
  async (to) => {
    await approve({ world, juliet, romeo });
    for (const client of [romeo, juliet]) client.send('<presence/>');
    await world.settle();
    juliet.send(`<presence to="${to}" type="unavailable"/>`);
    await Promise.all([all(juliet), all(romeo)]);
    await publish();
    expect(hashesIn(await all(romeo))).toEqual([]);
    juliet.send('<presence/>');
    await world.settle();
    expect(hashesIn(await all(romeo))).toEqual([hash]);
  },
);

const withPhoto = (content: string): string => `<vCard xmlns="vcard-temp"><PHOTO>${content}</PHOTO></vCard>`;
const readByRomeo = async (): Promise<string> =>
  String((await ask(romeo, 'get', card, 'juliet@localhost')).answer.getChild('vCard'));

test.for([
  ['is longer than an item', `<TYPE>image/jpeg</TYPE><BINVAL>${'A'.repeat(160_000)}</BINVAL>`],
  ['is at a URL', '<EXTVAL>https://elsewhere.lit/y.png</EXTVAL>'],
  ['has another type', `<TYPE>image/jpeg</TYPE><BINVAL>${picture}</BINVAL>`],
])('a saved picture that %s takes the place of the published one', async ([, content = '']) => {
  await publish();
  expect((await ask(juliet, 'set', withPhoto(content))).errors).toEqual([]);
  expect(await readByRomeo()).toBe(withPhoto(content));
});

test('a picture whose data has gone from its node is published again', async () => {
  await publish();
  await ask(juliet, 'set', `<pubsub xmlns="${NS.pubsubOwner}"><purge node="${NS.avatarData}"/></pubsub>`);
  await ask(juliet, 'set', withPhoto(`<BINVAL>${picture}</BINVAL>`));
  expect(await readByRomeo()).toContain(picture);
});

test.for([
  ['is not base64', 2, '%%%'],
  ['has no room for its node', 1, picture],
] as const)('a picture that %s is shown by the vCard, or refused', async ([, nodes, binary]) => {
  await world.dispose();
  ({ world, juliet, romeo } = await meet({ limits: { nodes } }));
  const saving = withPhoto(`<BINVAL>${binary}</BINVAL>`);
  expect([(await ask(juliet, 'set', saving)).errors, await readByRomeo()]).toEqual([[], saving]);
  const item = `<item><metadata xmlns="${NS.avatarMetadata}"/></item>`;
  await ask(juliet, 'set', pubsub(`<publish node="${NS.avatarMetadata}">${item}</publish>`));
  expect((await ask(juliet, 'set', saving.replace('<PHOTO>', '<FN>J</FN><PHOTO>'))).errors).toHaveLength(1);
  expect(await readByRomeo()).toBe(card);
});

const cardWith = (photo: string): string => `<vCard xmlns="vcard-temp"><FN>Juliet</FN><PHOTO>${photo}</PHOTO></vCard>`;

test.each(['before', 'after'])(
  'nodes that are restricted %s a save leave no picture in the stored vCard',
  async (when) => {
    if (when === 'before') await publish(false);
    await ask(juliet, 'set', cardWith(`<BINVAL>${picture}</BINVAL>`));
    const form = options({ access_model: 'presence' }, 'node_config');
    const configure = `<configure node="${NS.avatarData}">${form}</configure>`;
    const restrict = `<pubsub xmlns="${NS.pubsubOwner}">${configure}</pubsub>`;
    if (when === 'after') await ask(juliet, 'set', restrict);
    const document = { account: 'juliet@localhost' as never, space: NS.vcardTemp, key: '' };
    expect(await world.store.perform({ op: 'document.read', ...document })).not.toContain(picture);
    expect(photoIn((await ask(juliet, 'get', card)).answer)).toBe(picture);
  },
);

test('a retraction that is refused leaves the picture of the vCard', async () => {
  await publish();
  await ask(juliet, 'set', cardWith('<EXTVAL>https://capulet.lit/j.png</EXTVAL>'));
  const { errors } = await ask(
    juliet,
    'set',
    pubsub(`<retract node="${NS.avatarMetadata}"><item id="other"/></retract>`),
  );
  expect(errors).toEqual(['item-not-found']);
  expect(String((await ask(juliet, 'get', card)).answer)).toContain('j.png');
});
