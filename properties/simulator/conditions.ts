/** What clients and the operator have done to their world, as far as the theorems' premises depend on it. It knows
 *  nothing that a server says of itself. Not here: failures (failures.ts), blocks (blocks.ts). @module */
import { bareOf } from '../../src/judges/presence.ts';
import type { Login } from './client/device.ts';
import type { Message } from './client/session.ts';
import type { EventLoop } from './environment/event-loop.ts';

/** A change of an account that ends its sessions; a dismissal, and the expiry of a login, end one of them. */
export interface Incident {
  readonly kind: 'password' | 'removal' | 'dismissal' | 'expiry';
  readonly account: string;
  readonly at: number;
  /** The rest at which it was no longer under way; Infinity until then. */
  until: number;
  readonly isByOperator: boolean;
  /** Whether the client that has asked for it may still send its request again. */
  readonly isPending: () => boolean;
}

/** An operation, or a call of the embedding program. */
export interface AskedOperation {
  readonly name: string;
  readonly domain: string;
  readonly at: number;
  /** `done`, or the condition of its refusal. */
  outcome?: string;
}

/** Every kind of incident ends a session. */
export const ENDINGS = ['password', 'removal', 'dismissal', 'expiry'] as const;

/** A request to change the bookmark of the group. `doneAt` is Infinity unless the client has read a result. */
export interface BookmarkChange {
  readonly user: string;
  readonly how: 'follow' | 'mute' | 'remove';
  readonly askedAt: number;
  readonly doneAt: number;
}

/** The keys whose limits can refuse a login, end a detached session, stop a link, or do any harm. */
const limitsOn = {
  login: /resourceLimit|maxConnections|[uU]nauthenticated|slowLogin/,
  resumption: /^resumption\.(sessions|\w+Bytes)|(resource|request)Limit|maxQueued|[uU]nauthenticated|(Second|burstMs)$/,
  links: /^s2s\.(enabled|dialback|queueLimit|linkLimit|unack)/,
  anything: /^(limits|accounts|resumption|offline)\.(?!acrossRestarts)|TimeoutMs$/,
};

export class Conditions {
  /** The time of the last rest. */
  restedAt = -1;
  /** When disks and the network have stopped failing, and the servers have had the time to recover. */
  healsAt = -1;
  diskStalledUntil = -1;
  readonly incidents: Incident[] = [];
  readonly operations: AskedOperation[] = [];
  /** Owner and contact, where the owner has ever approved a subscription of the contact. */
  readonly approvals = new Set<string>();
  /** The operator has put people into shared groups, which are in no stored roster. */
  hasGroups = false;
  /** The sender and the recipient of a flood, which is more than the default limits take; and when it began. */
  readonly flooded = new Map<string, number>();
  /** The accounts of which a client has left the first room on purpose. */
  readonly leavers = new Set<string>();
  /** The requests that begin or end a subscription to the market, and by their ids the messages to it. */
  readonly marketChanges: {
    readonly user: string;
    readonly is: boolean;
    readonly sentAt: number;
    readonly doneAt: number;
  }[] = [];
  /** The users whom its owner has silenced, until they or he may have undone that. */
  readonly marketSilenced = new Map<
    string,
    { readonly isMuted: boolean; readonly sentAt: number; readonly doneAt: number }
  >();
  readonly marketPosts = new Map<string, { readonly from: string; readonly sentAt: number }>();
  /** The rooms that a store has given up during the removal of an account, each with the earliest such removal. */
  readonly roomEnds: { readonly room: string; readonly at: number; readonly removal: Incident }[] = [];
  /** The read markers that were sent to the group, each with the message that it names. */
  readonly groupMarkers: { readonly marker: Message; readonly read: Message }[] = [];
  readonly groupBookmarks: BookmarkChange[] = [];
  /** The rooms whose members or options somebody has tried to change. */
  readonly administered = new Set<string>();
  /** The accounts of which a client has asked for push notifications, to any service. */
  readonly withPush = new Set<string>();
  /** By account: when a session of it was last found unresponsive. */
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

  get isFlooded(): boolean {
    return this.flooded.size > 0;
  }

  /** Whether the configuration lets links come up, and carry all that a history without a flood sends. */
  get areLinksSound(): boolean {
    return !this.#hasChanged(limitsOn.links) && !this.#hasChanged(/^limits\.(maxQueued|.*OfServers)/);
  }

  /** Whether no limit that ends a session or refuses a message can be reached: none is lowered, and nobody floods. */
  get isWithinLimits(): boolean {
    return !this.isFlooded && !this.#hasChanged(limitsOn.anything);
  }

  /** Whether an account can reach a limit of some kind: one is lowered, or the account has a part in a flood. */
  mayReachLimit(kind: keyof typeof limitsOn, account: string): boolean {
    return this.flooded.has(account) || this.#hasChanged(limitsOn[kind]);
  }

  /** Whether the server reads what a client sends at once. */
  get isPrompt(): boolean {
    return !this.isFlooded && !this.#hasChanged(/PerSecond|burstMs/);
  }

  #hasChanged(keys: RegExp): boolean {
    return this.#changedKeys.some((key) => keys.test(key));
  }

  /** @param cause who has asked for it, if somebody has */
  noteIncident(
    kind: Incident['kind'],
    account: string,
    cause: Pick<Incident, 'isByOperator' | 'isPending'> = { isByOperator: false, isPending: () => false },
  ): void {
    this.incidents.push({ kind, account, at: this.#loop.now, until: Infinity, ...cause });
  }

  /** A room has left its store. Only the removal of an owner explains that, so any other end excuses nothing. */
  noteRoomEnd(room: string): void {
    const removal = this.incidents.find(({ kind, until }) => kind === 'removal' && until === Infinity);
    if (removal !== undefined) this.roomEnds.push({ room, at: this.#loop.now, removal });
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

  /** A change of these kinds to the account of an address that was under way at some moment since a time. */
  happened(kinds: readonly Incident['kind'][], jid: string, since: number): Incident | undefined {
    return this.incidents.find(
      ({ kind, account, until }) => until > since && kinds.includes(kind) && account === bareOf(jid),
    );
  }
}
