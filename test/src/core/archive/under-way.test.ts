/** What happens to messages for accounts while the archive takes them, or fails to. Spec: RFC 6120 §10.1,
 *  XEP-0313 §3.5, §6.1. Not here: reading an archive (accounts.test.ts), archives of rooms (rooms.test.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { PositionQueue } from '../../../../machines/inbox/position-queue.ts';
import { RangeSet } from '../../../../machines/inbox/range-set.ts';
import type { Store, StoreRequest } from '../../../../src/core/store/store.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';
import { all, idIn } from './heard.ts';

let world: InProcess;
let romeo: Client;
beforeEach(async () => {
  const store = memoryStore();
  const fails = (request: StoreRequest): boolean =>
    request.op === 'archive.append' && request.entries.some(({ xml }) => xml.includes('unlucky'));
  const perform = ((request: StoreRequest) =>
    fails(request) ? Promise.reject(new Error('the disk is full')) : store.perform(request)) as Store['perform'];
  world = new InProcess({ config: { archive: {} }, store: { ...store, perform } });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  romeo = await world.connect('romeo', 'orchard');
});
afterEach(() => world.dispose());

const chat = (id: string, more = ''): string =>
  `<message id="${id}" to="juliet@localhost" type="chat"><body>${id}</body>${more}</message>`;
const submit = (xml: string): void => world.feed({ type: 'stanza.submitted', element: parse(xml) });
const idsOf = (heard: readonly Element[]): unknown[] =>
  heard.filter(({ name }) => name === 'message').map(({ attrs: { id } }) => id);

async function archiveOf(client: Client): Promise<string[]> {
  client.send(`<iq id="q" type="set"><query xmlns="${NS.archive}"/></iq>`);
  return (await all(client)).flatMap((stanza) => stanza.getChild('result', NS.archive)?.attrs.id ?? []);
}

test('a client that connects while the archive of the sender takes a message for it has that with an id (XEP-0313 §3.5)', async () => {
  await world.connect('juliet', 'balcony');
  const chamber = await world.logIn('juliet');
  world.isStoreHeld = true;
  romeo.send('<message id="1" to="juliet@localhost/chamber"><body>1</body></message>');
  await world.settle();
  world.isStoreHeld = false;
  chamber.send(
    '<iq id="bind" type="set"><bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"><resource>chamber</resource></bind></iq>',
  );
  await all(chamber);
  await world.releaseStore();
  const heard = await all(chamber);
  expect([idsOf(heard), heard.map(idIn)]).toEqual([['1'], await archiveOf(chamber)]);
});

test.each([
  ['is there', true],
  ['comes later', false],
])(
  'what a program sends at once, archived or not, keeps its order for who %s (RFC 6120 §10.1)',
  async (_who, isThere) => {
    const juliet = await world.connect('juliet', 'balcony');
    juliet.send(`<presence><priority>${isThere ? 0 : -1}</priority></presence>`);
    await world.settle();
    const hint = `<no-permanent-store xmlns="${NS.hints}"/>`;
    for (const xml of [chat('1'), chat('2', hint), chat('3'), chat('4', hint), chat('5')]) submit(xml);
    await world.settle();
    juliet.send('<presence/>');
    expect(idsOf(await all(juliet))).toEqual(['1', '2', '3', '4', '5']);
  },
);

test.each([
  ['is stored without it', ['1', 'unlucky'], ['1', 'unlucky'], []],
  ['is refused rather than stored behind a later one', ['1', 'unlucky', '3'], ['1', '3'], ['unlucky']],
])(
  'a message for who is away that the archive fails to take %s (RFC 6120 §10.1)',
  async (_what, sent, stored, refused) => {
    for (const id of sent) romeo.send(chat(id));
    expect(idsOf(await all(romeo))).toEqual(refused);
    const juliet = await world.connect('juliet', 'balcony');
    juliet.send('<presence/>');
    expect(idsOf(await all(juliet))).toEqual(stored);
  },
);

test('a message for who is there that the archive fails to take keeps its place (RFC 6120 §10.1)', async () => {
  const juliet = await world.connect('juliet', 'balcony');
  for (const id of ['1', 'unlucky', '3']) romeo.send(chat(id));
  expect(idsOf(await all(juliet))).toEqual(['1', 'unlucky', '3']);
});

/** As a room of another server sends it: one stanza for each client. */
const whisper = (to: Client, body: string): void =>
  submit(
    `<message id="p" from="verona@rooms.localhost/romeo" to="${to.jid}" type="chat">`
      + `<body>${body}</body><x xmlns="${NS.mucUser}"/></message>`,
  );

test.each([
  ['at once', false],
  ['one after the other', true],
])(
  'a private message that a room sends to two clients %s is archived once, and both hear its id (XEP-0313 §6.1.1)',
  async (_how, isSlow) => {
    const [phone, laptop] = [await world.connect('juliet', 'phone'), await world.connect('juliet', 'laptop')];
    // The same words under the same `id` once more are another message.
    for (const client of [phone, laptop, phone, laptop]) {
      whisper(client, 'psst');
      if (isSlow) await world.settle();
    }
    const heard = [(await all(phone)).map(idIn), (await all(laptop)).map(idIn)];
    const archived = await archiveOf(phone);
    expect([archived.length, ...heard]).toEqual([2, archived, archived]);
  },
);

test('private messages that have one `id` and other words are archived each (XEP-0313 §6.1.1)', async () => {
  const [phone, laptop] = [await world.connect('juliet', 'phone'), await world.connect('juliet', 'laptop')];
  whisper(phone, 'one');
  whisper(laptop, 'two');
  await world.settle();
  expect(await archiveOf(phone)).toHaveLength(2);
});

test.each([
  { what: 'archived', hint: '' },
  { what: 'archived and not, in turn', hint: `<no-permanent-store xmlns="${NS.hints}"/>` },
])(
  'messages for a slow reader cost the same however many wait, and keep their order: $what (RFC 6120 §10.1, §13.12)',
  async ({ hint }) => {
    const juliet = await world.connect('juliet', 'balcony');
    juliet.send('<presence/>');
    await all(juliet);
    const stream = world.core.standing().find(({ jid }) => jid === 'juliet@localhost/balcony')?.stream ?? '';
    world.feed({ type: 'stream.congested', stream });
    const ids: string[] = [];
    // How often the log queues a message or looks at one is a measure of work that is the same on every machine.
    const workFor = async (pairs: number): Promise<number> => {
      const spies = [vi.spyOn(PositionQueue.prototype, 'add'), vi.spyOn(RangeSet.prototype, 'has')];
      for (let n = 0; n < pairs; n += 1) {
        for (const more of ['', hint]) submit(chat(String(ids.push(String(ids.length + 1))), more));
        await world.settle();
      }
      const work = spies.reduce((sum, { mock }) => sum + mock.calls.length, 0);
      for (const spy of spies) spy.mockRestore();
      return work;
    };
    const first = await workFor(10);
    await workFor(100);
    expect(first).toBeGreaterThan(0);
    expect(await workFor(10)).toBeLessThanOrEqual(first);
    world.feed({ type: 'stream.relieved', stream });
    expect(idsOf(await all(juliet))).toEqual(ids);
  },
);
