/** Retracted text is gone from all that a room replays, and a restart changes no history. Spec: XEP-0424, XEP-0425,
 *  XEP-0308, XEP-0045 §7.2.13. @module */
import * as fc from 'fast-check';
import { parse } from 'ltx';
import { describe, expect, test, vi } from 'vitest';
import { createCore } from '../../../../../../src/core/server.ts';
import { redacted } from '../../../../../../src/core/watching/redaction.ts';
import { NS } from '../../../../../../src/core/xml/namespaces.ts';
import { runs } from '../../../../../support/effort.ts';
import { worldConfig } from '../../../../../support/world/in-process.ts';
import * as to from '../venue.ts';
import { configure, enter, groupchat, iq, moderate, outcomeOf, retract, stanzaIdIn, Venue } from '../venue.ts';

const applyTo = (id: string, content: string) => `<apply-to xmlns="${NS.fastening}" id="${id}">${content}</apply-to>`;
const retract0 = `<retract xmlns="${NS.retraction0}"/>`;
const correction = (text: string, id: string) => `<body>${text}</body><replace xmlns="${NS.correction}" id="${id}"/>`;
const hint = (name: string) => `<${name} xmlns="${NS.hints}"/>`;
const replayed = async (venue: Venue) =>
  (await venue.send('paris', enter('paris'), to.readArchive, to.readInfo)).join('');

/** Options when the text is written, when it is removed, and when it is looked for. */
const archived = { persistentroom: 1, enablearchiving: 1 };
const unarchived = { persistentroom: 1, enablearchiving: 0 };
const rooms: Record<string, to.Options[]> = {
  temporary: [{}, {}, {}],
  archived: [archived, {}, {}],
  unarchived: [unarchived, {}, {}],
  'archived later': [{}, archived, {}],
  'unarchived for a while': [archived, unarchived, archived],
};

const ways: Record<string, [string, (id: string) => string]> = {
  retraction: ['romeo', retract],
  'former retraction': ['romeo', (id) => groupchat(applyTo(id, retract0), 'r')],
  moderation: ['juliet', moderate],
  'former moderation': [
    'juliet',
    (id) => iq('set', applyTo(id, `<moderate xmlns="${NS.moderation0}">${retract0}</moderate>`)),
  ],
};

/** The messages that carry the text, and which of them is named. */
const versions = [
  groupchat('<body>secret</body>', 'a'),
  groupchat(correction('secret!', 'a'), 'b'),
  groupchat(correction('secret?', 'a'), 'c'),
];
const texts: Record<string, [string[], number]> = {
  message: [[groupchat('<body>secret</body>')], 0],
  'corrected message': [versions, 0],
  correction: [versions, 1],
  subject: [[groupchat('<subject>secret</subject>')], 0],
};

const cells = Object.keys(rooms).flatMap((kind) =>
  Object.keys(ways).flatMap((way) => Object.keys(texts).map((text) => ({ kind, way, text }))),
);

test.each(cells)('room: $kind; $way of a $text', async ({ kind, way, text }) => {
  const [[first, second, third], [user, request], [messages, named]] = [rooms[kind]!, ways[way]!, texts[text]!];
  const venue = await Venue.open({ changesubject: 1, ...first });
  await venue.send('romeo', enter('romeo'), groupchat('<body>stays before</body>', 'a'));
  const ids = [];
  for (const message of messages) ids.push(stanzaIdIn(await venue.send('romeo', message)));
  await venue.send('juliet', groupchat(correction('stays, being of another', 'a')));
  await venue.send('romeo', groupchat('<body>stays after</body>', 'a'));
  await venue.send('juliet', configure(second!));
  expect(await replayed(venue)).toContain('secret');
  expect(outcomeOf(await venue.send(user, request(ids[named]!)))).toBe('ok');
  expect((await venue.heard('paris')).join('')).toContain(`id="${ids[named]}"`);
  await venue.send('juliet', configure(third!));
  const after = await replayed(venue);
  expect(after).not.toContain('secret');
  expect(after).toMatch(/stays before.*stays, being of another.*stays after/);
  venue.restart();
  expect(await replayed(venue)).not.toContain('secret');
});

describe.each([
  ['temporary', {}],
  ['archived', archived],
])('in a room that is %s', (_kind, options) => {
  async function withMessage(config = {}) {
    const venue = await Venue.open(options, config);
    const origin = `<origin-id xmlns="${NS.stanzaIds}" id="origin"/>`;
    return {
      venue,
      id: stanzaIdIn(await venue.send('romeo', enter('romeo'), groupchat(`<body>secret</body>${origin}`))),
    };
  }

  test('a moderation is told in each version that the room announces', async () => {
    const { venue, id } = await withMessage();
    const info = (await venue.send('romeo', to.readInfo)).join('');
    for (const feature of [NS.retraction, NS.moderation, NS.moderation0]) expect(info).toContain(`var="${feature}"`);
    const [notice] = await venue.send('juliet', moderate(id));
    const [current, former] = [notice?.getChild('retract', NS.retraction), notice?.getChild('apply-to', NS.fastening)];
    expect([notice?.attrs.from, current?.attrs.id, former?.attrs.id]).toEqual([to.room, id, id]);
    expect(current?.getChild('moderated', NS.moderation)?.attrs.by).toBe(`${to.room}/juliet`);
    expect(former?.getChild('moderated', NS.moderation0)?.getChild('retract', NS.retraction0)).toBeDefined();
  });

  test('a request right behind the retraction does not get the text', async () => {
    const { venue, id } = await withMessage();
    const [romeo, paris] = [await venue.client('romeo'), await venue.client('paris')];
    venue.world.isStoreHeld = true;
    romeo.send(retract(id) + groupchat('<body>next</body>'));
    paris.send(enter('paris') + to.readArchive);
    await venue.world.releaseStore();
    expect((await venue.heard('paris')).join('')).not.toContain('secret');
    expect((await venue.heard('juliet')).join('')).toMatch(/<retract .*<body>next/);
  });

  test('an author may name the message by its origin id', async () => {
    const { venue } = await withMessage();
    await venue.send('romeo', groupchat(applyTo('origin', retract0), 'r'));
    expect(await replayed(venue)).not.toContain('secret');
  });

  test('a moderator can remove a message that has left the history', async () => {
    const { venue, id } = await withMessage({ rooms: { domain: 'rooms.localhost', limits: { history: 1 } } });
    await venue.send('romeo', groupchat('<body>more</body>'));
    expect(outcomeOf(await venue.send('juliet', moderate(id)))).toBe('ok');
    expect((await venue.heard('romeo')).join('')).toContain(`id="${id}"`);
    expect(outcomeOf(await venue.send('juliet', moderate('unknown')))).toBe('item-not-found');
  });

  test.each([
    `<retract xmlns="${NS.retraction}" id="{id}"><moderated xmlns="${NS.moderation}"/></retract>`,
    applyTo('{id}', `<moderated xmlns="${NS.moderation0}">${retract0}</moderated>`),
    `<retracted xmlns="${NS.retraction}"/>`,
  ])('an occupant cannot send %s', async (forged) => {
    const { venue, id } = await withMessage();
    expect(outcomeOf(await venue.send('romeo', groupchat(forged.replace('{id}', id))))).toBe('forbidden');
    expect(await replayed(venue)).toContain('secret');
  });
});

test("a moderator's tombstone is in both versions, and the author cannot overwrite it", async () => {
  const venue = await Venue.open(archived);
  const id = stanzaIdIn(await venue.send('romeo', enter('romeo'), groupchat('<body>secret</body>')));
  await venue.send('juliet', moderate(id));
  await venue.send('romeo', retract(id));
  const [result] = await venue.send('romeo', to.readArchive);
  const tombstone = result?.getChild('result')?.getChild('forwarded')?.getChild('message');
  expect(tombstone?.getChild('retracted', NS.retraction)?.getChild('moderated', NS.moderation)).toBeDefined();
  expect(tombstone?.getChild('moderated', NS.moderation0)?.getChild('retracted', NS.retraction0)).toBeDefined();
});

test('the subject of a room without an archive can be removed after a restart', async () => {
  const venue = await Venue.open(unarchived);
  const id = stanzaIdIn(await venue.send('juliet', groupchat('<subject>secret</subject>')));
  venue.restart();
  await venue.send('juliet', enter('juliet'));
  expect((await venue.send('juliet', moderate(id))).join('')).toContain('<subject/>');
  expect(await replayed(venue)).not.toContain('secret');
});

test.each([
  ['without an archive', unarchived, false],
  ['without an archive, whose events wait', unarchived, true],
  ['with an archive, whose events wait', archived, true],
])('a redacted trace of retractions in a room %s replays as it was recorded', async (_, options, hasSubscriber) => {
  const venue = new Venue();
  const step = vi.spyOn(venue.world.core, 'step');
  await venue.send('juliet', enter('juliet'), configure(archived));
  if (hasSubscriber) await venue.send('nurse', to.subscribe('Nurse')).then(() => venue.logOut('nurse'));
  await venue.send('juliet', configure(options));
  for (const [name, request] of [
    ['body', retract],
    ['body', moderate],
    ['subject', moderate],
  ] as const) {
    venue.world.now += 1;
    await venue.send(
      'juliet',
      request(stanzaIdIn(await venue.send('juliet', groupchat(`<${name}>secret</${name}>`, `m${venue.world.now}`)))),
    );
  }
  await venue.send('paris', enter('paris'));
  const hidden = (value: unknown) => redacted(value, { keepBodies: false });
  const config = { ...worldConfig, archive: {}, secret: 'redacted', isRedacted: true };
  const core = createCore(config, to.features);
  const effects = step.mock.calls.flatMap(([recorded, at]) => {
    const input = hidden(recorded) as { element?: string };
    return core.step({ ...input, ...(input.element && { element: parse(input.element) }) } as never, at);
  });
  expect(hidden(effects)).toEqual(hidden(venue.world.effects));
});

test("a restart doesn't change the history of an archived room", async () => {
  const contents = [
    '<body>short</body>',
    `<body>${'long '.repeat(150)}</body>`,
    '<encrypted xmlns="urn:xmpp:omemo:2"/>',
    `<body>forwarded</body><stanza-id xmlns="${NS.stanzaIds}" by="elsewhere.example" id="1"/>`,
    correction('corrected', 'm0'),
    `<displayed xmlns="urn:xmpp:chat-markers:0" id="1"/>${hint('store')}`,
    `<active xmlns="${NS.chatStates}"/>`,
    '<subject>subject</subject>',
    `<body>not stored</body>${hint('no-store')}`,
    `<body>not archived</body>${hint('no-permanent-store')}`,
  ];
  const removal = fc.tuple(fc.constantFrom(retract, moderate), fc.nat(5));
  const steps = fc.array(fc.oneof({ weight: 4, arbitrary: fc.constantFrom(...contents) }, removal), {
    maxLength: 40,
    size: 'max',
  });
  const config = { rooms: { domain: 'rooms.localhost', limits: { history: 4, historyCharacters: 2_000 } } };
  const lengths = new Set<number>();
  const property = fc.property(steps, async (steps) => {
    const venue = await Venue.open(archived, config);
    const ids: string[] = [];
    for (const [index, step] of steps.entries()) {
      venue.world.now += 1_000;
      if (typeof step === 'string')
        ids.unshift(stanzaIdIn(await venue.send('juliet', groupchat(step, `m${index % 5}`))));
      else await venue.send('juliet', step[0](ids[step[1]] ?? ''));
    }
    const history = async () =>
      (await venue.send('paris', enter('paris'))).filter(({ name }) => name === 'message').map(String);
    const before = await history();
    lengths.add(before.length - 1);
    venue.restart();
    expect(await history()).toEqual(before);
  });
  await fc.assert(property, { seed: 424, numRuns: runs(400) });
  expect([...lengths]).toEqual(expect.arrayContaining([2, 3, 4]));
}, 60_000);
