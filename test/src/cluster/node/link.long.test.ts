/** The link between two nodes, over a transport that does its worst. @module */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { Link } from '../../../../src/cluster/node/link.ts';
import type { Envelope } from '../../../../src/cluster/node/envelope.ts';

const parcelOf = (text: string): Envelope => ['barred', text as BareJid];

/** Carries everything until neither side has anything to say. */
function heal(a: Link, b: Link): Envelope[] {
  const arrived: Envelope[] = [];
  for (let ticks = 0; ticks < 100 && !(a.isIdle && b.isIdle); ticks += 1) {
    for (const frame of a.flush()) arrived.push(...b.receive(frame));
    for (const frame of b.flush()) a.receive(frame);
    for (const link of [a, b]) link.tick();
  }
  return arrived;
}

test('envelopes arrive once and in order, whichever frames are lost, doubled or overtaken (THEOREMS T11)', async () => {
  const deed = fc.tuple(fc.constantFrom('send', 'tick', 'carry', 'double', 'lose'), fc.nat());
  await fc.assert(
    fc.property(fc.array(deed, { minLength: 20, maxLength: 80 }), (deeds) => {
      const [a, b] = [new Link(), new Link()];
      const [sent, arrived]: [Envelope[], Envelope[]] = [[], []];
      const underWay: (readonly [Link, string])[] = [];
      for (const [what, number] of deeds) {
        const at = number % underWay.length;
        const [to, frame = ''] = underWay[at] ?? [];
        if (what === 'send') {
          const envelope = parcelOf(String(sent.length).padEnd(number % 16 === 0 ? 200_000 : 0));
          sent.push(envelope);
          a.send(envelope);
        }
        if (what === 'tick') for (const link of [a, b]) link.tick();
        if (what === 'carry' || what === 'double') arrived.push(...(to?.receive(frame) ?? []));
        if (what === 'carry' || what === 'lose') underWay.splice(at, 1);
        underWay.push(...a.flush().map((each) => [b, each] as const), ...b.flush().map((each) => [a, each] as const));
      }
      expect([...arrived, ...heal(a, b)]).toEqual(sent);
      expect([a.isIdle, b.isIdle]).toEqual([true, true]);
    }),
    { seed: 198, numRuns: 200 },
  );
});

test.each(['', 'x'])(
  'a long envelope is cut between characters, so UTF-8 carries each frame (%j before them)',
  (shift) => {
    const [a, b] = [new Link(), new Link()];
    const envelope = parcelOf(shift + '🌹'.repeat(150_000));
    a.send(envelope);
    const frames = a.flush();
    expect(Math.max(...frames.map(({ length }) => length))).toBeLessThanOrEqual(100_000);
    expect(frames.flatMap((frame) => b.receive(Buffer.from(frame).toString()))).toEqual([envelope]);
  },
);

test('only so much is under way to a node that says nothing, and senders are told', () => {
  const [a, b] = [new Link(), new Link()];
  a.send(parcelOf('x'.repeat(5_000_000)));
  expect(a.flush().join('').length).toBeLessThan(2_200_000);
  expect(a.isCongested).toBe(true);
  expect(heal(a, b)).toHaveLength(1);
  expect(a.isCongested).toBe(false);
});

test.each(['', 'hello', '1 1 0 .[]'])('%j is refused in a sentence, and the line goes on', (frame) => {
  const link = new Link();
  expect(() => link.receive(frame)).toThrow("a node has sent a frame that can't be read");
  expect(link.receive('1 0 .[["taken",0,1]]')).toEqual([['taken', 0, 1]]);
});

test('what is unacknowledged is told in whole envelopes', () => {
  const [a, b] = [new Link(), new Link()];
  a.send(parcelOf('x'.repeat(100_000)));
  b.receive(a.flush()[0] ?? '');
  for (const frame of b.flush()) a.receive(frame);
  a.send(parcelOf('under way'));
  a.flush();
  a.send(parcelOf('waiting'));
  expect(a.unacknowledged()).toEqual([parcelOf('under way'), parcelOf('waiting')]);
});
