/** The stanzas that are deferred for an inactive or detached client, as the core has them: in text. Spec: XEP-0352 §5.
 *  Not here: the rule (machines/stanzas/deferred.ts), the way of what passes (write.ts). @module */
import { parse } from 'ltx';
import { DeferredStanzasOf } from '../../../machines/stanzas/deferred.ts';
import { detached } from '../xml/detached.ts';
import type { Parcel } from './parcel.ts';

/** The deferred stanzas of one client, in their order. */
export class DeferredStanzas extends DeferredStanzasOf<Parcel> {
  /** @returns false when the stanza can't wait */
  deferParcel(parcel: Parcel, own: string, most: number): boolean {
    if (parcel.kind.name !== 'presence' && !parcel.kind.isChatState) return false;
    parcel.xml = detached(parcel.xml);
    return this.defer(parcel, parse(parcel.xml), own, most);
  }

  /** Removes and returns what must come before a stanza. */
  takeBefore({ xml }: Parcel): readonly Parcel[] {
    return this.size === 0 ? [] : this.take(parse(xml).attrs['from'] ?? '');
  }
}
