/** Lets held stanzas go before their turn, for reasons of presence and privacy. Not here: what is held, and until when
 *  (machines/inbox/writer.ts). @module */
import { parse } from 'ltx';
import type { InboxHost } from '../kernel/delivery-hosts.ts';
import { wake, write } from '../kernel/write.ts';
import { admits } from '../privacy/filter.ts';
import type { Parcel } from '../state/parcel.ts';
import type { Resource } from '../state/resources.ts';

/** A resource becomes unavailable: what it was told of others while it was available comes out before it hears
 *  so. Afterwards it would believe in them, and nobody would tell it that they go (RFC 6121 §8.5.2.1.2). */
export function releasePresence(host: InboxHost, session: Resource): void {
  wake(host, session);
  for (const parcel of host.inboxes.takeParcels(session, ({ kind }) => kind.name === 'presence'))
    write(host, session, parcel);
}

/** Whether a queued stanza still goes out after privacy lists have changed. That somebody is gone is said in any case,
 *  or the client would go on believing in it. */
export function passesPrivacyLists(host: InboxHost, session: Resource, { xml }: Parcel): boolean {
  const stanza = parse(xml);
  return (stanza.name === 'presence' && stanza.attrs.type === 'unavailable') || admits(host, session, stanza);
}
