/** The state of the oracle of presence: the users of one server, their sessions, and what these and everybody elsewhere
 *  are owed. It shares no code with the server. Spec: RFC 6121 §8.5, XEP-0016 §2.2. Not here: what changes it
 *  (availability.ts, contacts.ts, privacy.ts). @module */
import { bareOf } from '../../../src/judges/presence.ts';
import { PRESENCE_LISTS } from '../arbitrary/presence-histories.ts';
import { sees } from './sight.ts';
import { noItem } from './subscription.ts';
import type { Item } from './subscription.ts';

/** A presence stanza, as far as the oracle tells one from another. */
export interface Presence {
  readonly from: string;
  readonly to: string;
  /** `available` stands for none. */
  readonly type: string;
  readonly id?: string | undefined;
  readonly status?: string | undefined;
  readonly priority?: number | undefined;
  /** The status codes of a room. */
  readonly codes?: readonly string[];
  readonly condition?: string | undefined;
}

/** What a session says of itself. */
export type Content = Pick<Presence, 'status' | 'priority'>;

/** What a privacy list tells apart: notifications that come in, those that go out, and all else. */
export type Traffic = 'in' | 'out' | 'other';

export class User {
  readonly jid: string;
  readonly sessions = new Set<Session>();
  readonly blocked = new Set<string>();
  readonly items = new Map<string, Item>();
  /** By contact, the last request for a subscription. */
  readonly requests = new Map<string, Presence>();
  /** Those who are in a shared group with the user. */
  shared: readonly string[] = [];
  /** Whether the subscribers have seen the user go; undefined once they may have seen different things. */
  hasLeft: boolean | undefined = false;

  constructor(jid: string) {
    this.jid = jid;
  }

  get contacts(): string[] {
    return [...new Set([...this.items.keys(), ...this.shared])].filter((contact) => contact !== this.jid);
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
  content: Content | undefined;
  isInvisible = false;
  isInterested = false;
  list: number = PRESENCE_LISTS.none;
  /** The addresses to which its last directed presence was available, and those to which it was unavailable. */
  readonly told = new Set<string>();
  readonly withdrawn = new Set<string>();
  /** Those of the told who take no place. `gone`: said to be unavailable, and may still believe in the session. `out`:
   *  a room knows that the session is not in it; `long out`: all that may have crossed its word has been answered. */
  readonly parted = new Map<string, 'gone' | 'out' | 'long out'>();
  /** Its addresses in the rooms elsewhere that owe it a goodbye, the first joined first. */
  readonly visits = new Set<string>();
  /** Those elsewhere whom it has read to be available, and who were neither its contacts nor its rooms then. */
  readonly strangers = new Set<string>();
  /** It is not known whether some of those have parted. */
  isPartingInDoubt = false;
  /** The resources whose last word to it since it became available was `available`, whether read or not. */
  readonly offered = new Set<string>();
  /** The presence that it must read, what it may read beside, and its roster pushes; for a judge to take. */
  readonly owed: Presence[] = [];
  readonly allowed: Presence[] = [];
  readonly pushes: string[] = [];

  constructor(jid: string, user: User) {
    this.jid = jid;
    this.user = user;
  }

  get isShown(): boolean {
    return this.content !== undefined && !this.isInvisible;
  }

  /** Whether it reads presence that goes to its bare JID. */
  get isListening(): boolean {
    return this.content !== undefined || this.isInvisible;
  }

  /** An active list takes the place of the block list. */
  allows(traffic: Traffic, address: string): boolean {
    const peer = bareOf(address);
    if (peer === this.user.jid || this.list === PRESENCE_LISTS.none) return this.user.allows(peer);
    return this.list !== PRESENCE_LISTS.all && (traffic === 'other' || this.list !== PRESENCE_LISTS[traffic]);
  }

  /** Whether its broadcast holds for the available sessions of an account. */
  isShownTo(account: string): boolean {
    const { user, isShown, withdrawn } = this;
    const [isSubscribed, isBlocked] = [account === user.jid || user.item(account).from, !this.allows('out', account)];
    const isWithdrawn = withdrawn.has(account);
    return sees({ isShown, isSubscribed, isWithdrawn, isBlocked, isListening: true, isDirected: false }) === true;
  }

  /** Its last broadcast, or the end of that. */
  presenceTo(to: string, isAvailable: boolean): Presence {
    return { from: this.jid, to, ...(isAvailable ? { type: 'available', ...this.content } : { type: 'unavailable' }) };
  }

  /** Owes it presence, unless its list keeps that out. */
  offer(presence: Presence): void {
    const { from, type } = presence;
    if (type === 'available') this.offered.add(from);
    else if (type === 'unavailable') this.offered.delete(from);
    if (this.allows(type === 'available' || type === 'unavailable' ? 'in' : 'other', from)) this.owed.push(presence);
  }

  /** Follows what somebody elsewhere says of himself. A bare JID's goodbye holds for its resources too. */
  noteStranger({ from, type, codes }: Presence): void {
    const isKnown = codes !== undefined || (this.isListening && this.user.item(bareOf(from)).to);
    if (type === 'available' && !isKnown && this.allows('in', from)) this.strangers.add(from);
    if (type !== 'unavailable') return;
    for (const each of this.strangers) if (each === from || bareOf(each) === from) this.strangers.delete(each);
  }

  /** Owes it the error for a stanza of its own. */
  refuse({ to, id }: Pick<Presence, 'to' | 'id'>, condition?: string): void {
    this.owed.push({ from: to, to: this.jid, type: 'error', id, condition });
  }
}

export class People {
  readonly users: ReadonlyMap<string, User>;
  readonly sessions = new Map<string, Session>();
  /** What is owed to addresses that belong to none of the users; for a judge to take. */
  readonly elsewhere: Presence[] = [];
  /** How many addresses a session may tell of itself. */
  readonly directedLimit: number;

  constructor(accounts: readonly string[], directedLimit = Infinity) {
    this.users = new Map(accounts.map((jid) => [jid, new User(jid)]));
    this.directedLimit = directedLimit;
  }

  begin(jid: string): Session {
    const session = new Session(jid, this.userAt(jid));
    this.sessions.set(jid, session);
    session.user.sessions.add(session);
    return session;
  }

  isHere(address: string): boolean {
    return this.users.has(bareOf(address));
  }

  userAt(address: string): User {
    return this.users.get(bareOf(address)) as User;
  }

  /** The sessions that read presence for an address. */
  readersAt(address: string): Session[] {
    if (!this.isHere(address)) return [];
    const isBare = address === bareOf(address);
    return [...this.userAt(address).sessions].filter((each) => (isBare ? each.isListening : each.jid === address));
  }

  deliver(presence: Presence): void {
    if (!this.isHere(presence.to)) this.elsewhere.push(presence);
    for (const reader of this.readersAt(presence.to)) {
      reader.offer(presence);
      if (!this.isHere(presence.from)) reader.noteStranger(presence);
    }
  }
}
