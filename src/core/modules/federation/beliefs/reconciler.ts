/** Finds out for this core's clients what they have missed of other domains: it knows which accounts and rooms have to
 *  do with which domain, and has each domain checked. Spec: THEOREMS T17. Not here: when (domain-check.ts), what other
 *  domains have missed (goodbyes.ts). @module */
import type { Element } from 'ltx';
import { owingRooms } from '../../../../../machines/resource/record.ts';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { hasForeign, isBlocked, isForeign, isRemote } from '../../../kernel/destination.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import type { Module } from '../../../kernel/modules.ts';
import { perCore } from '../../../kernel/per-core.ts';
import { roomsOf } from '../../rooms/service.ts';
import { parseJid } from '../../../stanzas/jid.ts';
import type { Jid } from '../../../stanzas/jid.ts';
import type { Account, Resource } from '../../../state/resources.ts';
import { contactsOf, expectPresence, noteBelief, takeAnswerToProbe } from './contacts.ts';
import { DomainCheck } from './domain-check.ts';
import type { Check, Scope } from './domain-check.ts';
import { GuestChecks } from './guests.ts';
import { RoomChecks } from './rooms.ts';

interface Watched {
  readonly check: DomainCheck;
  /** The accounts and rooms that may have beliefs about the domain. */
  readonly owners: Set<BareJid>;
}

/** The reconciler of a core; undefined where there are neither other servers nor components. */
export const reconcilerOf = perCore((kernel: Kernel) => (hasForeign(kernel) ? new Reconciler(kernel) : undefined));

export function reconcilerModule(kernel: Kernel): Module {
  const reconciler = reconcilerOf(kernel);
  if (reconciler === undefined) return {};
  return {
    on: {
      sessionShown: ({ account }) => reconciler.watchContacts(account),
      peerAdded: (owner, peer) => reconciler.watch(owner, peer),
      peersGone: (owner) => reconciler.unwatch(owner),
      presenceExpected: (account, contact) => reconciler.expectPresence(account, contact),
    },
    answers: {
      takesPresence: (presence, from, to) => reconciler.hear(presence, from, to),
      takesIq: (iq, from, to) => reconciler.takeIq(iq, from, to),
      takesForRoom: (stanza, from, to) => reconciler.takeForRoom(stanza, from, to),
      checkRoom: (session, room, question) => reconciler.checkRoom(session, room, question),
    },
  };
}

class Reconciler {
  readonly #kernel: Kernel;
  readonly #rooms: RoomChecks;
  readonly #guests: GuestChecks;
  readonly #watched = new Map<string, Watched>();
  readonly #domainsOf = new Map<BareJid, Set<string>>();

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
    this.#rooms = new RoomChecks(kernel);
    this.#guests = new GuestChecks(kernel);
  }

  watch(owner: BareJid, other: Jid): void {
    const { domain } = other;
    if (this.#domainsOf.get(owner)?.has(domain) !== true && isForeign(this.#kernel, other)) this.#watch(owner, domain);
  }

  #watch(owner: BareJid, domain: string): void {
    const watched = this.#watched.get(domain) ?? this.#begin(domain);
    if (watched === undefined) return;
    watched.owners.add(owner);
    this.#domainsOf.getOrInsertComputed(owner, () => new Set()).add(domain);
  }

  watchContacts({ jid, roster }: Account): void {
    const own = `@${this.#kernel.config.domain}`;
    for (const [contact, { subscription }] of roster?.records ?? []) {
      const other = contact.endsWith(own) || subscription === 'none' ? undefined : parseJid(contact);
      if (other !== undefined) this.watch(jid, other);
    }
  }

  unwatch(owner: BareJid): void {
    for (const domain of this.#domainsOf.get(owner) ?? []) {
      const owners = this.#watched.get(domain)?.owners;
      if (owners?.delete(owner) === true && owners.size === 0) this.#end(domain);
    }
    this.#domainsOf.delete(owner);
  }

  expectPresence(jid: BareJid, contact: Jid): void {
    const account = this.#kernel.accounts.get(jid);
    if (account !== undefined && isForeign(this.#kernel, contact)) expectPresence(this.#kernel, account, contact);
  }

  hear(presence: Element, from: Jid, to: Jid): boolean {
    const account = to.resource === undefined ? this.#kernel.accounts.get(to.bare) : undefined;
    // The presence in which `noteBlocked` ends a belief comes from a domain that is no longer foreign.
    if (account === undefined || !(isForeign(this.#kernel, from) || account.believed?.has(from.bare) === true))
      return false;
    if (takeAnswerToProbe(account, from, presence)) return true;
    noteBelief(this.#kernel, account, from, presence);
    if (account.believed?.has(from.bare) === true) this.watch(account.jid, from);
    return false;
  }

  takeForRoom(stanza: Element, from: Jid, to: Jid): boolean {
    return this.#guests.take(stanza, from, to);
  }

  checkRoom(resource: Resource, room: BareJid, question: 'ping' | 'lookup'): void {
    this.#rooms.ask(resource, room, question);
  }

  takeIq(iq: Element, from: Jid, to: Jid): boolean {
    return this.#rooms.take(iq, from, to);
  }

  /** Stanzas to or from a domain may have been lost; without one, those of any. */
  noteLost(domain?: string): void {
    for (const { check } of this.#within(domain)) check.noteLost();
  }

  /** The outage of a domain is over. */
  noteBack(domain: string): void {
    for (const { check } of this.#within(domain)) check.noteBack();
  }

  /** Stanzas can go to a domain. */
  noteConnected(domain: string): void {
    this.#watched.get(domain)?.check.noteConnected();
  }

  /** The operator has blocked domains: what users believe about them ends at once. */
  noteBlocked(): void {
    for (const [domain, { owners }] of [...this.#watched]) {
      const jid = isBlocked(this.#kernel, domain) ? parseJid(domain) : undefined;
      if (jid === undefined || !isRemote(this.#kernel, jid)) continue;
      const checks = [...owners].flatMap((owner) => [...this.#checksOf(owner, domain, 'all')]);
      for (const owner of owners) this.#domainsOf.get(owner)?.delete(domain);
      this.#end(domain);
      for (const check of checks) check.giveUp?.();
    }
  }

  /** Presence is exchanged again, as after an outage. */
  noteUnblocked(domain: string): void {
    for (const account of this.#kernel.accounts.values()) if (account.resources.size > 0) this.watchContacts(account);
    this.noteBack(domain);
  }

  /** Has all that a former core has handed over checked: nobody listened in between. */
  noteRestored(): void {
    const kernel = this.#kernel;
    const watchAll = (owner: BareJid, addresses: Iterable<string>): void => {
      for (const other of [...addresses].flatMap((address) => parseJid(address) ?? [])) {
        // The former core may have missed the block. The checks fail, and so end what was believed.
        if (isRemote(kernel, other) && isBlocked(kernel, other.domain)) this.#watch(owner, other.domain);
        else this.watch(owner, other);
      }
    };
    for (const account of kernel.accounts.values()) {
      if (account.resources.size > 0) this.watchContacts(account);
      watchAll(
        account.jid,
        [...account.resources.values()].flatMap((resource) => owingRooms(resource)),
      );
    }
    for (const [room, { sessions }] of roomsOf(kernel)?.loaded ?? []) watchAll(room, sessions.keys());
    this.noteLost();
  }

  /** A domain and its subdomains mostly have one server, and the others may have had no connection that could break. */
  #within(domain: string | undefined): readonly Watched[] {
    const isWithin = (each: string): boolean => domain === undefined || each === domain || each.endsWith(`.${domain}`);
    return [...this.#watched].flatMap(([each, watched]) => (isWithin(each) ? watched : []));
  }

  #begin(domain: string): Watched | undefined {
    const jid = parseJid(domain);
    if (jid === undefined) return undefined;
    const owners = new Set<BareJid>();
    const check = new DomainCheck(this.#kernel, jid, {
      checksOf: (scope) => [...owners].flatMap((owner) => [...this.#checksOf(owner, domain, scope)]),
      prune: () => this.#prune(domain, owners),
    });
    this.#watched.set(domain, { check, owners });
    return { check, owners };
  }

  /** An account that becomes available again is watched again. */
  #prune(domain: string, owners: Set<BareJid>): void {
    for (const owner of owners) {
      if (this.#checksOf(owner, domain, 'all').next().done !== true) continue;
      owners.delete(owner);
      this.#domainsOf.get(owner)?.delete(domain);
    }
    if (owners.size === 0) this.#end(domain);
  }

  #end(domain: string): void {
    this.#watched.get(domain)?.check.end();
    this.#watched.delete(domain);
  }

  *#checksOf(owner: BareJid, domain: string, scope: Scope): Generator<Check> {
    const kernel = this.#kernel;
    const [account, room] = [kernel.accounts.get(owner), roomsOf(kernel)?.loaded.get(owner)];
    if (account !== undefined) yield* this.#rooms.visitsOf(account, domain);
    if (scope === 'rooms') return;
    if (account !== undefined) yield* contactsOf(kernel, account, domain, scope);
    if (room !== undefined) yield* this.#guests.guestsOf(room, domain);
  }
}
