/** Stanzas that no client has acknowledged, on their way to the next home, with what is to happen if none ever does: a
 *  message is decided about once more, and once for all clients that were to have it; a request is refused. Spec:
 *  XEP-0198 §5, DESIGN D11. Not here: stored messages, which the store still has. @module */
import { parse } from 'ltx';
import { returnError } from '../kernel/destination.ts';
import { invariant } from '../invariant.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { recipientsOf } from '../messages/deliver.ts';
import { aboutOf } from '../messages/fate.ts';
import { copyFor } from '../messages/offline.ts';
import { packJid, unpackJid } from '../kernel/moved.ts';
import type { OwedMessage, Parcel, Receipt } from '../state/outbox.ts';
import type { Account, Resource } from '../state/resources.ts';

export interface MovedStanza {
  readonly xml: string;
  readonly isRead?: true;
  /** The index, in the account's messages, of the message that this stanza is or copies. */
  readonly message?: number;
}

export interface MovedMessage {
  readonly xml: string;
  readonly to: string;
  readonly at: number;
  readonly isForAside: boolean;
}

/** For one account. */
export class StanzaPacker {
  readonly messages: MovedMessage[] = [];
  readonly #places = new Map<OwedMessage, number>();

  pack({ xml, receipt, isRead }: Parcel): MovedStanza {
    const owed = receipt?.message;
    return {
      xml,
      ...(isRead && { isRead }),
      ...(owed !== undefined && owed.isReceived !== true && { message: this.#placeOf(owed) }),
    };
  }

  #placeOf(owed: OwedMessage): number {
    const { xml, to, at, isForAside = false } = owed;
    const place = this.#places.get(owed) ?? this.messages.push({ xml, to: packJid(to), at, isForAside }) - 1;
    this.#places.set(owed, place);
    return place;
  }
}

/** For one account. */
export class StanzaUnpacker {
  readonly #kernel: Kernel;
  readonly #messages: readonly { readonly message: MovedMessage; readonly copies: Map<Resource, Parcel> }[];

  constructor(kernel: Kernel, messages: readonly MovedMessage[]) {
    this.#kernel = kernel;
    this.#messages = messages.map((message) => ({ message, copies: new Map() }));
  }

  /** Restores an unacknowledged stanza. A message gets its receipt only in {@link finish}. */
  unpack(resource: Resource, { xml, isRead, message }: MovedStanza): Parcel {
    const unacknowledged = {
      xml,
      receipt: xml.startsWith('<iq') ? this.#refusalOf(resource, xml) : undefined,
      ...(isRead && { isRead }),
    };
    if (message === undefined) return unacknowledged;
    const known = this.#messages[message];
    invariant(known !== undefined, 'a message moves with its copies');
    known.copies.set(resource, unacknowledged);
    return unacknowledged;
  }

  finish(account: Account): void {
    const kernel = this.#kernel;
    for (const {
      message: { xml, to: address, at, isForAside },
      copies,
    } of this.#messages) {
      const [element, to, holders] = [parse(xml), unpackJid(address), [...copies.keys()]];
      const setAside = isForAside ? copyFor(kernel, account, element, holders, at) : undefined;
      const underWay = { xml, to, at, about: aboutOf(kernel, element, to) };
      const recipients = recipientsOf(kernel, holders, underWay, { setAside, isAcknowledged: true });
      for (const [resource, unacknowledged] of copies)
        unacknowledged.receipt = recipients.receiptOf(resource, unacknowledged.xml);
    }
  }

  #refusalOf({ unanswered }: Resource, xml: string): Receipt | undefined {
    if (unanswered === undefined || unanswered.size === 0) return undefined;
    const iq = parse(xml);
    const { type, from, id } = iq.attrs;
    if (from === undefined || (type !== 'get' && type !== 'set')) return undefined;
    const key = `${packJid(unpackJid(from))} ${id}`;
    return (isReceived) => {
      if (unanswered.delete(key) && !isReceived) returnError(this.#kernel, iq, 'service-unavailable');
    };
  }
}
