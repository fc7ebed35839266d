/** The pages of one browser tab share a storage, and may have different users. @module */
import { afterEach, expect, test, vi } from 'vitest';
import { Network } from './network.ts';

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
  vi.stubGlobal('addEventListener', (_: string, listener: typeof hide) => (hide = listener));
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
  return { visit, received };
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
