/** What a history has done to its world, as far as the theorems' premises depend on it. It knows only what clients,
 *  the operator and the network did, and nothing that a server says of itself. @module */
import type { Login } from './client/device.ts';
import type { Session } from './client/session.ts';
import type { EventLoop } from './environment/event-loop.ts';

/** How long links may take to notice a fault and to be set up again: the limits of liveness, and `s2s.waitMs`. */
export const LINK_RECOVERY_MS = 130_000;
/** How long the core leaves a store alone that has failed. */
export const DISK_RECOVERY_MS = 15_000;

/** Something that happened to an account or a domain at a time. */
export interface Incident {
  readonly kind: 'crash' | 'stop' | 'password' | 'removal' | 'clock';
  /** A domain or a bare JID. */
  readonly of: string;
  readonly at: number;
  readonly isByOperator: boolean;
  /** The accounts that had a session then. */
  readonly online: ReadonlySet<string>;
}

/** Whether one account blocks another. `unsure` while a request is under way, and after one has failed. */
export interface Block {
  state: 'on' | 'off' | 'unsure';
  changedAt: number;
  /** How many requests there have been, and how many of them are not answered. */
  requests: number;
  pending: number;
}

export class Conditions {
  /** The time of the last rest. */
  restedAt = -1;
  /** Until when links, and stores, may not have recovered; -1 where none has failed. */
  linksFailedUntil = -1;
  diskFailedUntil = -1;
  diskStalledUntil = -1;
  readonly incidents: Incident[] = [];
  /** By owner and contact, with a space between. */
  readonly blocks = new Map<string, Block>();
  /** Accounts that have used privacy lists, which replace the block list in ways that no theorem here follows. */
  readonly withLists = new Set<string>();
  /** Owner and contact, where the owner has ever approved a subscription of the contact. */
  readonly approvals = new Set<string>();
  /** The operator has put people into shared groups, which are in no stored roster. */
  hasGroups = false;
  /** Somebody has sent more than the default limits take. */
  isFlooded = false;
  /** Somebody has said more in a room than is kept for a sleeping device. */
  hasChatter = false;
  /** The accounts of which a client has asked for push notifications, to any service. */
  readonly withPush = new Set<string>();
  /** By account: when a session of it last began, ended or changed, and when one was last found unresponsive. */
  readonly #changedAt = new Map<string, number>();
  readonly #unresponsiveAt = new Map<string, number>();
  readonly #loop: EventLoop;

  readonly #logins: readonly Login[];
  readonly #changedKeys: readonly string[];

  /** @param logins all that have begun, as the list grows
   *  @param changedKeys the keys of the configuration that differ from the defaults */
  constructor(loop: EventLoop, logins: readonly Login[], changedKeys: readonly string[]) {
    this.#loop = loop;
    this.#logins = logins;
    this.#changedKeys = changedKeys;
  }

  /** Whether the configuration lets links come up, and carry all that the history sends. */
  get areLinksSound(): boolean {
    return this.#isWithin(/^s2s\.(enabled|dialback|queueLimit|linkLimit|unack)|^limits\.(maxQueued|.*OfServers)/);
  }

  /** Whether no limit that ends a session or refuses a message can be reached: none is lowered, and nobody floods. */
  get isWithinLimits(): boolean {
    return this.#isWithin(/^(limits|accounts|resumption|offline)\.(?!acrossRestarts)|TimeoutMs$/);
  }

  /** Whether the server reads what a client sends at once. */
  get isPrompt(): boolean {
    return this.#isWithin(/PerSecond|burstMs/);
  }

  #isWithin(limits: RegExp): boolean {
    return !this.isFlooded && !this.#changedKeys.some((key) => limits.test(key));
  }

  change(account: string): void {
    this.#changedAt.set(account, this.#loop.now);
  }

  /** A session of the account has a route, or may have, and its client does not read; for so long from now. */
  noteUnresponsive(account: string, forMs = 0): void {
    this.#unresponsiveAt.set(account, Math.max(this.#unresponsiveAt.get(account) ?? 0, this.#loop.now + forMs));
  }

  /** Whether the account may have a session that no client knows of, since a login was cut off. */
  isInDoubt(account: string): boolean {
    return !this.isResponsive(account, this.#loop.now + 1);
  }

  /** Whether every client of the account has read all that it was sent, from a time until now. */
  isResponsive(account: string, since: number): boolean {
    const wasDeaf = ({ stream: { deafSince, releasedAt = this.#loop.now } }: Login): boolean =>
      deafSince !== undefined && releasedAt >= since;
    if (this.#logins.some((login) => login.account === account && wasDeaf(login))) return false;
    return (this.#unresponsiveAt.get(account) ?? -Infinity) < since;
  }

  /** Whether nothing has happened to the account's sessions since the last rest. */
  isSteady(account: string): boolean {
    return this.isUnchanged(account) && this.isResponsive(account, this.restedAt);
  }

  /** The same, whether or not they read. */
  isUnchanged(account: string): boolean {
    return (this.#changedAt.get(account) ?? -Infinity) < this.restedAt;
  }

  /** Whether stanzas between two addresses have met no failure of a store or a link since a time. */
  isReliable(a: string, b: string, since: number): boolean {
    return (
      this.diskFailedUntil < since && (siteOf(a) === siteOf(b) || (this.linksFailedUntil < since && this.areLinksSound))
    );
  }

  /** Whether the server has all that a session has said of itself: no store has failed in its time. */
  isKnown(session: Session): boolean {
    return this.diskFailedUntil < session.begunAt;
  }

  /** Whether the owner may have blocked the contact at some moment since a time. */
  mayBlock(owner: string, contact: string, since: number): boolean {
    const block = this.blocks.get(`${owner} ${contact}`);
    return block !== undefined && (block.state !== 'off' || block.changedAt >= since || this.withLists.has(owner));
  }

  /** Whether the owner has blocked the contact all the time since then. */
  hasBlocked(owner: string, contact: string, since: number): boolean {
    const block = this.blocks.get(`${owner} ${contact}`);
    return (
      block?.state === 'on'
      && block.changedAt < since
      && !this.withLists.has(owner)
      && !this.happened(['removal'], owner, 0)
    );
  }

  /** Whether something of these kinds has happened to an address, or to its server, since a time. */
  happened(kinds: readonly Incident['kind'][], jid: string, since: number): Incident | undefined {
    return this.incidents.find(({ kind, of, at }) => {
      return at >= since && kinds.includes(kind) && (of === siteOf(jid) || jid === of || jid.startsWith(`${of}/`));
    });
  }
}

/** The domain of the server that has an address: its last two labels. */
export function siteOf(jid: string): string {
  return /[^.@/]+\.[^.@/]+(?=\/|$)/.exec(jid)?.[0] ?? jid;
}
