/** Keeps a room out of a user's list if somebody whom she has blocked has made her a member, and she has never entered.
 *  Spec: XEP-0191 §3.3, XEP-0016 §2.2. Not here: its notifications (src/core/modules/missed/group-messages.ts).
 *  @module */
import { hash } from 'node:crypto';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { readPrivacy } from '../../core/privacy/document.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import { denialBy, subscriptionOf, unknownContact, type PrivacyList } from '../../core/state/privacy-list.ts';
import type { RoomExcerpt } from '../../core/store/conversation-operations.ts';
import type { AffiliationRecord, RosterSnapshot, Store } from '../../core/store/store.ts';

/** An account's affiliation, if another user has given it to her and she has not entered since. */
export const unaskedIn = ({ affiliations }: RoomExcerpt, account: BareJid): AffiliationRecord | undefined =>
  affiliations.find(({ jid, exit, grantedBy }) => jid === account && (exit === 'never-entered' || grantedBy));

/** The default privacy list of one account, which has her blocks. */
export class Blocks {
  readonly #store: Store;
  readonly #account: BareJid;
  readonly #list: PrivacyList;
  readonly #roster: RosterSnapshot | undefined;

  private constructor(store: Store, account: BareJid, list: PrivacyList, roster: RosterSnapshot | undefined) {
    this.#store = store;
    this.#account = account;
    this.#list = list;
    this.#roster = roster;
  }

  /** @returns undefined if she has no such list */
  static async read(store: Store, account: BareJid): Promise<Blocks | undefined> {
    const privacy = readPrivacy(await store.perform({ op: 'privacy.read', account }));
    const list = privacy?.lists.get(privacy.default ?? '') ?? [];
    if (list.length === 0) return undefined;
    const needsRoster = list.some(({ rule }) => rule.type === 'group' || rule.type === 'subscription');
    const roster = needsRoster ? await store.perform({ op: 'roster.read', account }) : undefined;
    return new Blocks(store, account, list, roster);
  }

  /** It differs whenever {@link hides} may. */
  get version(): string {
    return hash('sha256', JSON.stringify([this.#list, this.#roster?.version]), 'base64url');
  }

  /** Whether she has blocked who has added her to a room unasked. Where the membership doesn't say who that was,
   *  the room's creator stands in. */
  async hides(record: RoomExcerpt): Promise<boolean> {
    const unasked = unaskedIn(record, this.#account);
    if (unasked === undefined) return false;
    const by = unasked.grantedBy ?? (await this.#store.perform({ op: 'room.read', room: record.room }))?.creator;
    return by !== undefined && this.denies(by);
  }

  /** Whether she takes no messages from a bare JID. */
  denies(sender: string): boolean {
    const peer = parseJid(sender);
    if (peer === undefined || sender === this.#account || this.#account.endsWith(`@${sender}`)) return false;
    const contact = this.#roster?.records.find(({ jid }) => jid === sender);
    const facts = contact ? { subscription: subscriptionOf(contact), groups: contact.groups } : unknownContact;
    return denialBy(this.#list, 'message', peer, facts) !== undefined;
  }
}
