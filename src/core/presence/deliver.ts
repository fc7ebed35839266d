/** Presence that goes to an address: to the resource that is named, or to all that hear what is for the bare JID.
 *  Spec: RFC 6121 §8.5.2.1.2, §8.5.3.1. Not here: whom a resource tells of itself (broadcast.ts, directed.ts). @module */
import type { Element } from 'ltx';
import type { Jid } from '../stanzas/jid.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { awaitPresence, isComing, outdate } from '../messages/coming.ts';
import { isLocal, route } from '../kernel/destination.ts';
import { readdressed } from '../stanzas/stanza.ts';
import { admits } from '../privacy/filter.ts';
import type { Account } from '../state/resources.ts';
import { fanOut, serialize } from '../xml/writer.ts';
import type { Manner } from '../kernel/shard-request.ts';
import type { Home } from '../kernel/home.ts';
import type { Task } from '../store/task.ts';
import { pack } from '../xml/packed.ts';
import { parseJid } from '../stanzas/jid.ts';
import { kinds } from '../stanzas/kind.ts';
import { parcelAs } from '../state/parcel.ts';
import { noteOutsider } from './outsiders.ts';

/** Delivers presence to an address: to the resource that is named, or to all available ones
 *  (RFC 6121 §8.5.2.1.2, §8.5.3.1). A route that drains is still told.
 *  @param stanza a `to` that its sender has written stays as it is (RFC 6120 §8.1.1.1)
 *  @param write writes it for an address, where it has been written for others already */
export function deliverPresence(kernel: Kernel, to: Jid, stanza: Element, write = writerOf(stanza), isToWait = false): void {
  if (!isLocal(kernel, to)) {
    const task = forwardPresence(kernel, to, stanza, isToWait ? 'directed' : 'shared');
    return task && kernel.run(task);
  }
  const account = kernel.accounts.get(to.bare);
  if (account === undefined) return;
  if (kernel.home !== undefined) noteNeighbour(kernel.home, account, to, stanza, isToWait);
  noteOutsider(kernel, account, to, stanza);
  if (to.resource === undefined) return deliverToListening(kernel, account, stanza, write(to.bare), isToWait);
  const resource = account.resources.get(to.resource);
  if (resource !== undefined && !resource.route.hasTag('closed') && admits(kernel, resource, stanza))
    kernel.inboxes.put(resource, parcelAs(kinds.presence, write(resource.jid)));
}

/** The same for presence that a resource would not see by itself once it is available, as it sees its contacts': one that is about to be
 *  gets it then. */
export function deliverDirected(kernel: Kernel, to: Jid, stanza: Element, write?: (to: string) => string): void {
  deliverPresence(kernel, to, stanza, write, true);
}

/** Sends presence to an address that is not of this core's accounts; a task where another home is to answer for it. */
export function forwardPresence(kernel: Kernel, to: Jid, stanza: Element, manner: Manner): Task | undefined {
  const { home } = kernel;
  if (home?.isNeighbour(to) !== true) return route(kernel, stanza.attrs.to === undefined ? readdressed(stanza, { to: to.full ?? to.bare }) : stanza, to);
  return (function* (): Task {
    yield* home.askAt(to.bare, { type: 'presence.copy', stanza: pack(stanza), recipients: [to.full ?? to.bare], manner });
  })();
}

/** Who of its own a resource believes in, a core can work out at any time (privacy-change.ts); of other homes it has to remember that. */
function noteNeighbour(home: Home, account: Account, to: Jid, { attrs: { from = '', type } }: Element, isToWait: boolean): void {
  const sender = type === 'error' ? undefined : parseJid(from);
  if (sender?.full === undefined || !home.isNeighbour(sender)) return;
  for (const resource of account.resources.values()) {
    const isNamed = resource.jid === to.full;
    if (to.full !== undefined && !isNamed) continue;
    const [hears, wasNamed] = [isNamed || resource.hearsPresence, resource.neighbours?.get(from) === true];
    if (type === 'unavailable' && (hears || !wasNamed)) resource.neighbours?.delete(from);
    else if (type === undefined && (hears || (isToWait && isComing(resource)))) (resource.neighbours ??= new Map()).set(from, wasNamed || (isNamed && isToWait));
  }
}

export const writerOf = (stanza: Element): ((to: string) => string) => (stanza.attrs.to === undefined ? fanOut(stanza) : () => serialize(stanza));

/** An error for the bare JID answers a subscription stanza, of which interested resources hear too (RFC 6121 §3.1.2). */
function deliverToListening(kernel: Kernel, account: Account, stanza: Element, xml: string, isToWait: boolean): void {
  const { from = '', type } = stanza.attrs;
  for (const resource of account.resources.values()) {
    const hears = resource.hearsPresence || (type === 'error' && resource.isInterested && !resource.isDraining);
    if (hears) {
      if (admits(kernel, resource, stanza)) kernel.inboxes.put(resource, parcelAs(kinds.presence, xml));
    } else if (isToWait && type !== 'unavailable' && isComing(resource)) awaitPresence(resource, from, xml);
    else if (resource.awaited !== undefined) outdate(resource, from);
  }
}
