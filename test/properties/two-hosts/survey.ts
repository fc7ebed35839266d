/** Plays many histories, and shrinks the first of each kind of failure. @module */
import * as fc from 'fast-check';
import { draw } from '../../../properties/support/fast-check.ts';
import { firstLoss } from './callbacks.ts';
import { firstDifference } from './compare.ts';
import type { Failure } from './compare.ts';
import { describeAct, history } from './history.ts';
import type { Act } from './history.ts';

/** @param seed for what else it draws */
export type Property = (acts: readonly Act[], seed: number) => Promise<Failure | undefined>;

export const properties = {
  hosts: (acts) => firstDifference(acts),
  callbacks: (acts, seed) => firstLoss(acts, seed),
} satisfies Record<string, Property>;

const BATCH = 500;

export async function failuresOf(property: Property, runs: number, seed: number) {
  const kinds = new Map<string, { count: number; text: string }>();
  for (let done = 0; done < runs; done += BATCH) {
    const options = { numRuns: Math.min(BATCH, runs - done), seed: seed * 1_000 + done / BATCH, unbiased: true };
    for (const [acts, own] of draw(fc.tuple(history, fc.nat()), options)) {
      const failure = await property(acts, own);
      if (failure === undefined) continue;
      const kind = kinds.get(failure.kind) ?? { count: 0, text: await shrunk(property, acts, own, failure) };
      kinds.set(failure.kind, { ...kind, count: kind.count + 1 });
    }
  }
  return [...kinds.values()].sort((one, other) => other.count - one.count);
}

async function shrunk(property: Property, all: readonly Act[], seed: number, first: Failure): Promise<string> {
  let [acts, failure] = [all.slice(0, first.at + 1), first];
  for (let at = acts.length - 1; at >= 0; at -= 1) {
    const found = await property(acts.toSpliced(at, 1), seed);
    if (found?.kind === first.kind) [acts, failure] = [acts.toSpliced(at, 1), found];
  }
  return [`${failure.kind} (own seed ${seed})`, ...acts.map((act) => `  ${describeAct(act)}`), failure.text].join('\n');
}
