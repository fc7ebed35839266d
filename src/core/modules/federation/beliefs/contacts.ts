/** Checks of contacts in other domains: which of their resources an account's clients believe to be available, and
 *  whether that is so. Spec: RFC 6121 §4.3, §4.6.6, THEOREMS T17. Not here: when (domain-check.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { isSubscribed } from '../../../accounts/contacts.ts';
import { deliver, isRemote } from '../../../kernel/destination.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { deliverPresence } from '../../../presence/deliver.ts';
import { isShownTo, mayProbe } from '../../../presence/subscribers.ts';
import { parseJid } from '../../../stanzas/jid.ts';
import type { Jid } from '../../../stanzas/jid.ts';
import { presence } from '../../../stanzas/stanza.ts';
import type { Belief } from '../../../state/presence-records.ts';
import type { Account } from '../../../state/resources.ts';
import { detached } from '../../../xml/detached.ts';
import { askWhetherGone } from './absence.ts';
import { GRACE_MS } from './domain-check.ts';
import type { Check, Scope } from './domain-check.ts';

/** The resources of one contact that are remembered. */
const MOST_RESOURCES = 100;

/** Notes that a client has asked for a contact's presence. */
export function expectPresence({ at }: Kernel, account: Account, contact: Jid): void {
  const record = account.roster?.records.get(contact.bare);
  if (record !== undefined) (account.probes ??= new Map()).set(record.jid, { kind: 'client', at });
}

/** Takes an answer to a check that would mislead clients: that the whole contact is unavailable, which leaves directed
 *  presence out of account, or that a resource is there, without its status.
 *  @returns false for any other presence */
export function takeAnswerToProbe({ probes, believed }: Account, from: Jid, { attrs, children }: Element): boolean {
  const { kind = 'client' } = probes?.get(from.bare) ?? {};
  if (kind === 'client') return false;
  const beliefs = believed?.get(from.bare);
  const belief = beliefs?.get(from.full ?? from.bare);
  if (attrs.type === 'unavailable' && from.full === undefined && belief === undefined) {
    for (const each of kind === 'contact' ? (beliefs?.values() ?? []) : []) each.isConfirmed = false;
    // The answer is complete, so presence that follows is no part of it.
    probes?.set(from.bare, { kind: 'resource' });
    return true;
  }
  const isEmpty = attrs.type === undefined && children.length === 0;
  if (kind !== 'resource' || !isEmpty || belief?.isConfirmed !== false) return false;
  belief.isConfirmed = true;
  return true;
}

/** Notes what a contact's presence to an account's bare JID makes its clients believe. */
export function noteBelief({ at }: Kernel, account: Account, from: Jid, { attrs: { type } }: Element): void {
  const address = from.full ?? from.bare;
  const beliefs = account.believed?.get(from.bare) ?? new Map<string, Belief>();
  const isHeard = account.roster !== undefined && isSubscribed(account.roster, from.bare) && isListening(account);
  const probe = account.probes?.get(from.bare);
  if (type === 'unavailable') {
    beliefs.delete(address);
    if (probe?.kind === 'client') account.probes?.delete(from.bare);
  } else if (type === undefined && (beliefs.has(address) || (isHeard && beliefs.size < MOST_RESOURCES))) {
    const isAnswer = probe?.kind === 'contact' || (probe?.kind === 'client' && Math.abs(at - probe.at) < GRACE_MS);
    const isBroadcast = isAnswer || beliefs.get(address)?.isBroadcast === true;
    beliefs.set(detached(address), { isConfirmed: true, isBroadcast });
  }
  if (beliefs.size === 0) account.believed?.delete(from.bare);
  else (account.believed ??= new Map()).set(detached(from.bare) as BareJid, beliefs);
}

const isListening = (account: Account): boolean => account.listening().next().done === false;

/** The checks of an account's contacts in a domain. */
export function* contactsOf(kernel: Kernel, account: Account, domain: string, scope: Scope): Generator<Check> {
  const { roster, believed } = account;
  if (roster === undefined || !isListening(account)) return;
  for (const bare of new Set([...roster.records.keys(), ...(believed?.keys() ?? [])])) {
    const contact = bare.endsWith(domain) ? parseJid(bare) : undefined;
    if (contact?.domain !== domain) continue;
    const isSeen = (): boolean => [...account.shown()].some((resource) => isShownTo(kernel, resource, bare));
    if (scope === 'all' && isSeen()) yield { ask: () => showAgain(kernel, account, contact) };
    if (isSubscribed(roster, bare) || believed?.has(bare) === true)
      yield new ContactCheck(kernel, account, contact, scope);
  }
}

/** A contact that was sent directed presence keeps that. */
function showAgain(kernel: Kernel, account: Account, contact: Jid): void {
  for (const resource of account.shown()) {
    const { lastPresence, directed } = resource;
    const isDue = isShownTo(kernel, resource, contact.bare) && directed?.has(contact.bare) !== true;
    if (isDue && lastPresence !== undefined) deliverPresence(kernel, contact, lastPresence);
  }
}

/** Probes a contact, and then asks about each resource that the answer has left out. */
class ContactCheck implements Check {
  readonly #kernel: Kernel;
  readonly #account: Account;
  readonly #contact: Jid;
  readonly #scope: Scope;
  #isAsked = false;

  constructor(kernel: Kernel, account: Account, contact: Jid, scope: Scope) {
    this.#kernel = kernel;
    this.#account = account;
    this.#contact = contact;
    this.#scope = scope;
  }

  ask(): void {
    this.#isAsked = this.#mayAsk;
    if (!this.#isAsked) return;
    for (const belief of this.#beliefs.values()) belief.isConfirmed = false;
    if (this.#isSubscribed) this.#probe(this.#contact);
  }

  conclude(): readonly Check[] {
    const further: Check[] = [];
    for (const [address, belief] of [...this.#beliefs]) {
      if (!this.#isAsked || belief.isConfirmed) continue;
      const resource = parseJid(address);
      if (this.#isSubscribed && resource?.full !== undefined) further.push(this.#checkOf(resource, resource.full));
      else if (this.#isProbeFinal(belief)) this.#forget(address);
    }
    return further;
  }

  end(): void {
    this.#account.probes?.delete(this.#contact.bare);
  }

  giveUp(): void {
    for (const address of [...this.#beliefs.keys()]) this.#forget(address);
  }

  /** A failure may have lost the unavailable presence of a client that stays connected, and answers requests. And a
   *  gateway that has started anew may answer them for anybody. */
  #isProbeFinal({ isBroadcast }: Belief): boolean {
    return !this.#isSubscribed || (this.#scope === 'all' && (isBroadcast || !isRemote(this.#kernel, this.#contact)));
  }

  /** Requests may wake a telephone, so they follow only where its server doesn't answer a probe for the full JID. */
  #checkOf(resource: Jid, address: string): Check {
    const ifInDoubt = (work: (belief: Belief) => void) => (): void => {
      const belief = this.#beliefs.get(address);
      if (belief?.isConfirmed === false && this.#mayAsk) work(belief);
    };
    const forget = ifInDoubt(() => this.#forget(address));
    const decide = ifInDoubt((belief) => {
      if (this.#isProbeFinal(belief)) return forget();
      belief.isBroadcast = false;
      askWhetherGone(this.#kernel, this.#account.jid, resource, forget);
    });
    return { ask: ifInDoubt(() => this.#probe(resource)), conclude: () => [{ ask: decide }] };
  }

  #probe(to: Jid): void {
    (this.#account.probes ??= new Map()).set(to.bare, { kind: to.full === undefined ? 'contact' : 'resource' });
    deliver(this.#kernel, presence({ from: this.#account.jid, to: to.full ?? to.bare, type: 'probe' }), to);
  }

  #forget(from: string): void {
    const { jid } = this.#account;
    const to = this.#kernel.accounts.get(jid) === this.#account ? parseJid(jid) : undefined;
    if (to !== undefined) this.#kernel.wiring.arrive(presence({ from, to: jid, type: 'unavailable' }), to);
  }

  /** A probe would give an invisible user away (XEP-0186 §3.1). */
  get #mayAsk(): boolean {
    return [...this.#account.shown()].some((resource) => mayProbe(this.#kernel, resource, this.#contact));
  }

  get #isSubscribed(): boolean {
    return this.#account.roster !== undefined && isSubscribed(this.#account.roster, this.#contact.bare);
  }

  get #beliefs(): ReadonlyMap<string, Belief> {
    return this.#account.believed?.get(this.#contact.bare) ?? new Map();
  }
}
