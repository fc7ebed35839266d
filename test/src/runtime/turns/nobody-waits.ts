/** T14: nobody waits for a flood. Whatever others send, a question is answered after each of them has had a bounded
 *  share of the time, and what has been read and not worked on has a bound. Checked on the part of the runtime that
 *  shares the time (src/runtime/driver/shares.ts, intake.ts); servers that share it otherwise refute it. @module */
import * as fc from 'fast-check';
import { runProperty } from '../../../../properties/support/fast-check.ts';
import { shareMs, Shares, turnMs } from '../../../../src/runtime/driver/shares.ts';
import type { Loop, Sharer, Sharing } from '../../../../src/runtime/driver/shares.ts';
import { play, readSize } from './event-loop.ts';
import type { Flood } from './event-loop.ts';

export const nobodyWaits = {
  name: 'nobody waits for a flood',
  statement:
    'A question is answered after each other connection has had at most two shares of the time and two '
    + 'turns have passed, however much they send; and no connection has more than one read inside the process.',
  spec: ['T14', 'RFC 6120 §13.12'],
  bounds: '1 to 60 connections that never stop writing, 0.005 to 1 ms for each stanza',
} as const;

const floods: fc.Arbitrary<Flood> = fc.record({
  writers: fc.array(fc.integer({ min: 1, max: 20 * readSize }), { minLength: 1, maxLength: 60 }),
  costs: fc.array(fc.double({ min: 0.005, max: 1, noNaN: true }), { minLength: 1, maxLength: 5 }),
  askedIn: fc.integer({ min: 0, max: 20 }),
});

/** What is wrong with how the time is shared in one flood; undefined when nothing is. */
export function faultOf(
  flood: Flood,
  makeShares: (loop: Loop) => Sharing = (loop) => new Shares(loop),
): string | undefined {
  const { waitedMs, mostInside } = play(flood, makeShares);
  const others = flood.writers.length;
  // A share may end one stanza late, and a turn one share late.
  const longest = Math.max(...flood.costs);
  const bound = 2 * others * (shareMs + longest) + 4 * (turnMs + shareMs + longest) + 1;
  if (waitedMs > bound)
    return `the question waited ${waitedMs.toFixed(1)} ms behind ${others} others; ${bound.toFixed(1)} is the most`;
  if (mostInside > others * readSize)
    return `${mostInside} stanzas of ${others} others were read and waited; ${others * readSize} is the most`;
  return undefined;
}

/** Checks it over random floods.
 *  @returns the smallest that breaks it, and what is wrong; undefined when none does */
export async function checkNobodyWaits({
  runs,
  seed,
  makeShares,
}: {
  readonly runs: number;
  readonly seed: number;
  readonly makeShares?: (loop: Loop) => Sharing;
}): Promise<{ readonly flood: Flood; readonly fault: string } | undefined> {
  const { counterexample } = await runProperty(
    fc.property(floods, (flood) => faultOf(flood, makeShares) === undefined),
    { numRuns: runs, seed },
  );
  const [flood] = counterexample ?? [];
  return flood === undefined ? undefined : { flood, fault: faultOf(flood, makeShares) ?? '' };
}

const during = (loop: Loop, take: (sharer: Sharer) => void): Sharing => ({ now: () => loop.now(), take });

/** Ways to share the time that refute it. */
export const wrongShares: Readonly<Record<string, { readonly about: string; readonly make: (loop: Loop) => Sharing }>> =
  {
    greedy: {
      about: 'works on all that a socket has, before it looks at the next',
      make: (loop) => during(loop, (sharer) => void sharer.work(Infinity)),
    },
    stack: {
      about: 'goes on with whoever has worked last',
      make: (loop) => {
        const waiting: Sharer[] = [];
        const goOn = (): void => {
          const sharer = waiting.pop();
          if (sharer?.work(loop.now() + turnMs) === true) waiting.push(sharer);
          if (waiting.length > 0) loop.afterReading(goOn);
        };
        return during(loop, (sharer) => {
          if (waiting.length === 0) loop.afterReading(goOn);
          if (!waiting.includes(sharer)) waiting.unshift(sharer);
        });
      },
    },
  };
