/** Asserts and counts what the plays of the two guarantees owe, and counts what is left out. @module */
import type { Ending } from '../../random/story/narrator.ts';
import type { Allowance } from '../../support/allowances.ts';
import { endingOfAssertion } from '../story.ts';
import { matchersOf } from './matchers.ts';
import type { Matchers } from './matchers.ts';
import { endingOf, nameOf } from './owed.ts';
import type { Kind, Owed, Subject } from './owed.ts';

/** The obligations of one property, counted by kind. One that is judged at several rests counts once. */
export class Obligations<Counted extends Kind> {
  readonly counts: Map<Counted, number>;
  readonly allowances = new Map<Allowance, number>();
  readonly #allowed = new Set<string>();
  readonly #judged = new Set<string>();
  #how = '';
  #last: Owed | undefined;

  constructor(...kinds: Counted[]) {
    this.counts = new Map(kinds.map((kind) => [kind, 0]));
  }

  /** Counts one obligation, and gives the assertions for it. */
  expect(kind: Counted, subject: Subject, actual: unknown): Matchers {
    const name = nameOf(kind, subject);
    if (!this.#judged.has(name)) this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1);
    this.#judged.add(name);
    return this.#assertion(kind, subject, actual);
  }

  /** Counts a case in which the judge demands nothing, or less than usual.
   *  @param about the ids and nicks that tell it from the others of its play */
  allow(allowance: Allowance, ...about: string[]): void {
    const name = [allowance, ...about].join(' ');
    if (!this.#allowed.has(name)) this.allowances.set(allowance, (this.allowances.get(allowance) ?? 0) + 1);
    this.#allowed.add(name);
  }

  /** Asserts that a list of faults is empty. That doesn't count, since a server that does nothing has none. */
  expectNone(kind: Kind, subject: Subject, actual: readonly string[]): void {
    this.#assertion(kind, subject, actual).toEqual([]);
  }

  /** The ending of a play that has thrown. An assertion throws at once, so it is that of the last obligation. */
  endingOf(error: unknown): Ending {
    const isAssertion = error instanceof Error && error.name === 'AssertionError';
    return isAssertion && this.#last !== undefined ? endingOf(this.#last) : endingOfAssertion(error);
  }

  #assertion(kind: Kind, subject: Subject, actual: unknown): Matchers {
    this.#last = { kind, subject, actual };
    return matchersOf(actual, `${nameOf(kind, subject)} ${this.#how}`.trim());
  }

  /** Forgets the last play, in which subjects had other meanings.
   *  @param how ends the message of each failure from now on */
  beginPlay(how = ''): void {
    this.#how = how;
    this.#last = undefined;
    this.#judged.clear();
    this.#allowed.clear();
  }
}

const ofMessages = ['arrivals', 'independent', 'each time', 'unchanged', 'once', 'not again', 'in order'] as const;

/** Those of the first guarantee, and of the second. */
export const delivery = new Obligations(...ofMessages, 'carbons', 'said in rooms', 'subscribed', 'at every client');
export const farewell = new Obligations('welcomes', 'goodbyes of rooms', 'echoes', 'own goodbyes', 'closing tags');
