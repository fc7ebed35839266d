/** Lets held stanzas go before their turn, for reasons of presence and privacy. Not here: what is held, and until when
 *  (machines/messages/held.ts). @module */
import { parse } from 'ltx';
import { changeAccount } from '../../../machines/account/advance.ts';
import { takeHeld } from '../../../machines/messages/held.ts';
import type { InboxHost } from '../kernel/delivery-hosts.ts';
import { screen, wake, write } from '../kernel/write.ts';
import { admits } from '../privacy/filter.ts';
import type { Parcel } from '../state/parcel.ts';
import type { Resource } from '../state/resources.ts';

/** A resource becomes unavailable: what it was told of others while it was available comes out before it hears
 *  so. Afterwards it would believe in them, and nobody would tell it that they go (RFC 6121 §8.5.2.1.2). */
export function releasePresence(host: InboxHost, resource: Resource): void {
  wake(host, resource);
  for (const parcel of takeHeld<Parcel>(host, resource, ({ kind }) => kind.name === 'presence'))
    write(host, resource, parcel);
}

/** Privacy lists have changed: a stanza that is held back and denied now is not put, and whoever waits for it is told.
 *  Messages are decided about in their turn. That somebody is gone is said all the same, or the client would go on
 *  believing in it. */
export function dropDenied(host: InboxHost, resource: Resource): void {
  const isToBeSaid = ({ xml }: Parcel): boolean => {
    const stanza = parse(xml);
    return (stanza.name === 'presence' && stanza.attrs.type === 'unavailable') || admits(host, resource, stanza);
  };
  changeAccount(host, resource.account, 'filter.changed', () => {
    screen(host, resource, isToBeSaid);
    for (const { receipt } of takeHeld<Parcel>(host, resource, (parcel) => !isToBeSaid(parcel))) receipt?.(false);
  });
}
