/** A summary equals what a client shows that has seen every entry in order, whenever earlier ones were made. @module */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ArchiveIds } from '../../../src/core/archive/ids.ts';
import { entriesOf } from '../../../src/server/conversations/entries.ts';
import { summarize, type Summary } from '../../../src/server/conversations/summary.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { create, juliet, romeo } from '../../src/stores/fixtures.ts';

const ids = new ArchiveIds('secret', juliet);
const contents = {
  message: () => '<body>text</body>',
  marker: (id: number) => `<displayed xmlns="urn:xmpp:chat-markers:0" id="${id}"/>`,
  correction: (id: number) => `<body>text</body><replace xmlns="urn:xmpp:message-correct:0" id="${id}"/>`,
  retraction: (id: number) => `<retract xmlns="urn:xmpp:message-retract:1" id="${id}"/>`,
};
const step = fc.record({
  kind: fc.constantFrom('message', 'message', 'message', 'marker', 'correction', 'retraction', 'position'),
  from: fc.constantFrom(juliet, romeo, romeo),
  back: fc.nat(3),
  isListed: fc.boolean(),
});

test('a summary does not depend on when the conversation was listed before', async () => {
  const property = fc.property(fc.array(step, { minLength: 10, maxLength: 30 }), async (steps) => {
    const store = memoryStore();
    await create(store.perform);
    const shown: { id: number; from: string; isRetracted?: true; correction?: number }[] = [];
    let [readUpTo, displayed, known]: [number, string | undefined, Summary | undefined] = [0, undefined, undefined];
    let count = 0;
    for (const { kind, from, back, isListed } of steps) {
      const target = shown.at(-1 - back);
      // The store numbers its entries from 1, since they have no time.
      const id = kind === 'position' ? 0 : (count += 1);
      if (kind !== 'position') {
        const xml = `<message from="${from}" id="${id}">${contents[kind](target?.id ?? 0)}</message>`;
        await store.perform({ op: 'archive.append', entries: [{ owner: juliet, at: 0, peer: romeo, xml }] });
      } else if (target !== undefined && target.id > readUpTo) displayed = ids.idOf((readUpTo = target.id));
      if (kind === 'message' || (kind === 'correction' && target?.from !== from)) shown.push({ id, from });
      if (kind === 'marker' && from === juliet && target?.from === romeo) readUpTo = Math.max(readUpTo, target.id);
      if (kind === 'correction' && target?.from === from) target.correction = id;
      if (kind === 'retraction' && target?.from === from) target.isRetracted = true;
      if (!isListed) continue;
      const entries = entriesOf({ store, secret: 'secret' }, { owner: juliet });
      known = await summarize(entries, { reader: juliet, ids, displayed, known });
      const left = shown.filter(({ isRetracted }) => !isRetracted);
      const [unread, last] = [left.filter((each) => each.from === romeo && each.id > readUpTo), left.at(-1)];
      expect([known.unread, known.last?.id, known.last?.correction]).toEqual([
        unread.length,
        last?.id,
        last?.correction,
      ]);
    }
  });
  await fc.assert(property, { seed: 333, numRuns: 150 });
});
