/** Only its author changes a message, in all that a backend reads. Not here: a backend's own edits
 *  (edits.long.test.ts). @module */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ArchiveIds } from '../../../src/core/archive/ids.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { entriesOf } from '../../../src/server/conversations/entries.ts';
import { searchDepth } from '../../../src/server/conversations/originals.ts';
import { copiesOf } from '../../../src/server/conversations/versions.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { drain, joining, until } from '../../src/embedded/embedded.ts';
import { create, juliet, romeo } from '../../src/stores/fixtures.ts';
import { eventually } from '../../src/server/webhooks/receiver.ts';
import { correction, marker, retraction, say, withWebhooks } from './backend.ts';

const hall = 'hall@rooms.localhost';

/** A chat in Juliet's archive, and the number of reads from it. */
async function archive() {
  const inner = memoryStore();
  await create(inner.perform);
  const counts = { reads: 0 };
  const perform: typeof inner.perform = (request) => ((counts.reads += 1), inner.perform(request));
  const archives = { store: { ...inner, perform }, secret: 'secret' };
  async function add(from: string, id: string, children: string): Promise<number> {
    const xml = `<message from="${from}" id="${id}">${children}</message>`;
    const entries = [{ owner: juliet, peer: romeo, at: 1, xml }];
    return ((await inner.perform({ op: 'archive.append', entries }))[0] as { id: number }).id;
  }
  async function read() {
    const all = [];
    for await (const { kind, edited } of entriesOf(archives, { owner: juliet })) all.push([kind, edited?.original.id]);
    return all.toReversed();
  }
  return { archives, counts, add, read, ids: new ArchiveIds('secret', juliet) };
}

const name = fc.constantFrom('a', 'b', 'c');
const step = fc.record({
  kind: fc.constantFrom('message', 'correction', 'correction', 'retraction'),
  from: fc.constantFrom(juliet, romeo),
  id: name,
  /** An id that a sender has given, or the stanza id of the entry so many before. */
  target: fc.oneof(name, fc.nat(4)),
});

test('an edit changes the latest earlier message of its own author with that id, and no other', async () => {
  const seen = new Set<string>();
  const property = fc.property(fc.array(step, { minLength: 5, maxLength: 25 }), async (steps) => {
    const { archives, add, read, ids } = await archive();
    const model: { number: number; from: string; id: string; kind: string; original: number | undefined }[] = [];
    for (const { kind, from, id, target } of steps) {
      const versions = model.filter((each) => each.from === from && ['message', 'correction'].includes(each.kind));
      const number = typeof target === 'number' ? (model.at(-1 - target)?.number ?? 1) : undefined;
      const named = versions.findLast((each) => each.number === number || each.id === target);
      const text = number === undefined ? String(target) : ids.idOf(number);
      const children = { message: '<body>text</body>', correction: correction(text), retraction: retraction(text) };
      const original = kind === 'message' ? undefined : (named?.original ?? named?.number);
      const shown = original !== undefined ? kind : kind === 'retraction' ? 'other' : 'message';
      model.push({ number: await add(from, id, children[kind]), from, id, kind: shown, original });
      seen.add(`${kind} as ${shown}`);
    }
    expect(await read()).toEqual(model.map(({ kind, original }) => [kind, original]));
    for (const { number, from, original = number } of model.filter(({ kind }) => /^[mc]/.test(kind))) {
      const [copy] = await copiesOf(archives, [{ owner: juliet }], from as typeof juliet, ids.idOf(number));
      const edits = (kind: string) => model.filter((each) => each.original === original && each.kind === kind);
      expect([copy?.original, ...(copy?.corrections ?? []), copy?.retraction].map((each) => each?.archived.id)).toEqual(
        [original, ...edits('correction').map((each) => each.number), edits('retraction')[0]?.number],
      );
    }
  });
  await fc.assert(property, { seed: 308, numRuns: 100 });
  expect(seen.size).toBe(5);
});

test('the search has a limit, and many edits of nothing share one', async () => {
  const { add, read, counts } = await archive();
  const [, near] = [await add(romeo, 'far', '<body>text</body>'), await add(romeo, 'near', '<body>text</body>')];
  for (let n = 2; n < searchDepth; n += 1) await add(romeo, 'x', n % 10 === 0 ? correction('unknown') : marker('y'));
  await add(romeo, 'z', marker('y'));
  await add(romeo, '1', correction('near'));
  await add(romeo, '2', correction('far'));
  expect((await read()).slice(-2)).toEqual([
    ['correction', near],
    ['message', undefined],
  ]);
  expect(counts.reads).toBeLessThan(50);
});

test('in a room the author counts, whoever has the nick, and a moderator may retract', async () => {
  const { server, online, call, lines, receiver, heard } = await withWebhooks();
  await server.rooms.create('hall');
  await server.rooms.setMembers('hall', { shop: 'member', juliet: 'owner' });
  const [seller, buyer] = [await online('juliet'), await online('romeo')];
  const enter = (client: typeof seller, nick: string) => (client.send(joining('hall', nick)), drain(client));
  const history = async (input: object = { with: hall }) => (await call('messages.history', input)).items;
  await enter(seller, 'Seller');
  await say(seller, hall, '<body>100</body>', 'price');
  const original = (await history())[0]?.['archiveId'] as string;
  const shop = await online('shop');
  await enter(shop, 'Shop');
  const whisper = (client: typeof seller, id: string, children: string) => {
    client.send(`<message to="${hall}/Shop" type="chat" id="${id}">${children}</message>`);
    return until(shop, `id="${id}"`);
  };
  await whisper(seller, 'p1', '<body>90 for you</body>');
  await whisper(seller, 'p2', correction('p1', '95 for you'));
  await enter(seller, 'Away');
  await enter(buyer, 'Seller');
  await whisper(buyer, 'p3', correction('p1', '1 for you'));
  await say(buyer, hall, correction('price', '1'), 'forged');
  await say(buyer, hall, '<body>imitation</body>', original);
  await say(buyer, hall, retraction(original), 'imitated');
  await say(seller, hall, correction('price', '120'), 'corrected');
  const edits = (items: readonly { id?: unknown; replaces?: unknown; retracts?: unknown; original?: unknown }[]) =>
    items.flatMap((each) => (each.original ? [[each.id, each.replaces ?? each.retracts, each.original]] : []));
  expect(edits(await history())).toEqual([['corrected', 'price', original]]);
  expect((await history({ account: 'shop' })).map(({ replaces }) => replaces)).toEqual([undefined, 'p1', undefined]);
  expect(await lines('shop')).toEqual(['hall 2 1']);

  const forged = (await history()).find(({ id }) => id === 'forged')?.['archiveId'] as string;
  const request = `<moderate xmlns="${NS.moderation}" id="${forged}"><retract xmlns="${NS.retraction}"/>`;
  seller.send(`<iq type="set" id="m" to="${hall}">${request}</moderate></iq>`);
  await until(seller, '<iq');
  const shown = edits(await history());
  expect([shown[0]?.slice(1), await lines('shop')]).toEqual([[forged, forged], ['hall 1 120']]);
  for (const events of [() => receiver.dataOf('message.sent'), () => heard]) {
    await eventually(() => edits(events().filter(({ type }) => type === 'groupchat'))).toEqual(shown.toReversed());
    expect(JSON.stringify(events())).not.toContain('claimsTo');
  }
});

test('the event of an edit names its message, and without an archive only as a claim', async () => {
  const { online, receiver, heard } = await withWebhooks();
  const [seller, buyer] = [await online('juliet'), await online('romeo')];
  const unarchived = '<no-permanent-store xmlns="urn:xmpp:hints"/>';
  await say(seller, 'romeo@localhost', '<body>100</body>', 'price');
  await say(seller, 'shop@localhost', correction('price'), 'elsewhere');
  await say(buyer, 'juliet@localhost', correction('price'), 'forged');
  await say(buyer, 'juliet@localhost', correction('price') + unarchived, 'unarchived');
  await say(seller, 'romeo@localhost', correction('price'), 'corrected');
  await say(seller, 'romeo@localhost', retraction('corrected'), 'retracted');
  const original = heard[0]?.archiveId;
  for (const events of [() => receiver.dataOf('message.sent'), () => heard]) {
    const members = ['replaces', 'retracts', 'original', 'claimsToReplace', 'claimsToRetract'] as const;
    const edits = () =>
      events().map((each) => [each.id, members.filter((key) => key in each).map((key) => [key, each[key]])]);
    await eventually(() => Object.fromEntries(edits()) as object).toEqual({
      price: [],
      elsewhere: [],
      forged: [],
      unarchived: [['claimsToReplace', 'price']],
      corrected: Object.entries({ replaces: 'price', original }),
      retracted: Object.entries({ retracts: 'corrected', original }),
    });
  }
});
