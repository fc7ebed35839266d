/** What a history has done to its world, as far as the theorems' premises depend on it. It knows only what clients,
 *  the operator and the network did, and nothing that a server says of itself. @module */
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
  /** By account: when a session of it last began, ended or changed, and when one was last found unresponsive. */
  readonly #changedAt = new Map<string, number>();
  readonly #unresponsiveAt = new Map<string, number>();
  readonly #loop: EventLoop;

  constructor(loop: EventLoop) {
    this.#loop = loop;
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
    return (this.#unresponsiveAt.get(account) ?? -Infinity) < since;
  }

  /** Whether nothing has happened to the account's sessions since the last rest. */
  isSteady(account: string): boolean {
    return (this.#changedAt.get(account) ?? -Infinity) < this.restedAt && this.isResponsive(account, this.restedAt);
  }

  /** Whether stanzas between two addresses have met no failure of a store or a link since a time. */
  isReliable(a: string, b: string, since: number): boolean {
    return this.diskFailedUntil < since && (siteOf(a) === siteOf(b) || this.linksFailedUntil < since);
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
