/** Calls the hooks of extensions. Which extension has which hook is worked out once. Not here: what there is to be told
 *  (feature.ts), stanzas that extensions may change (routing/intercept.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../machines/vocabulary.ts';
import type { Feature, Host, PassedPresence } from './feature.ts';
import type { Account, Resource } from './resources.ts';

/** The host of the extensions, with its accounts. */
interface Surroundings extends Host {
  readonly accounts: ReadonlyMap<BareJid, Account>;
}

export class Extensions {
  readonly #host: Surroundings;
  /** The extensions that add elements to presence. */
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

  // With these getters, callers skip preparing an event for which no extension has a hook.
  get hearOfPresence(): boolean {
    return this.#witnesses.length > 0;
  }

  get hearOfMessages(): boolean {
    return this.#heralds.length > 0;
  }

  get hearOfMeetings(): boolean {
    return this.#introduced.length > 0;
  }

  /** Tells the extensions that presence was routed. */
  hasPassed(presence: PassedPresence): void {
    for (const feature of this.#witnesses) feature.passed?.(this.#host, presence);
  }

  /** Tells the extensions that a message has reached an account.
   *  @param only the one client that it was for */
  hasReached(account: BareJid, message: Element, only?: Resource): void {
    if (!this.hearOfMessages) return;
    const clients = [...this.#host.accounts.get(account)?.resources.values() ?? []];
    const reached = only === undefined ? { account, message, clients } : { account, message, clients, only };
    for (const feature of this.#heralds) feature.reached?.(this.#host, reached);
  }

  /** Tells the extensions that an account was removed. */
  wasRemoved(account: BareJid): void {
    for (const feature of this.#host.features) feature.removed?.(this.#host, account);
  }

  /** Tells the extensions that `seer` may now see the presence of `seen`. */
  haveMet(seer: BareJid, seen: BareJid): void {
    for (const feature of this.#introduced) feature.met?.(this.#host, { seer, seen });
  }
}
