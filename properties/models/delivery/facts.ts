/** What happens in one step, as short sentences under their subjects. The sentences of one subject have an order; those
 *  of different subjects have none. @module */
import { bareOf } from '../../../src/judges/presence.ts';
import { shortName } from '../../simulator/dialogue.ts';
import type { ModelRun } from '../run.ts';

type Name = Readonly<Partial<Record<'type' | 'id' | 'condition', string | undefined>>>;

export const nameOf = ({ type = 'normal', id, condition }: Name): string => [type, id, condition].join(' ').trim();

/** Errors have no order, nor have the copies of what is sent or stored. All else keeps the order of its sender. */
export const subjectOf = (place: string, message: Name, isOrdered = true): string =>
  isOrdered && message.type !== 'error' ? place : `${place} (${message.id})`;

/** Where a client's reading of a message is noted. */
export function readingOf(facts: Facts, client: string, how: string, message: Name): string {
  const isStored = facts.of(`${bareOf(client)} stores`).includes(nameOf(message));
  return subjectOf(`${client} reads`, message, how !== 'sent' && !isStored);
}

export class Facts {
  readonly #sentences = new Map<string, string[]>();
  readonly #choices = new Map<string, readonly string[]>();

  add(subject: string, ...sentences: readonly string[]): void {
    this.#sentences.set(subject, [...this.of(subject), ...sentences]);
  }

  /** At least one of these sentences is true of the subject, and no other. */
  allow(subject: string, sentences: readonly string[]): void {
    this.#choices.set(subject, sentences);
  }

  of(subject: string): readonly string[] {
    return this.#sentences.get(subject) ?? [];
  }

  /** Compares what has happened with these facts.
   *  @param isOpen whether the model says nothing of a subject */
  judge(run: ModelRun, actual: Facts, isOpen: (subject: string) => boolean): void {
    for (const subject of new Set([...this.#sentences.keys(), ...this.#choices.keys(), ...actual.#sentences.keys()])) {
      if (isOpen(subject)) continue;
      const [found, choices] = [actual.of(subject), this.#choices.get(subject)];
      const isAllowed = found.length > 0 && found.every((sentence) => choices?.includes(sentence));
      run.expect(shortName(subject), found, isAllowed ? found : (choices ?? this.of(subject)));
    }
  }
}
