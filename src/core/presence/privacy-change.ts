/** What follows when the filter changes: who was shown the user is told that it is gone, and who may see it now is
 *  shown it; the user is told likewise of others. Nobody remembers who was told what: it follows from subscriptions,
 *  directed presence and the filter, and is looked at before the change and after it (THEOREMS T6). Spec: XEP-0016
 *  §2.10, §2.11, XEP-0191 §3.3, §3.4. Not here: which changes there are (features/). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { isSubscribed, isSubscriber, subscribersOf, subscriptionsOf } from '../accounts/contacts.ts';
import { parseJid } from '../stanzas/jid.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Concerned } from '../kernel/wiring.ts';
import { endDirected } from './directed.ts';
import { countSeers, isShownTo, probe, sendToSubscriber, show } from './subscribers.ts';
import { addressTold, hasToldResource, noteShown } from './told.ts';
import type { Account, Resource } from '../state/resources.ts';
import { isLocal, isOfDomain } from '../kernel/destination.ts';
import { presence } from '../stanzas/stanza.ts';
import { goodbye as roomGoodbye } from '../stanzas/unavailable.ts';
import { isAllowed } from '../privacy/filter.ts';
import { parcelOf } from '../state/parcel.ts';
import { probeHomes } from './neighbours.ts';
import { forgetOutsider } from './outsiders.ts';
import { noteSeen } from './last-seen.ts';

/** What a resource and its surroundings know of each other, as far as the filter has a say in it. */
interface View {
  readonly resource: Resource;
  /** Contacts that may hear of the user, by bare JID; whether the resource is shown to them. */
  readonly subscribers: ReadonlyMap<BareJid, boolean>;
  /** Those who were told directly; whether they may be. */
  readonly told: ReadonlyMap<string, boolean>;
  /** Those of whom the resource hears; whether it may. */
  readonly heard: ReadonlyMap<string, boolean>;
  /** Its own, in the rooms that owe it a goodbye. */
  readonly occupantJids: ReadonlySet<string>;
}

/** Changes what the filter depends on, and tells those for whom that makes a difference. */
export function changePrivacy(kernel: Kernel, account: Account, change: () => void, concerned: Concerned): void {
  const tellers = [...tellersAround(kernel, account)];
  const [seers, subscribers] = [countSeers(kernel, account), account.roster === undefined ? 0 : [...subscribersOf(account.roster)].length];
  const before = [...account.resources.values()].map((resource) => viewOf(kernel, resource, concerned, tellers));
  const passed = passingBy(kernel, account, concerned);
  change();
  for (const view of before) {
    const after = viewOf(kernel, view.resource, concerned, tellers);
    kernel.advance(view.resource, { type: 'filter.changed' });
    tellOthers(kernel, view, after);
    tellUser(kernel, view, after);
    noteShown(kernel, view.resource);
  }
  const isSeen = countSeers(kernel, account) > 0;
  if (isSeen || seers > 0) noteSeen(kernel, account, isSeen, seers, subscribers);
  for (const [way, isMet] of passingBy(kernel, account, concerned)) if (isMet && passed.get(way) === false) meet(kernel, account, way);
}

/** What the account's own list lets pass between it and each contact, whoever is there: `>` is to the contact, and `<` from it. */
function passingBy(kernel: Kernel, account: Account, { contact }: Concerned): ReadonlyMap<string, boolean> {
  const passing = new Map<string, boolean>();
  for (const jid of kernel.extensions.hasSubscriptionHooks ? account.roster?.records.keys() ?? [] : []) {
    const peer = contact === undefined || contact === jid ? parseJid(jid) : undefined;
    if (peer === undefined) continue;
    passing.set(`>${jid}`, isAllowed(kernel, account, 'presence-out', peer));
    passing.set(`<${jid}`, isAllowed(kernel, account, 'message', peer));
  }
  return passing;
}

/** Only who is subscribed sees the other. */
function meet(kernel: Kernel, { jid, roster }: Account, way: string): void {
  const contact = way.slice(1) as BareJid;
  if (way.startsWith('>') && isSubscriber(roster, contact)) kernel.extensions.haveMet(contact, jid);
  if (way.startsWith('<') && roster !== undefined && isSubscribed(roster, contact)) kernel.extensions.haveMet(jid, contact);
}

/** Resources of this server that may have told the user of themselves: it is their roster that says so, whatever the
 *  user's says by now, or they have told somebody directly. What those of others have told is known to their servers. */
function* tellersAround(kernel: Kernel, account: Account): Generator<Resource> {
  for (const { jid, resources, roster } of kernel.accounts.values()) {
    if (jid === account.jid) continue;
    const isShared = isSubscriber(roster, account.jid);
    for (const resource of resources.values()) if (isShared || resource.directed !== undefined) yield resource;
  }
}

function viewOf(kernel: Kernel, resource: Resource, concerned: Concerned, tellers: readonly Resource[]): View {
  const { roster } = resource.account;
  const isConcerned = ({ bare }: Jid): boolean => concerned.contact === undefined || bare === concerned.contact;
  const subscribers = new Map<BareJid, boolean>();
  for (const contact of roster === undefined ? [] : subscribersOf(roster)) {
    const to = parseJid(contact);
    if (to !== undefined && isConcerned(to)) subscribers.set(contact, isShownTo(kernel, resource, contact));
  }
  const told = new Map<string, boolean>();
  for (const [address, state] of resource.directed ?? []) {
    const to = state.hasTag('told') ? parseJid(address) : undefined;
    if (to !== undefined && isConcerned(to)) told.set(address, isAllowed(kernel, resource, 'other', to));
  }
  const heard = new Map<string, boolean>();
  for (const address of heardBy(kernel, resource, concerned, tellers)) {
    const from = parseJid(address);
    if (from !== undefined && isConcerned(from)) heard.set(address, isAllowed(kernel, resource, 'presence-in', from));
  }
  return { resource, subscribers, told, heard, occupantJids: new Set(occupantJidsOf(resource)) };
}

/** Who a resource may believe to be available: of this server who is, of others who may be. */
function* heardBy(kernel: Kernel, resource: Resource, { mentioned = [] }: Concerned, tellers: readonly Resource[]): Generator<string> {
  const { account } = resource;
  const told = [...(resource.directed ?? [])].flatMap(([address, state]) => (state.hasTag('told') ? [address] : []));
  const contacts: ReadonlySet<string> = new Set(account.roster === undefined || !resource.hearsPresence ? [] : subscriptionsOf(account.roster));
  const rooms = new Set(told.map((address) => parseJid(address)?.bare));
  for (const other of tellers) {
    if (hasToldResource(other, resource) || (resource.hearsPresence && isShownTo(kernel, other, account.jid))) yield other.jid;
  }
  for (const [address, isNamed] of resource.neighbours ?? []) if (isNamed || resource.hearsPresence) yield address;
  for (const address of new Set([...contacts, ...told, ...mentioned])) {
    const jid = parseJid(address);
    // A contact of another home may have resources that this one has no note of, as after their directed goodbye.
    if (jid !== undefined && contacts.has(address) && kernel.home?.isNeighbour(jid) === true) yield address;
    if (jid === undefined || isOfDomain(kernel, jid)) continue;
    if (contacts.has(jid.bare) || told.includes(address) || (jid.full !== undefined && rooms.has(jid.bare))) yield address;
  }
  // The unavailable presence of a contact's bare JID covers its resources.
  for (const address of resource.outsiders ?? []) if (!contacts.has(parseJid(address)?.bare ?? '')) yield address;
  // A room that has been left, and has not said so yet: the resource goes on believing that it is in (THEOREMS T2.c).
  yield* occupantJidsOf(resource);
}

function* occupantJidsOf(resource: Resource): Generator<string> {
  for (const [room, { state, nick }] of resource.visits ?? []) if (state.context.visits > 0) yield `${room}/${nick}`;
}

/** Nobody is told twice: who was hidden from and who is not, and only who is a subscriber all the time, or was told
 *  directly. Those whose subscription has changed are told by who changed it (subscriptions.ts). */
function tellOthers(kernel: Kernel, before: View, after: View): void {
  const { resource } = before;
  for (const [contact, wasShown] of before.subscribers) {
    const isShown = after.subscribers.get(contact);
    const to = parseJid(contact);
    if (isShown !== undefined && isShown !== wasShown && to !== undefined) sendToSubscriber(kernel, resource, to, isShown);
  }
  // Whoever has heard it as a subscriber is not among them any more.
  for (const [address, wasAllowed] of before.told) {
    if (wasAllowed && after.told.get(address) === false && resource.directed?.get(address)?.hasTag('told') === true)
      endDirected(kernel, resource, address);
  }
}

/** The server speaks for those of whom the user hears nothing any more (XEP-0016 §2.10); of those of whom it hears
 *  again it is shown what they are now. */
function tellUser(kernel: Kernel, before: View, after: View): void {
  const { resource } = before;
  const neighbours: Jid[] = [];
  for (const [address, wasHeard] of before.heard) {
    const from = parseJid(address);
    if (from === undefined) continue;
    // Who is no contact any more will say so, and may not be heard saying it.
    const isHeard = after.heard.get(address) ?? (wasHeard && isAllowed(kernel, resource, 'presence-in', from));
    if (isHeard === wasHeard || (!isHeard && from.full === undefined && isOfDomain(kernel, from))) continue;
    if (!isHeard) speakFor(kernel, before, address, from);
    else if (isLocal(kernel, from)) tellAgain(kernel, resource, from);
    else if (isOfDomain(kernel, from)) neighbours.push(from);
    else if (from.full === undefined) probe(kernel, resource, from);
  }
  if (kernel.home !== undefined) probeHomes(kernel.home, resource, neighbours);
}

/** What a room would say, and is not heard saying any more, is said: it owes no more (THEOREMS T2.c). */
function speakFor(kernel: Kernel, { resource, occupantJids }: View, address: string, from: Jid): void {
  // A client knows its own departure by the status code 110 (XEP-0045 §7.14).
  const goodbye = occupantJids.has(address)
    ? roomGoodbye(from.bare, from.resource ?? '', resource.jid)
    : presence({ from: address, to: resource.jid, type: 'unavailable' });
  forgetOutsider(resource, address);
  const to = parseJid(resource.jid);
  if (to !== undefined)
    kernel.wiring.hearPresence(to, goodbye, () => kernel.inboxes.put(resource, parcelOf(goodbye)));
}

/** As a subscriber, or as one who was told directly, of whom no more is known than that it is available. */
function tellAgain(kernel: Kernel, resource: Resource, from: Jid): void {
  const other = kernel.accounts.get(from.bare)?.resources.get(from.resource ?? '');
  const { jid, account } = resource;
  if (other !== undefined && isShownTo(kernel, other, account.jid)) return show(kernel, other, resource);
  const to = other === undefined ? jid : addressTold(other, jid, account.jid);
  kernel.inboxes.put(resource, parcelOf(presence({ from: from.full ?? from.bare, to })));
}
