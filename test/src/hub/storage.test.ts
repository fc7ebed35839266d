/** The pages of one browser tab share a storage, and may have different users. @module */
import { afterEach, expect, test, vi } from 'vitest';
import { codeOf, Network } from './network.ts';

afterEach(() => void vi.unstubAllGlobals());

/** On each page its user writes one message to Romeo: the page's number. An `offline` page never connects, and one that
 *  is `cut` loses its socket before she writes. */
type Page = `${'juliet' | 'nurse'} ${'offline' | 'cut' | 'online'}`;

async function tabWith(items = new Map<string, string>()) {
  const net = new Network();
  const [romeo] = await net.connect('romeo');
  const storage = {
    getItem: (key: string) => items.get(key) ?? null,
    setItem: (key: string, text: string) => void items.set(key, text),
    removeItem: (key: string) => void items.delete(key),
  };
  let hide: (event: { persisted: boolean }) => void = () => {};
  vi.stubGlobal('addEventListener', (type: string, listener: typeof hide) => type === 'pagehide' && (hide = listener));
  async function visit(page: Page, text: string): Promise<void> {
    const [user = '', line] = page.split(' ');
    const tab = net.open(user, { storage });
    tab.wire.isDead = line === 'offline';
    await net.settle();
    if (line === 'cut') await net.cut(tab);
    void tab.client.send({ user: 'romeo' }, text);
    await net.settle();
    hide({ persisted: false });
  }
  const received = () => romeo.events.flatMap((e) => (e.type === 'message' ? `${e.from?.user} ${e.message}` : []));
  return { visit, received, errors: net.errors };
}

test.each<[Page[], string[]]>([
  [['juliet offline', 'nurse online'], ['nurse 2']],
  [['juliet cut', 'nurse online'], ['nurse 2']],
  [
    ['juliet cut', 'juliet online'],
    ['juliet 1', 'juliet 2'],
  ],
  [
    ['juliet cut', 'nurse offline', 'juliet online'],
    ['juliet 1', 'juliet 3'],
  ],
  [
    ['juliet cut', 'nurse offline', 'nurse offline', 'juliet online'],
    ['juliet 1', 'juliet 4'],
  ],
])('a message is sent only in the name of its writer: %j', async (pages, expected) => {
  const { visit, received } = await tabWith();
  for (const [index, page] of pages.entries()) await visit(page, String(index + 1));
  expect(received()).toEqual(expected);
});

test.each<[Page, object[]]>([
  ['juliet offline', [{ code: 'closed', uncertain: false }]],
  ['juliet cut', []],
])('after %s, the next page is told of a dropped request, but never what another user wrote', async (page, told) => {
  const { visit, errors } = await tabWith();
  await visit(page, 'private');
  await visit('nurse online', 'hello');
  expect(errors.map((error) => ({ ...(error as object) }))).toEqual(told);
});

test('requests without a user are not taken from the storage, but a program may restore them', async () => {
  const net = new Network();
  const juliet = net.open('juliet');
  void juliet.client.send({ user: 'romeo' }, 'typed by juliet');
  const saved = juliet.client.stop();
  const { visit, received } = await tabWith(new Map([['waystate-client', saved]]));
  await visit('nurse online', 'typed by the nurse');
  expect(received()).toEqual(['nurse typed by the nurse']);
  const [romeo] = await net.connect('romeo');
  net.open('juliet', { restore: saved });
  await net.settle();
  expect(romeo.messages).toEqual(['typed by juliet']);
});

/** The pages of one tab, each of which can be left and shown again. */
function pagesOf(net: Network, items = new Map<string, string>()) {
  const storage = {
    getItem: (key: string) => items.get(key) ?? null,
    setItem: (key: string, text: string) => void items.set(key, text),
    removeItem: (key: string) => void items.delete(key),
  };
  return (user: string) => {
    const listeners: Record<string, (event: object) => void> = {};
    vi.stubGlobal('addEventListener', (type: string, listener: () => void) => (listeners[type] = listener));
    const fire = (type: string) => () => listeners[type]!({ persisted: true });
    return Object.assign(net.open(user, { storage }), { leave: fire('pagehide'), show: fire('pageshow') });
  };
}

test.each([
  ['juliet', ['juliet first', 'juliet second', 'juliet back'], 'done'],
  ['nurse', ['nurse second', 'nurse back'], 'closed'],
])('a link to a page of %s, and the back button', async (user, expected, code) => {
  const net = new Network();
  const [romeo] = await net.connect('romeo');
  const open = pagesOf(net);
  const first = open('juliet');
  await net.settle();
  await net.cut(first);
  const unconfirmed = codeOf(first.client.send({ user: 'romeo' }, 'first'));
  first.leave();
  const second = open(user);
  await net.settle();
  await net.cut(second);
  void second.client.send({ user: 'romeo' }, 'second');
  second.leave();
  // The tab's cookie is now that of the last user.
  const { accept } = net.hub;
  net.hub.accept = (_, socket) => accept(user, socket);
  first.show();
  void first.client.send({ user: 'romeo' }, 'back');
  await net.settle();
  const received = romeo.events.flatMap((e) => (e.type === 'message' ? `${e.from?.user} ${e.message}` : []));
  expect([received, await unconfirmed, net.hub.connectionsOf(user).length]).toEqual([expected, code, 1]);
});

test('two copies of a storage send what it holds once, and then go their own ways', async () => {
  const handled: string[] = [];
  const net = new Network({ onMessage: ({ message }) => handled.push(message), heartbeat: 10_000 });
  const items = new Map<string, string>();
  const page = pagesOf(net, items)('juliet');
  await net.settle();
  await net.cut(page);
  void page.client.send('server', 'saved');
  page.leave();
  for (const name of ['one', 'two']) {
    const { client } = pagesOf(net, new Map(items))('juliet');
    void client.send('server', name);
    await net.settle();
    void client.close();
    await net.advance(10_000);
  }
  expect(handled).toEqual(['saved', 'one', 'two']);
});

test('a storage that holds something else is reported, and the client begins anew', async () => {
  const net = new Network();
  const page = pagesOf(net, new Map([['waystate-client', '{']]))('juliet');
  await net.settle();
  expect([page.heard()[0], net.errors]).toEqual(['connected', [expect.any(SyntaxError)]]);
});
