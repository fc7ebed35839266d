/** What a server says of its parts when it starts. @module */
import { expect, test } from 'vitest';
import { memoryStore } from '../../src/stores/memory/memory.ts';
import { emptyStore, running } from './running.ts';

test.each([
  {
    what: 'says what a store of the first release does not keep',
    store: emptyStore,
    said: [expect.stringContaining('no message archives'), expect.stringContaining('no nodes')],
  },
  { what: 'says nothing of a store that keeps everything', store: memoryStore(), said: [] },
])('server: it $what (XEP-0313, XEP-0163)', async ({ store, said }) => {
  const { log } = await running(undefined, { store });
  expect(log.lines.map(({ sentence }) => sentence)).toEqual(said);
});
