/** Presence between the homes of a cluster: what a single core looks up in memory, a home asks of another home. Nothing
 *  here needs the store, and offline accounts don't answer. Spec: RFC 6121 §4.2.2, §4.3.1. Not here: who asks
 *  (broadcast.ts, directed.ts, privacy-change.ts). @module */
import { isTold } from '../../../machines/resource/addresses.ts';
import type { Element } from 'ltx';
import type { ShardRequest } from '../kernel/shard-request.ts';
import type { Home } from '../kernel/home.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Resource } from '../state/resources.ts';
import { parseJid } from '../stanzas/jid.ts';
import type { Jid } from '../stanzas/jid.ts';
import { presence } from '../stanzas/stanza.ts';
import { pack, unpack } from '../xml/packed.ts';
import type { Packed } from '../xml/packed.ts';
import { deliverPresence, writerOf } from './deliver.ts';
import { isShownTo } from './subscribers.ts';
import { addressTold } from './told.ts';
import { isLocal } from '../kernel/destination.ts';
import { outdate } from '../messages/coming.ts';
import { admits } from '../privacy/filter.ts';
import { kinds } from '../stanzas/kind.ts';
import { parcelAs } from '../state/parcel.ts';

const resourceAt = (kernel: Kernel, jid: Jid | undefined): Resource | undefined =>
  jid?.resource === undefined ? undefined : kernel.accounts.get(jid.bare)?.resources.get(jid.resource);

/** Sends a broadcast to subscribers whom other homes answer for, once to each of these. */
export function shareWithHomes(home: Home, broadcast: Element, subscribers: readonly Jid[]): void {
  const stanza = pack(broadcast);
  for (const [shard, recipients] of home.byShard(subscribers))
    home.send(shard, { type: 'presence.copy', stanza, recipients, manner: 'shared' });
}

/** @returns delivers presence that another home has sent */
export function presenceCopier(
  kernel: Kernel,
  { stanza: packed, manner }: ShardRequest<'presence.copy'>,
): (recipients: readonly Jid[]) => undefined {
  const stanza = unpack(packed);
  const { from = '', type } = stanza.attrs;
  const write = writerOf(stanza);
  return (recipients) => {
    for (const to of recipients) {
      if (manner === 'shared' && type === 'unavailable' && to.full === undefined && isLocal(kernel, to))
        deliverGoodbye(kernel, to, stanza, write(to.bare));
      else if (manner !== 'parting' || mayBelieve(kernel, to, from))
        deliverPresence(kernel, to, stanza, write, manner !== 'shared');
    }
  };
}

/** Delivers unavailable presence. It may cross a probe, so a resource that never saw the sender available doesn't get
 *  it. */
function deliverGoodbye(kernel: Kernel, { bare }: Jid, stanza: Element, xml: string): void {
  const { from = '' } = stanza.attrs;
  for (const resource of kernel.accounts.get(bare)?.resources.values() ?? []) {
    const { hearsPresence, neighbours } = resource;
    const hasBelieved = (hearsPresence || neighbours?.get(from) === false) && neighbours?.delete(from) === true;
    if (!hearsPresence) outdate(resource, from);
    else if (hasBelieved && admits(kernel, resource, stanza))
      kernel.inboxes.put(resource, parcelAs(kinds.presence, xml));
  }
}

/** Forgets the broadcast presence that a resource has seen, once it gets no more broadcasts; directed presence is
 *  kept. */
export function forgetNeighbours({ neighbours }: Resource): void {
  for (const [address, isNamed] of neighbours ?? []) if (!isNamed) neighbours?.delete(address);
}

/** Whether a resource may take another for available; false if it gets broadcasts and last saw the other
 *  unavailable. */
export function mayBelieve(kernel: Kernel, jid: Jid | undefined, other: string): boolean {
  const resource = resourceAt(kernel, jid);
  return resource?.hearsPresence !== true || resource.neighbours?.has(other) === true;
}

/** Asks for the presence of accounts or resources of other homes, for one resource. */
export function probeHomes(home: Home, { jid: from, neighbours: known }: Resource, neighbours: readonly Jid[]): void {
  // The resource sees these contacts as available again only when the answer arrives.
  for (const { full = '' } of neighbours) if (known?.get(full) === false) known.delete(full);
  for (const [shard, contacts] of home.byShard(neighbours))
    home.send(shard, { type: 'presence.probe', from, contacts });
}

/** Answers another home's probe. A resource that has only sent directed presence to the asker is shown as available,
 *  without details. */
export function answerHome(kernel: Kernel, { from, contacts }: ShardRequest<'presence.probe'>): void {
  const seer = parseJid(from);
  if (seer === undefined) return;
  // A probe may name both a resource and its account.
  const answers = new Map<Resource, Packed>();
  for (const { bare, full } of contacts.flatMap((contact) => parseJid(contact) ?? [])) {
    for (const other of kernel.accounts.get(bare)?.resources.values() ?? []) {
      if (full !== undefined && other.jid !== full) continue;
      if (other.lastPresence !== undefined && isShownTo(kernel, other, seer.bare))
        answers.set(other, pack(other.lastPresence));
      else if (full !== undefined && isTold(other, seer))
        answers.set(other, pack(presence({ from: full, to: addressTold(other, from, seer.bare) })));
    }
  }
  const [{ home }, stanzas] = [kernel, [...answers.values()]];
  if (stanzas.length > 0) home?.send(home.shardOf(seer), { type: 'presence.show', to: from, stanzas });
}

/** Delivers the answers to a probe, unless the resource has become unavailable meanwhile and would miss their
 *  unavailable presence. */
export function showNeighbours(kernel: Kernel, { to: address, stanzas }: ShardRequest<'presence.show'>): void {
  const to = parseJid(address);
  const resource = resourceAt(kernel, to);
  if (to === undefined || resource === undefined) return;
  for (const stanza of stanzas.map((each) => unpack(each))) {
    if (resource.hearsPresence || resource.neighbours?.get(stanza.attrs.from ?? '') === true)
      deliverPresence(kernel, to, stanza, () => writerOf(stanza)(to.bare));
  }
}
