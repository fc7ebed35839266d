/** Checks of contacts in other domains: which of their resources an account's clients believe to be available, and
 *  whether a probe confirms that. Spec: RFC 6121 §4.3, THEOREMS T17. Not here: when (domain-check.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { isSubscribed } from '../../accounts/contacts.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { deliverPresence } from '../../presence/deliver.ts';
import { isShownTo, mayProbe, probe } from '../../presence/subscribers.ts';
import { parseJid } from '../../stanzas/jid.ts';
import type { Jid } from '../../stanzas/jid.ts';
import { presence } from '../../stanzas/stanza.ts';
import type { Account } from '../../state/resources.ts';
import { detached } from '../../xml/detached.ts';
import type { Check, Scope } from './domain-check.ts';

/** The resources of one contact that are remembered. */
const MOST_RESOURCES = 100;

/** Notes what a contact's presence to an account's bare JID makes its clients believe. */
export function noteBelief(account: Account, from: Jid, { attrs: { type } }: Element): void {
  const address = from.full ?? from.bare;
  const resources = account.believed?.get(from.bare) ?? new Map<string, boolean>();
  const isHeard = account.roster !== undefined && isSubscribed(account.roster, from.bare) && isListening(account);
  if (type === 'unavailable') resources.delete(address);
  else if (type === undefined && resources.has(address)) resources.set(address, true);
  else if (type === undefined && isHeard && resources.size < MOST_RESOURCES) resources.set(detached(address), true);
  if (resources.size === 0) account.believed?.delete(from.bare);
  else (account.believed ??= new Map()).set(detached(from.bare) as BareJid, resources);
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
    if (isSubscribed(roster, bare) || believed?.has(bare) === true) yield probeOf(kernel, account, contact);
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

/** Some servers answer a probe only for the resources that are available, so the others are known by their silence. */
function probeOf(kernel: Kernel, account: Account, contact: Jid): Check {
  let isAsked = false;
  const forget = (isGone: (isConfirmed: boolean) => boolean): void => {
    const to = kernel.accounts.get(account.jid) === account ? parseJid(account.jid) : undefined;
    for (const [from, isConfirmed] of [...(account.believed?.get(contact.bare) ?? [])]) {
      if (to !== undefined && isGone(isConfirmed))
        kernel.wiring.arrive(presence({ from, to: to.bare, type: 'unavailable' }), to);
    }
  };
  return {
    ask() {
      const isContact = account.roster !== undefined && isSubscribed(account.roster, contact.bare);
      // A probe would give an invisible user away (XEP-0186 §3.1).
      const asker = [...account.shown()].find((resource) => mayProbe(kernel, resource, contact));
      isAsked = asker !== undefined;
      const resources = isAsked ? account.believed?.get(contact.bare) : undefined;
      for (const address of resources?.keys() ?? []) resources?.set(address, false);
      if (isContact && asker !== undefined) probe(kernel, asker, contact);
    },
    conclude: () => forget((isConfirmed) => isAsked && !isConfirmed),
    giveUp: () => forget(() => true),
  };
}
