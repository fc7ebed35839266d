/** Tracks which IQ requests to other servers are answered. Each gets one answer, although an answer may arrive twice
 *  after a broken connection, or after the request was given up. Spec: RFC 6120 §8.2.3, XEP-0198 §4. Not here: when a
 *  request is given up (repetition.ts). @module */
import type { Element } from 'ltx';
import { Recent } from '../../support/recent.ts';

/** The most answered requests that are remembered. */
const MOST_REMEMBERED = 1_000;

/** The recently answered requests. */
export class Answers {
  readonly #had = new Recent<true>(MOST_REMEMBERED);
  readonly #expected = new Map<string, () => void>();

  /** Takes the answer to a request of a link's own, which goes to nobody else.
   *  @returns stops expecting it */
  expect({ from, to, id }: Record<'from' | 'to' | 'id', string>, answered: () => void): () => void {
    const key = keyOf(from, to, id);
    this.#expected.set(key, answered);
    return () => void this.#expected.delete(key);
  }

  /** Notes an outgoing stanza. A new request with the same `id` gets a new answer. */
  ask(stanza: Element): void {
    if (isRequest(stanza)) this.#had.take(keyOf(stanza.attrs.from, stanza.attrs.to, stanza.attrs.id));
  }

  /** Marks a request as given up.
   *  @returns whether it has had no answer */
  giveUp({ attrs: { from, to, id } }: Element): boolean {
    return this.#settle(keyOf(from, to, id));
  }

  /** Notes a stanza from another server.
   *  @returns whether it is to be taken: a second answer is not */
  isWanted({ name, attrs: { type, from, to, id } }: Element): boolean {
    if (name !== 'iq' || (type !== 'result' && type !== 'error')) return true;
    const key = keyOf(to, from, id);
    const answered = this.#expected.get(key);
    if (answered === undefined) return this.#settle(key);
    this.#expected.delete(key);
    answered();
    return false;
  }

  #settle(key: string): boolean {
    const isFirst = !this.#had.has(key);
    if (isFirst) this.#had.set(key, true);
    return isFirst;
  }
}

/** Whether a stanza asks for an answer. */
export const isRequest = ({ name, attrs: { type } }: Element): boolean =>
  name === 'iq' && (type === 'get' || type === 'set');

const keyOf = (asker = '', asked = '', id = ''): string => `${asker} ${asked} ${id}`;
