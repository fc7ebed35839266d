/** Counts what an import takes and what it skips, and keeps its warnings. Not here: how that is printed
 *  (src/cli/commands/import.ts). @module */
import { detached } from '../core/xml/detached.ts';

/** What is counted, in the order of the report. Each has its plural with `s`. */
export const nouns = [
  'account',
  'contact',
  'subscription request',
  'vCard',
  'private document',
  'privacy list',
  'privacy rule',
  'offline message',
  'archived message',
  'PEP node',
  'PEP item',
  'room',
  'room affiliation',
  'room subscription',
  'room message',
  'key set',
  'node option',
  'other record',
] as const;

export type Noun = (typeof nouns)[number];

/** Things of one kind that were skipped for one reason. */
export interface Skipped {
  readonly noun: Noun;
  readonly reason: string;
  count: number;
  /** The first few that differ. */
  readonly examples: Set<string>;
}

const mostExamples = 5;

export class Tally {
  readonly imported = new Map<Noun, number>();
  /** What the operator has to know or do, each with all whom it concerns. */
  readonly warnings = new Map<string, Set<string>>();
  readonly #skipped = new Map<string, Skipped>();

  get skipped(): readonly Skipped[] {
    return [...this.#skipped.values()].sort((a, b) => nouns.indexOf(a.noun) - nouns.indexOf(b.noun));
  }

  add(noun: Noun, count = 1): void {
    if (count > 0) this.imported.set(noun, (this.imported.get(noun) ?? 0) + count);
  }

  /** @param text whole sentences; with subjects it ends with a colon, and the report lists them below it */
  warn(text: string, subject?: string): undefined {
    const subjects = this.warnings.getOrInsertComputed(text, () => new Set());
    if (subject !== undefined) subjects.add(detached(subject.slice(0, 200)));
  }

  /** @param reason a fixed phrase; what varies belongs in `example`, so that the report stays short */
  skip(noun: Noun, reason: string, example: string): undefined {
    const key = `${noun} ${reason}`;
    const skipped = this.#skipped.getOrInsertComputed(key, () => ({ noun, reason, count: 0, examples: new Set() }));
    skipped.count += 1;
    if (skipped.examples.size < mostExamples) skipped.examples.add(detached(example.slice(0, 200)));
  }
}
