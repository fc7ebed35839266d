/** Bookmarks for clients of all ages: one truth, three places to read and write it. XEP-0402 §5, XEP-0048, XEP-0049.
 *  @module */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';
import { all, ask, eventsIn, meet, options, pubsub, show } from './asking.ts';

let world: InProcess;
/** Of today, and of long ago. */
let today: Client;
let old: Client;

beforeEach(async () => {
  world = new InProcess({ config: { pubsub: {} } });
  await world.account('juliet');
  today = await world.connect('juliet', 'today');
  old = await world.connect('juliet', 'old');
});
afterEach(() => world.dispose());

const conference = (attributes: string, content = ''): string =>
  `<conference xmlns="${NS.bookmarks}" ${attributes}>${content}</conference>`;
const bookmark = (room: string, payload: string): string =>
  pubsub(`<publish node="${NS.bookmarks}"><item id="${room}">${payload}</item></publish>`);
const list = (content: string): string => `<storage xmlns="${NS.bookmarkStorage}">${content}</storage>`;
const writing = (content: string): string => `<query xmlns="${NS.private}">${list(content)}</query>`;

/** What each place says: rooms with the other things that are said of them. */
async function places(): Promise<readonly string[]> {
  const items =
    (await ask(today, 'get', pubsub(`<items node="${NS.bookmarks}"/>`))).answer
      .getChild('pubsub')
      ?.getChild('items')
      ?.getChildren('item') ?? [];
  const inPrivate = (
    await ask(old, 'get', `<query xmlns="${NS.private}"><storage xmlns="${NS.bookmarkStorage}"/></query>`)
  ).answer
    .getChild('query')
    ?.getChild('storage');
  const atNode = (await ask(old, 'get', pubsub(`<items node="${NS.bookmarkStorage}"/>`))).answer
    .getChild('pubsub')
    ?.getChild('items')
    ?.getChild('item')
    ?.getChild('storage');
  const shown = (
    room: string | undefined,
    element:
      { readonly attrs: Readonly<Record<string, string>>; getChildText(name: string): string | null } | undefined,
  ): string => `${room} ${element?.attrs['autojoin']} ${element?.getChildText('nick') ?? ''}`;
  return [
    items.map((item) => shown(item.attrs.id, item.getChild('conference') as never)),
    ...[inPrivate, atNode].map(
      (storage) => storage?.getChildren('conference').map((each) => shown(each.attrs.jid, each as never)) ?? [],
    ),
  ].map((rooms) => rooms.join(', '));
}

test('what one client saves, each other finds in its own place (XEP-0402 §6)', async () => {
  await ask(today, 'set', bookmark('a@rooms.lit', conference('autojoin="true"', '<nick>J</nick>')));
  expect(await places()).toEqual(Array.from({ length: 3 }, () => 'a@rooms.lit true J'));
  await ask(
    old,
    'set',
    writing(
      '<conference jid="a@rooms.lit" autojoin="1"><nick>J</nick></conference>'
        + '<conference jid="b@rooms.lit" autojoin="0"/>',
    ),
  );
  expect(await places()).toEqual(Array.from({ length: 3 }, () => 'a@rooms.lit true J, b@rooms.lit false '));
  await ask(
    old,
    'set',
    pubsub(
      `<publish node="${NS.bookmarkStorage}">`
        + `<item id="current">${list('<conference jid="b@rooms.lit" autojoin="false"/>')}</item></publish>`,
    ),
  );
  expect(await places()).toEqual(Array.from({ length: 3 }, () => 'b@rooms.lit false '));
});

test('without the conversion each place keeps what was saved there (XEP-0402 §5.3)', async () => {
  await world.dispose();
  ({ world, juliet: today } = await meet({ convertsBookmarks: false }));
  old = today;
  await ask(old, 'set', writing('<conference jid="b@rooms.lit" autojoin="0"/>'));
  await ask(today, 'set', bookmark('a@rooms.lit', conference('autojoin="true"')));
  expect(await places()).toEqual(['a@rooms.lit true ', 'b@rooms.lit 0 ', '']);
});

test('a save that changes nothing is told to nobody: some clients leave a room that is taken away and put back', async () => {
  await ask(
    today,
    'set',
    bookmark(
      'a@rooms.lit',
      conference('name="A" autojoin="true"', '<extensions><pinned xmlns="urn:example"/></extensions>'),
    ),
  );
  await show(today, NS.bookmarks);
  await ask(old, 'set', writing('<conference jid="A@rooms.lit" name="A" autojoin="1"/>'));
  expect(eventsIn(await all(today))).toEqual([]);
  await ask(old, 'set', writing('<conference jid="a@rooms.lit" name="B" autojoin="1"/>'));
  expect(eventsIn(await all(today))).toEqual([`juliet@localhost ${NS.bookmarks} a@rooms.lit:`]);
  const { answer } = await ask(today, 'get', pubsub(`<items node="${NS.bookmarks}"/>`));
  expect(String(answer)).toContain('<pinned xmlns="urn:example"/>');
});

test('an older client hears the whole list when a newer one changes it', async () => {
  await show(old, NS.bookmarkStorage);
  await ask(today, 'set', bookmark('a@rooms.lit', conference('autojoin="true"')));
  expect(
    (await all(old)).map(
      (message) =>
        message.getChild('event')?.getChild('items')?.getChild('item')?.getChild('storage')?.getChild('conference')
          ?.attrs.jid,
    ),
  ).toEqual(['a@rooms.lit']);
});

test('what an older client kept before the server knew of bookmarks is found by a newer one, and nothing else of it is lost', async () => {
  await world.store.perform({
    op: 'document.write',
    account: 'juliet@localhost' as never,
    space: NS.private,
    key: `${NS.bookmarkStorage} storage`,
    xml: list(
      '<conference jid="a@rooms.lit" autojoin="true"/><conference jid="@"/><url name="Page" url="http://page.lit"/>',
    ),
  });
  expect(await places()).toEqual(Array.from({ length: 3 }, () => 'a@rooms.lit true '));
  expect(
    String(
      (await ask(old, 'get', `<query xmlns="${NS.private}"><storage xmlns="${NS.bookmarkStorage}"/></query>`)).answer,
    ),
  ).toContain('<url name="Page" url="http://page.lit"/>');
});

test('nobody else reads them, whatever a client says: there may be passwords among them', async () => {
  await ask(
    today,
    'set',
    pubsub(
      `<publish node="${NS.bookmarks}"><item id="a@rooms.lit">${conference('autojoin="true"')}</item></publish>`
        + `<publish-options>${options({ access_model: 'open' })}</publish-options>`,
    ),
  );
  await world.account('romeo');
  const romeo = await world.connect('romeo', 'orchard');
  for (const node of [NS.bookmarks, NS.bookmarkStorage])
    expect((await ask(romeo, 'get', pubsub(`<items node="${node}"/>`), 'juliet@localhost')).errors).toEqual([
      'not-authorized',
      'presence-subscription-required',
    ]);
});

test("without bookmarks there is an empty node for newer clients: Dino 0.4 adds none to one that isn't there", async () => {
  const { answer } = await ask(today, 'get', pubsub(`<items node="${NS.bookmarks}"/>`));
  expect(answer.getChild('pubsub')?.getChild('items')?.toString()).toBe(`<items node="${NS.bookmarks}"/>`);
});

test("for older ones private storage has an empty list, and their node isn't there: clients expect both", async () => {
  expect(
    (await ask(old, 'get', `<query xmlns="${NS.private}"><storage xmlns="${NS.bookmarkStorage}"/></query>`)).answer
      .getChild('query')
      ?.getChild('storage')?.children,
  ).toEqual([]);
  expect((await ask(old, 'get', pubsub(`<items node="${NS.bookmarkStorage}"/>`))).errors).toEqual(['item-not-found']);
});

const rooms = (...names: string[]): string => names.map((name) => `<conference jid="${name}@rooms.lit"/>`).join('');
const everywhere = (...names: string[]): string[] =>
  Array.from({ length: 3 }, () => names.map((name) => `${name}@rooms.lit false `).join(', '));

async function startWith(limits: { items?: number; nodes?: number }): Promise<void> {
  await world.dispose();
  ({ world, juliet: today } = await meet({ limits }));
  old = today;
}

test.for([
  ['in private storage', writing],
  [
    'at the node',
    (content: string) => pubsub(`<publish node="${NS.bookmarkStorage}"><item>${list(content)}</item></publish>`),
  ],
] as const)('a list %s is kept whole, or refused and changes nothing', async ([, saving]) => {
  await startWith({ items: 2 });
  const errorsOf = async (content: string) => (await ask(old, 'set', saving(content))).errors;
  expect([await errorsOf(rooms('a', 'b')), await errorsOf(rooms('a', 'c'))]).toEqual([[], []]);
  expect(await errorsOf(rooms('c', 'd', 'e'))).toHaveLength(1);
  expect(await errorsOf(`${rooms('d')}<conference jid="@"/>`)).toEqual(['jid-malformed']);
  expect(await places()).toEqual(everywhere('a', 'c'));
});

test('a list is refused if its node would be one too many', async () => {
  await startWith({ nodes: 1 });
  await ask(today, 'set', pubsub('<create node="other"/>'));
  expect((await ask(old, 'set', writing(rooms('a')))).errors).toHaveLength(1);
});

test('an old list with more rooms than the node keeps loses none', async () => {
  await startWith({ items: 2 });
  const place = { account: 'juliet@localhost' as never, space: NS.private, key: `${NS.bookmarkStorage} storage` };
  const xml = list(rooms('a', 'b', 'c').replaceAll('"/>', '" autojoin="false"/>'));
  await world.store.perform({ op: 'document.write', ...place, xml });
  expect(await places()).toEqual([everywhere('a', 'b')[0], ...everywhere('a', 'b', 'c').slice(1)]);
});

test("an older client's own attributes and elements come back to it, beside a newer one's extensions", async () => {
  const pinned = '<pinned xmlns="urn:example"/>';
  const read = async () => String((await ask(old, 'get', writing(''))).answer.getChild('query')?.getChild('storage'));
  await ask(today, 'set', bookmark('A@rooms.lit', conference('', `<extensions>${pinned}</extensions>`)));
  const plain = '<conference jid="A@rooms.lit" autojoin="false"/>';
  const own = '<print_status>all</print_status><colour xmlns="urn:example">red</colour>';
  for (const entry of [plain.replace('/>', ` minimize="1">${own}</conference>`), plain]) {
    await ask(old, 'set', writing(entry));
    expect(await read()).toBe(list(entry));
    expect(String((await ask(today, 'get', pubsub(`<items node="${NS.bookmarks}"/>`))).answer)).toContain(pinned);
  }
});

test('a nick in the address of a room is kept as the nick', async () => {
  await ask(old, 'set', writing('<conference jid="a@rooms.lit/J"/>'));
  expect(await places()).toEqual(Array.from({ length: 3 }, () => 'a@rooms.lit false J'));
});

test('another document of the same namespace is no list, and removes no room', async () => {
  const other = `<query xmlns="${NS.private}"><folders xmlns="${NS.bookmarkStorage}">x</folders></query>`;
  for (const saving of [writing(rooms('a')), other]) await ask(old, 'set', saving);
  expect([await places(), String((await ask(old, 'get', other)).answer.getChild('query'))]).toEqual([
    everywhere('a'),
    other,
  ]);
});
