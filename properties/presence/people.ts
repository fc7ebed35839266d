/** The state of the model of presence: users, their sessions, and what each session is owed in the act at hand. It is
 *  made from a history alone. Spec: RFC 6121 §8.5, XEP-0016 §2.2. Not here: what changes it (availability.ts,
 *  contacts.ts, privacy.ts). @module */
import { bareOf } from '../../src/judges/presence.ts';
import { NAMES } from '../arbitrary/history.ts';
import { PRESENCE_LISTS } from '../arbitrary/presence-histories.ts';

/** What one roster says of one contact (RFC 6121 §A.1). */
export interface Item {
  to: boolean;
  from: boolean;
  pendingOut: boolean;
  pendingIn: boolean;
  isApproved: boolean;
  isListed: boolean;
}

export const noItem: Readonly<Item> = {
  to: false,
  from: false,
  pendingOut: false,
  pendingIn: false,
  isApproved: false,
  isListed: false,
};

/** What a privacy list tells apart: notifications that come in, those that go out, and all else. */
export type Traffic = 'in' | 'out' | 'other';

export class User {
  readonly jid: string;
  readonly sessions = new Set<Session>();
  readonly blocked = new Set<string>();
  readonly items = new Map<string, Item>();
  /** Those who are in a shared group with the user. */
  shared: readonly string[] = [];
  /** Whether the subscribers have seen the user go; undefined once they may have seen different things. */
  hasLeft: boolean | undefined = false;

  constructor(jid: string) {
    this.jid = jid;
  }

  /** The user's own item, whatever groups there are. */
  own(contact: string): Item {
    return this.items.get(contact) ?? (this.items.set(contact, { ...noItem }).get(contact) as Item);
  }

  item(contact: string): Readonly<Item> {
    const own = this.items.get(contact) ?? noItem;
    if (!this.shared.includes(contact)) return own;
    return { ...noItem, to: true, from: true, isListed: true, isApproved: own.isApproved };
  }

  allows(peer: string): boolean {
    return peer === this.jid || !this.blocked.has(peer);
  }
}

export class Session {
  readonly jid: string;
  readonly user: User;
  /** Of its last available presence; undefined while it is not available. */
  priority: number | undefined;
  isInvisible = false;
  isInterested = false;
  list: number = PRESENCE_LISTS.none;
  /** The addresses to which its last directed presence was available, and those to which it was unavailable. */
  readonly told = new Set<string>();
  readonly withdrawn = new Set<string>();
  /** Those of the told who were said to be unavailable since; they take no place. */
  readonly parted = new Set<string>();
  /** It is not known whether some of those have parted. */
  isPartingInDoubt = false;
  /** The resources whose last word to it since it became available was `available`, whether read or not. */
  readonly offered = new Set<string>();
  /** The presence that it must read in this act, as {@link wordsOf} has it. */
  owed: string[] = [];
  /** What it may read beside. */
  allowed: string[] = [];

  constructor(jid: string, user: User) {
    this.jid = jid;
    this.user = user;
  }

  get isShown(): boolean {
    return this.priority !== undefined && !this.isInvisible;
  }

  /** Whether it reads presence that goes to its bare JID. */
  get isListening(): boolean {
    return this.priority !== undefined || this.isInvisible;
  }

  /** An active list takes the place of the block list. */
  allows(traffic: Traffic, address: string): boolean {
    const peer = bareOf(address);
    if (peer === this.user.jid || this.list === PRESENCE_LISTS.none) return this.user.allows(peer);
    return this.list !== PRESENCE_LISTS.all && (traffic === 'other' || this.list !== PRESENCE_LISTS[traffic]);
  }

  sharesWith(contact: string): boolean {
    return this.user.item(contact).from && this.allows('out', contact);
  }

  isShownTo(contact: string): boolean {
    return this.isShown && !this.withdrawn.has(contact) && this.sharesWith(contact);
  }

  /** Owes it presence, unless its list keeps that out. */
  offer(from: string, type: string, priority?: number): void {
    if (type === 'available') this.offered.add(from);
    else if (type === 'unavailable') this.offered.delete(from);
    if (this.allows(type === 'available' || type === 'unavailable' ? 'in' : 'other', from))
      this.owed.push(wordsOf(from, type, priority));
  }
}

export const wordsOf = (from: string, type: string, priority?: number | string): string =>
  `${type} of ${from}${priority === undefined ? '' : ` with priority ${priority}`}`;

export class People {
  readonly users = new Map(NAMES.map((name) => [`${name}@localhost`, new User(`${name}@localhost`)]));
  readonly sessions = new Map<string, Session>();

  userAt(address: string): User {
    return this.users.get(bareOf(address)) as User;
  }

  /** The sessions that read presence for an address. */
  readersAt(address: string): Session[] {
    const isBare = address === bareOf(address);
    return [...this.userAt(address).sessions].filter((each) => (isBare ? each.isListening : each.jid === address));
  }

  deliver(to: string, from: string, type: string, priority?: number): void {
    for (const reader of this.readersAt(to)) reader.offer(from, type, priority);
  }
}
