/** `waystate/guarantees` with a program's own stores and extensions. @module */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { assertProperty, clientHistories, fc, guarantees, playHistory } from '../../../properties/guarantees/index.ts';
import type { GuaranteeOptions, PlayHistoryOptions } from '../../../properties/guarantees/index.ts';
import { memoryStore, wrapStore } from '../../../src/index.ts';
import type { Store } from '../../../src/index.ts';

const [juliet, romeo] = ['juliet@verona.test/phone', 'romeo@verona.test/phone'];
const message = { by: juliet, does: 'message', to: 'romeo@verona.test', type: 'chat', content: 'text' };

/** The messages that Romeo reads after he was away, and after a restart. */
async function storedFor(options: PlayHistoryOptions): Promise<unknown[]> {
  const rounds = [[{ by: romeo, does: 'close' }], [message], [{ by: 'verona.test', does: 'stop' }]];
  const { sessions } = await playHistory({ traits: {}, rounds }, options);
  const read = sessions.flatMap((session) => (session.client === romeo ? session.read : []));
  return read.filter(({ name }) => name === 'message').map(({ attrs }) => attrs.id);
}

/** A store of a program, which notes what it is asked. */
function basicStore(asked: string[] = []): Store {
  const inner: Store = memoryStore();
  const perform: Store['perform'] = (request) => (asked.push(request.op), inner.perform(request));
  return { contract: 1, perform, close: async () => void asked.push('close') };
}

test.for(guarantees)('a store of a program is asked, and closed: $statement', async ({ check }) => {
  const asked: string[] = [];
  let opened = 0;
  await check({ runs: 5, store: () => ((opened += 1), basicStore(asked)) });
  expect(asked).toContain('account.read');
  expect(asked.filter((op) => op === 'close')).toHaveLength(opened);
});

test('a store that forgets messages fails with a story', async () => {
  const store = () =>
    wrapStore(basicStore(), (request, next) => (request.op === 'offline.append' ? 'stored' : next(request)));
  await expect(guarantees[0].check({ store })).rejects.toThrow(/✗ .* was owed message m\d+, and it never came/);
});

test('the sweep finds an extension that drops calls for a busy user, and its path plays that again', async () => {
  const extensions: GuaranteeOptions['extensions'] = (busy = new Set<string | undefined>()) => [
    {
      name: 'quiet',
      stanza(_, { stanza, from, to }) {
        if (stanza.getChildText('show') === 'dnd') busy.add(from.bare);
        return stanza.getChild('propose') && busy.has(to?.bare) ? null : undefined;
      },
    },
  ];
  const story = /1 {2}Romeo becomes available \(busy\)[^]*2 {2}Juliet writes m1 to Romeo \(call\)[^]*never came/;
  const { message } = (await guarantees[0].check({ extensions, runs: 1 }).catch((error: unknown) => error)) as Error;
  expect(message).toMatch(story);
  const path = /path: '(.*)'/.exec(message)?.[1] ?? '';
  await expect(guarantees[0].check({ extensions, seed: 1, path })).rejects.toThrow(story);
});

test('simulated time waits for the real I/O of a store and of an extension', async () => {
  const store = async () => wrapStore(memoryStore(), async (request, next) => sleep(2, await next(request)));
  expect(await storedFor({ store, extensions: [{ name: 'slow', stanza: () => sleep(200) }] })).toEqual(['m1']);
});

test('an extension that never answers runs into its timeout', async () => {
  const stanza = () => new Promise<void>(() => {});
  expect(await storedFor({ extensions: [{ name: 'stuck', stanzaTimeoutMs: 10, stanza }] })).toEqual([]);
});

test('the story has the error that an extension has thrown', async () => {
  const stanza = (): never => {
    throw new Error('out of ink');
  };
  const arrives = fc.property(fc.constant([{ name: 'broken', stanza }]), async (extensions) => {
    expect(await storedFor({ extensions })).toEqual(['m1']);
  });
  await expect(assertProperty(arrives, { seed: 1 })).rejects.toThrow(/never came\.\n {2}logged: .*out of ink/);
});

test('a function makes the extensions anew for both servers, and for a restart', async () => {
  let starts = 0;
  await storedFor({ extensions: () => [{ name: `start ${(starts += 1)}` }] });
  expect(starts).toBe(3);
});

test('checks that are started together count only their own obligations', async () => {
  const check = () => guarantees[1].check({ runs: 1 });
  const alone = await check();
  expect(await Promise.all([check(), check()])).toEqual([alone, alone]);
});

test('a property of one’s own over the histories shrinks to a story', async () => {
  const nobodyWrites = fc.property(clientHistories(), async (history) => {
    await playHistory(history, { atRest: ({ messages }) => expect(messages.map(({ id }) => id)).toEqual([]) });
  });
  await expect(assertProperty(nobodyWrites, { seed: 1 })).rejects.toThrow(/ 1 .* writes m1 [^]*“m1” was not owed/);
});

const shared = memoryStore();

test.for<[string, object, string]>([
  ['a store in place of a function', { store: shared }, 'store must be a function'],
  ['one store for all servers', { store: () => shared }, 'store must be a function'],
  ['a store without a contract', { store: () => ({ perform() {}, close() {} }) }, 'The store is neither built in'],
  ['one extension in place of a list', { extensions: { name: 'mine' } }, 'extensions must be a list'],
  ['a plugin in place of its file', { plugins: [{ start() {} }] }, 'plugins must be a list of files'],
  ['a misspelt option', { extension: [] }, '"extension" is none of the options'],
  ['no history', { runs: 0 }, 'runs is 0'],
])('%s is refused before any history', async ([, options, complaint]) => {
  await expect(guarantees[0].check(options as GuaranteeOptions)).rejects.toThrow(new RegExp(`^${complaint}`));
});

test('an arbitrary in place of a property is refused with the cure', async () => {
  await expect(assertProperty(fc.nat() as never)).rejects.toThrow('Make one with fc.property');
});
