/** A summary equals what a client shows that has seen every entry in order, whenever earlier ones were made. @module */
import { Readable } from 'node:stream';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { ArchiveIds } from '../../src/core/archive/ids.ts';
import { entryOf, type Entry } from '../../src/server/conversations/entries.ts';
import { summarize, type Summary } from '../../src/server/conversations/summary.ts';
import { juliet, romeo } from '../stores/fixtures.ts';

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
  const property = fc.asyncProperty(fc.array(step, { minLength: 10, maxLength: 30 }), async (steps) => {
    const entries: Entry[] = [];
    const shown: { id: number; from: string; isRetracted?: true; correction?: number }[] = [];
    let [readUpTo, displayed, known]: [number, string | undefined, Summary | undefined] = [0, undefined, undefined];
    for (const [index, { kind, from, back, isListed }] of steps.entries()) {
      const [id, target] = [index + 1, shown.at(-1 - back)];
      if (kind !== 'position') {
        const xml = `<message from="${from}" id="${id}">${contents[kind](target?.id ?? 0)}</message>`;
        entries.unshift(entryOf({ id, at: id, peer: romeo, xml }, juliet));
      } else if (target !== undefined && target.id > readUpTo) displayed = ids.idOf((readUpTo = target.id));
      if (kind === 'message') shown.push({ id, from });
      if (kind === 'marker' && from === juliet && target?.from === romeo) readUpTo = Math.max(readUpTo, target.id);
      if (kind === 'correction' && target?.from === from) target.correction = id;
      if (kind === 'retraction' && target?.from === from) target.isRetracted = true;
      if (!isListed) continue;
      known = await summarize(Readable.from(entries), { reader: juliet, ids, displayed, known });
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
