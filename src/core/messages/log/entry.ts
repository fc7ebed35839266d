/** The entries of an account's log as the core has them: with their texts. Spec: DESIGN D33. Not here: the rules
 *  (machines/inbox). @module */
import type { Element } from 'ltx';
import { Entry } from '../../../../machines/inbox/state.ts';
import type { Copy, Traits } from '../../../../machines/inbox/state.ts';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { Jid } from '../../stanzas/jid.ts';
import { kinds } from '../../stanzas/kind.ts';
import type { StanzaKind } from '../../stanzas/kind.ts';
import type { About, InboxMessage, Parcel, Receipt } from '../../state/parcel.ts';
import type { Resource } from '../../state/resources.ts';
import type { SharedText } from '../../store/shared-operations.ts';

/** What a log and the store need to know of a room's event beside its message (stanzas/room-event.ts). */
export interface EventTraits {
  /** The sessions that were in the room. Their copy is the message itself, which `write` writes for a full JID. */
  occupants?: { readonly sessions: readonly Resource[]; readonly write: (to: string) => string } | undefined;
  /** Its room has left the store since. */
  hasEnded?: boolean;
  /** Its stored form, made once for all subscribers. Without it, the entry's own text is used. */
  sharedText?: () => SharedText | undefined;
}

interface EventOrigin extends EventTraits {
  readonly room: BareJid;
  /** The number of its message in the room's archive. */
  readonly number: number | undefined;
}

export class MessageEntry extends Entry implements InboxMessage {
  readonly to: Jid;
  /** When it was accepted, in milliseconds since the epoch. */
  readonly at: number;
  xml: string;
  kind: StanzaKind = kinds.stored;
  /** The parsed message, until observers and modules have heard of it. */
  stanza: Element | undefined;
  about: About | undefined;
  archived: number | undefined;
  event: EventOrigin | undefined;
  /** What observers know. A message that was read from the store is `stored`. */
  fate: 'delivered' | 'stored' | 'refused' | undefined;
  /** The session whose write or receipt has made it `delivered`. */
  deliveredTo: string | undefined;
  isReceived = false;
  wasAttended = false;
  /** Each session that it names is sent a stanza of its own. */
  isShared = false;
  /** Told whether a client has received it, when it leaves memory. */
  waiters?: Receipt[];
  /** Lets its sender go on. */
  onSecured: (() => void) | undefined;

  constructor(traits: Traits, senders: readonly string[], to: Jid, at: number, xml: string) {
    super(traits, senders, to.resource, false);
    this.to = to;
    this.at = at;
    this.xml = xml;
    this.size = xml.length;
  }

  get isStorable(): boolean {
    return this.traits.isStorable;
  }
}

const PASSING: Traits = { isStorable: false, isForTheMoment: true, hasCarbons: false };

/** A finished stanza for one session, such as presence, an iq or a carbon of what the user has sent. */
export class ParcelEntry extends Entry {
  readonly parcel: Parcel;
  isWritten = false;

  constructor(parcel: Parcel) {
    super(PASSING, [], undefined, false);
    this.parcel = parcel;
    this.size = parcel.xml.length;
  }
}

export const sessionOf = ({ reader }: Copy): Resource => reader.session as Resource;
