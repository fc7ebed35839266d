/** Presence between the homes of a cluster: what one core looks up in its memory, a home is asked. Nothing here needs the store, and who is away stays silent.
 *  Spec: RFC 6121 §4.2.2, §4.3.1. Not here: who asks (broadcast.ts, directed.ts, privacy-change.ts). @module */
import type { Element } from 'ltx';
import type { Errand } from '../errand.ts';
import type { Home } from '../home.ts';
import type { Kernel } from '../kernel.ts';
import type { Resource } from '../resources.ts';
import { parseJid } from '../stanzas/jid.ts';
import type { Jid } from '../stanzas/jid.ts';
import { presence } from '../stanzas/stanza.ts';
import { pack, unpack } from '../xml/packed.ts';
import type { Packed } from '../xml/packed.ts';
import { deliverPresence, writerOf } from './deliver.ts';
import { isShownTo } from './subscribers.ts';
import { isTold } from './told.ts';

const resourceAt = (kernel: Kernel, jid: Jid | undefined): Resource | undefined => (jid?.resource === undefined ? undefined : kernel.accounts.get(jid.bare)?.resources.get(jid.resource));

/** Sends a broadcast to subscribers whom other homes answer for, once to each of these. */
export function shareWithHomes(home: Home, broadcast: Element, subscribers: readonly Jid[]): void {
  const stanza = pack(broadcast);
  for (const [shard, recipients] of home.byShard(subscribers)) home.send(shard, { type: 'presence.copy', stanza, recipients, manner: 'shared' });
}

/** @returns delivers presence that another home has sent */
export function presenceCopier(kernel: Kernel, { stanza: packed, manner }: Errand<'presence.copy'>): (recipients: readonly Jid[]) => undefined {
  const stanza = unpack(packed);
  const write = writerOf(stanza);
  return (recipients) => {
    for (const to of recipients) if (manner !== 'parting' || mayBelieve(kernel, to, stanza.attrs.from ?? '')) deliverPresence(kernel, to, stanza, write, manner !== 'shared');
  };
}

/** False for a resource that hears broadcasts, and has heard last that the other is unavailable. */
export function mayBelieve(kernel: Kernel, jid: Jid | undefined, other: string): boolean {
  const resource = resourceAt(kernel, jid);
  return resource?.hearsPresence !== true || resource.neighbours?.has(other) === true;
}

/** Asks for the presence of accounts or resources of other homes, for one resource. */
export function probeHomes(home: Home, { jid: from }: Resource, neighbours: readonly Jid[]): void {
  for (const [shard, contacts] of home.byShard(neighbours)) home.send(shard, { type: 'presence.probe', from, contacts });
}

/** Of a resource that is named, and has told the asker directly, no more is said than that it is available. */
export function answerHome(kernel: Kernel, { from, contacts }: Errand<'presence.probe'>, home: Home): void {
  const seer = parseJid(from);
  if (seer === undefined) return;
  const stanzas: Packed[] = [];
  for (const { bare, full } of contacts.flatMap((contact) => parseJid(contact) ?? [])) {
    for (const other of kernel.accounts.get(bare)?.resources.values() ?? []) {
      if (full !== undefined && other.jid !== full) continue;
      if (other.lastPresence !== undefined && isShownTo(kernel, other, seer.bare)) stanzas.push(pack(other.lastPresence));
      else if (full !== undefined && isTold(kernel, other, seer)) stanzas.push(pack(presence({ from: full, to: from })));
    }
  }
  if (stanzas.length > 0) home.send(home.shardOf(seer), { type: 'presence.show', to: from, stanzas });
}

/** A resource that has become unavailable since it asked would never hear that these go. */
export function showNeighbours(kernel: Kernel, { to: address, stanzas }: Errand<'presence.show'>): void {
  const to = parseJid(address);
  const resource = resourceAt(kernel, to);
  if (to === undefined || resource === undefined) return;
  for (const stanza of stanzas.map((each) => unpack(each))) {
    if (resource.hearsPresence || resource.neighbours?.get(stanza.attrs.from ?? '') === true) deliverPresence(kernel, to, stanza, () => writerOf(stanza)(to.bare));
  }
}
