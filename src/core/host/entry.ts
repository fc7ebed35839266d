/** Extends a message of the rules by its stanza. Not here: what each field means (state/entry.ts). @module */
import { EntryOf } from '../../../machines/messages/entry.ts';
import type { Arrival } from '../../../machines/messages/entry.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { About, Receipt } from '../state/parcel.ts';
import type { Account, Copy, Entry } from '../state/resources.ts';

export class CoreEntry extends EntryOf<Copy> implements Entry {
  readonly account: Account;
  readonly to: Jid;
  readonly at: number;
  pending: Entry['pending'];
  xml = '';
  mayBeDelayed = true;
  about: About | undefined;
  archived: number | undefined;
  event: Entry['event'];
  isDisplaced = false;
  wasAttended = false;
  waiters?: Receipt[];

  constructor(account: Account, position: number, to: Jid, at: number, arrival: Arrival) {
    super(position, arrival);
    this.account = account;
    this.to = to;
    this.at = at;
  }

  get size(): number {
    return this.xml.length;
  }

  get isArchived(): boolean {
    return this.archived !== undefined;
  }

  get isStorable(): boolean {
    return this.traits.isStorable;
  }

  get isReceived(): boolean {
    return this.state.hasTag('reachedClient') || this.state.hasTag('seen');
  }

  noteArchived(number: number): void {
    this.archived = number;
    if (this.shared !== undefined) this.shared.number = number;
    for (const sibling of this.siblings) sibling.archived = number;
  }

  dropText(): void {
    this.xml = '';
    this.name = this.about = undefined;
  }
}
