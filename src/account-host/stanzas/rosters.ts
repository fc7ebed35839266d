/** Asks the embedder for rosters. A lookup serves only those who have asked before it began, since an older answer
 *  could show a user to a subscriber whom she has removed. Spec: RFC 6121 §4.3.2. @module */
import type { HubClock } from '../../hub/platform.ts';
import { isPromise } from '../store-queue.ts';
import { bareOf } from './address.ts';
import type { StanzaHostContact, StanzaHostOptions } from './api.ts';
import type { Sessions } from './session.ts';
import type { XmlElement } from '../../../machines/stanzas/element.ts';

export type Roster = readonly StanzaHostContact[];

/** How long an open lookup holds up the next one of the same roster. */
const PATIENCE_MS = 1_000;

/** A lookup that is open, and the next one, which all who ask meanwhile share. */
interface Lookup {
  next?: { readonly answer: Promise<Roster>; begin(): void } | undefined;
}

const hasDirection = ({ subscription }: StanzaHostContact, direction: 'to' | 'from'): boolean =>
  subscription === direction || subscription === 'both';

export const contactsWith = (roster: Roster, direction: 'to' | 'from'): string[] =>
  roster.flatMap((contact) => (hasDirection(contact, direction) ? bareOf(contact.jid) : []));

/** Nearly each entry is in lower case already, which spares most probes the slower search. */
export const contactIn = (roster: Roster, bare: string): StanzaHostContact | undefined =>
  roster.find(({ jid }) => jid === bare) ?? roster.find(({ jid }) => bareOf(jid) === bare);

export const isSubscriber = (contact: StanzaHostContact | undefined): boolean =>
  contact !== undefined && hasDirection(contact, 'from');

export class Rosters {
  readonly #options: Pick<StanzaHostOptions<XmlElement>, 'rosterOf' | 'cachesRosters'>;
  readonly #clock: HubClock;
  readonly #sessions: Sessions;
  readonly #open = new Map<string, Lookup>();
  /** With `cachesRosters`, of users who have sessions. An entry without a roster awaits its lookup. */
  readonly #cache = new Map<string, { roster?: Roster }>();

  constructor(options: StanzaHostOptions<XmlElement>, clock: HubClock, sessions: Sessions) {
    [this.#options, this.#clock, this.#sessions] = [options, clock, sessions];
  }

  of(user: string): Roster | PromiseLike<Roster> {
    const [cached, open] = [this.#cache.get(user)?.roster, this.#open.get(user)];
    if (cached !== undefined || open === undefined) return cached ?? this.#lookUp(user);
    if (open.next === undefined) {
      let begin = (): void => {};
      const answer = new Promise<Roster>((done, fail) => {
        begin = () => void new Promise<Roster>((resolve) => resolve(this.of(user))).then(done, fail);
      });
      open.next = { answer, begin };
    }
    return open.next.answer;
  }

  /** Drops what is cached of a user, and what an open lookup would add. */
  forget(user: string): void {
    this.#cache.delete(user);
  }

  #lookUp(user: string): Roster | PromiseLike<Roster> {
    const entry: { roster?: Roster } = {};
    if (this.#options.cachesRosters === true && this.#sessions.has(user)) this.#cache.set(user, entry);
    const given = this.#options.rosterOf?.(user) ?? [];
    if (!isPromise(given)) return (entry.roster = given);
    const lookup: Lookup = {};
    const end = (): void => {
      if (this.#open.get(user) !== lookup) return;
      this.#open.delete(user);
      this.#clock.clearTimeout(timer);
      lookup.next?.begin();
    };
    const timer = this.#clock.setTimeout(end, PATIENCE_MS);
    this.#open.set(user, lookup);
    const answer = Promise.resolve(given);
    answer.then((roster) => ((entry.roster = roster), end()), end);
    return answer;
  }
}
