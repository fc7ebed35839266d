/** Rewrites the addresses in stored data when a domain is renamed: in JIDs, XML attributes and records. Text that
 *  people wrote is left as it is. Not here: where all that is kept (move.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import { serialize } from '../../core/xml/writer.ts';
import type { NodeRecord } from '../../core/store/node-operations.ts';
import type { AffiliationRecord, RoomListing, RoomRecord, RosterRecord } from '../../core/store/store.ts';

/** Attributes that hold an address, of a stanza (RFC 6120 §8.1), a bookmark (XEP-0048 §3) or an item of a privacy list
 *  (XEP-0016 §2.1). */
const addressed: readonly string[] = ['from', 'to', 'jid', 'by', 'value'];

/** New addresses for old ones.
 *  @internal */
export class Addresses {
  readonly #domains: ReadonlyMap<string, string>;

  /** @param domains the new one by the old one */
  constructor(domains: ReadonlyMap<string, string>) {
    this.#domains = domains;
  }

  jid<T extends string>(text: T): T {
    const jid = parseJid(text);
    const domain = jid === undefined ? undefined : this.#domains.get(jid.domain);
    if (jid === undefined || domain === undefined) return text;
    return (`${jid.local === undefined ? '' : `${jid.local}@`}${domain}`
      + `${jid.resource === undefined ? '' : `/${jid.resource}`}`) as T;
  }

  xml(text: string): string {
    const visit = (element: Element): boolean => {
      const isChanged =
        addressed.filter((name) => {
          const before = element.attrs[name];
          return before !== undefined && (element.attrs[name] = this.jid(before)) !== before;
        }).length > 0;
      return element.getChildElements().map(visit).includes(true) || isChanged;
    };
    try {
      const element = parse(text);
      return visit(element) ? serialize(element) : text;
    } catch {
      return text; // no element: a store keeps what it is given
    }
  }

  contact(record: RosterRecord): RosterRecord {
    return {
      ...record,
      jid: this.jid(record.jid),
      ...(record.request !== undefined && { request: this.xml(record.request) }),
    };
  }

  room({ subject, ...record }: RoomRecord): RoomRecord {
    const affiliations = record.affiliations.map((each) => this.affiliation(each));
    return {
      ...record,
      room: this.jid(record.room),
      creator: this.jid(record.creator),
      affiliations,
      ...(subject && { subject: { ...subject, by: this.jid(subject.by) } }),
    };
  }

  affiliation(record: AffiliationRecord): AffiliationRecord {
    const { jid, grantedBy } = record;
    return { ...record, jid: this.jid(jid), ...(grantedBy !== undefined && { grantedBy: this.jid(grantedBy) }) };
  }

  listing(listing: RoomListing): RoomListing {
    return { ...listing, room: this.jid(listing.room), creator: this.jid(listing.creator) };
  }

  node({ affiliations, subscriptions, ...record }: NodeRecord): NodeRecord {
    return {
      ...record,
      ...(affiliations && { affiliations: affiliations.map((each) => ({ ...each, jid: this.jid(each.jid) })) }),
      ...(subscriptions && { subscriptions: subscriptions.map((each) => this.jid(each)) }),
    };
  }

  /** Whether a JID belongs to one of the new domains. */
  isNew(jid: BareJid): boolean {
    return [...this.#domains.values()].includes(jid.slice(jid.indexOf('@') + 1));
  }
}
