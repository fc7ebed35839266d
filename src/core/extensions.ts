/** Extensions that are told what happens: who is told of what is worked out once. Not here: what there is to be told (feature.ts), stanzas that extensions may change
 *  (routing/intercept.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../machines/vocabulary.ts';
import type { Feature, Host, PassedPresence } from './feature.ts';
import type { Account, Resource } from './resources.ts';

/** Where the extensions run. */
interface Surroundings extends Host {
  readonly accounts: ReadonlyMap<BareJid, Account>;
}

export class Extensions {
  readonly #host: Surroundings;
  /** Those that add something to presence. */
  readonly completers: readonly Feature[];
  readonly #witnesses: readonly Feature[];
  readonly #heralds: readonly Feature[];
  readonly #introduced: readonly Feature[];

  constructor(host: Surroundings) {
    const { features } = host;
    this.#host = host;
    this.completers = features.filter(({ complete }) => complete !== undefined);
    this.#witnesses = features.filter(({ passed }) => passed !== undefined);
    this.#heralds = features.filter(({ reached }) => reached !== undefined);
    this.#introduced = features.filter(({ met }) => met !== undefined);
  }

  // Whoever finds out something that nobody wants to hear does so for nothing.
  get hearOfPresence(): boolean {
    return this.#witnesses.length > 0;
  }

  get hearOfMessages(): boolean {
    return this.#heralds.length > 0;
  }

  get hearOfMeetings(): boolean {
    return this.#introduced.length > 0;
  }

  /** Presence has been passed on. */
  hasPassed(presence: PassedPresence): void {
    for (const feature of this.#witnesses) feature.passed?.(this.#host, presence);
  }

  /** A message has reached an account.
   *  @param only the one client that it was for */
  hasReached(account: BareJid, message: Element, only?: Resource): void {
    if (!this.hearOfMessages) return;
    const clients = [...this.#host.accounts.get(account)?.resources.values() ?? []];
    const reached = only === undefined ? { account, message, clients } : { account, message, clients, only };
    for (const feature of this.#heralds) feature.reached?.(this.#host, reached);
  }

  /** An account is no more. */
  wasRemoved(account: BareJid): void {
    for (const feature of this.#host.features) feature.removed?.(this.#host, account);
  }

  /** Somebody may see an account that he did not see before. */
  haveMet(seer: BareJid, seen: BareJid): void {
    for (const feature of this.#introduced) feature.met?.(this.#host, { seer, seen });
  }
}
