/** Calls the hooks of extensions. Which extension has which hook is worked out once. Not here: what there is to be told
 *  (feature.ts), stanzas that extensions may change (routing/intercept.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Feature, Host, PassedPresence, SubscriptionRequest } from './feature.ts';
import type { Task } from '../store/task.ts';
import type { Account, Resource } from '../state/resources.ts';

/** The host of the extensions, with its accounts. */
interface Surroundings extends Host {
  readonly accounts: ReadonlyMap<BareJid, Account>;
}

export class Extensions {
  readonly #host: Surroundings;
  /** The extensions that add elements to presence. */
  readonly completers: readonly Feature[];
  readonly #withPresenceHook: readonly Feature[];
  readonly #withMessageHook: readonly Feature[];
  readonly #withSubscriptionHook: readonly Feature[];

  constructor(host: Surroundings) {
    const { features } = host;
    this.#host = host;
    this.completers = features.filter(({ complete }) => complete !== undefined);
    this.#withPresenceHook = features.filter(({ passed }) => passed !== undefined);
    this.#withMessageHook = features.filter(({ reached }) => reached !== undefined);
    this.#withSubscriptionHook = features.filter(({ met }) => met !== undefined);
  }

  // With these getters, callers skip preparing an event for which no extension has a hook.
  get hasPresenceHooks(): boolean {
    return this.#withPresenceHook.length > 0;
  }

  get hasMessageHooks(): boolean {
    return this.#withMessageHook.length > 0;
  }

  get hasSubscriptionHooks(): boolean {
    return this.#withSubscriptionHook.length > 0;
  }

  /** Tells the extensions that presence was routed. */
  hasPassed(presence: PassedPresence): void {
    for (const feature of this.#withPresenceHook) feature.passed?.(this.#host, presence);
  }

  /** Tells the extensions that a message has reached an account.
   *  @param only the one client that it was for */
  hasReached(account: BareJid, message: Element, only?: Resource): void {
    if (!this.hasMessageHooks) return;
    const clients = [...(this.#host.accounts.get(account)?.resources.values() ?? [])];
    const reached = only === undefined ? { account, message, clients } : { account, message, clients, only };
    for (const feature of this.#withMessageHook) feature.reached?.(this.#host, reached);
  }

  /** The handling of a subscription request, with what the extensions add to it. */
  aroundRequest(request: SubscriptionRequest, handled: Task): Task {
    return this.#host.features.reduce((task, each) => each.subscribing?.(this.#host, request, task) ?? task, handled);
  }

  /** Tells the extensions that an account was removed. */
  wasRemoved(account: BareJid): void {
    for (const feature of this.#host.features) feature.removed?.(this.#host, account);
  }

  /** Tells the extensions that `seer` may now see the presence of `seen`. */
  haveMet(seer: BareJid, seen: BareJid): void {
    for (const feature of this.#withSubscriptionHook) feature.met?.(this.#host, { seer, seen });
  }
}
