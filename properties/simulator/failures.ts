/** The failures that a history has really caused: where, from when and until when. A failure that has hit nothing, such
 *  as a failing disk that nobody asked, is not among them. Not here: what they excuse (excuses.ts). @module */
import { bareOf } from '../../src/judges/presence.ts';
import { bounds } from './bounds.ts';

/** - `crash`, `stop`: of a server, until it runs again.
 *  - `store`: a server's store has refused a request.
 *  - `link`: a connection between the servers has fallen silent, was refused, or broke where it can't be resumed.
 *  - `reset`: one has broken that can be resumed at once, which may delay stanzas and loses none.
 *  - `limits`: the configuration, or a flood, keeps links from carrying everything.
 *  - `connection`: a client of an account doesn't read, or has lost its connection, and its session may go on.
 *  - `clock`: a server's time of day has jumped ahead by days. */
export type FailureKind = 'crash' | 'stop' | 'store' | 'link' | 'reset' | 'limits' | 'connection' | 'clock';

export interface Failure {
  readonly kind: FailureKind;
  /** The server's domain, or the client's address; empty for what lies between the servers. */
  readonly at: string;
  readonly from: number;
  /** When it has healed; Infinity until then. */
  until: number;
  /** For `store`, the accounts and rooms that the request named; none where it concerned the whole server. */
  readonly concerns?: ReadonlySet<string>;
  /** Asked at each rest, for a failure that ends at one. */
  readonly isOver?: () => boolean;
}

export const RESTARTS = ['crash', 'stop'] as const;
/** What can lose or repeat a stanza on its way between two sessions. */
export const LOSSY = [...RESTARTS, 'store', 'link', 'limits'] as const;
/** What can hold one up, too. */
export const DISTURBING = [...LOSSY, 'reset'] as const;

/** The domain of the server that has an address: its last two labels. */
export function siteOf(jid: string): string {
  return /([^.@/]+\.[^.@/]+|localhost)(?=\/|$)/.exec(jid)?.[0] ?? jid;
}

export function describeFailure({ kind, at, from, until }: Failure): string {
  const seconds = (ms: number): string => (ms / 1_000).toFixed(3);
  const end = until === from ? '' : until === Infinity ? ' on' : ` to ${seconds(until)}`;
  return `${kind} ${at === '' ? 'between the servers' : `at ${at}`}, ${seconds(from)}${end}`;
}

/** The servers and accounts that an obligation between some addresses depends on. */
class Path {
  readonly #sites: readonly string[];
  readonly #addresses: readonly string[];

  constructor(parties: readonly string[]) {
    this.#sites = [...new Set(parties.map(siteOf))];
    this.#addresses = parties.map(bareOf);
  }

  /** Until when a failure affects this path, its recovery included; -Infinity where it lies elsewhere. */
  affectedUntil({ kind, at, until, concerns }: Failure): number {
    const isRemote = this.#sites.length > 1;
    if (kind === 'connection') return this.#addresses.includes(at) ? until : -Infinity;
    if (at === '' ? !isRemote : !this.#sites.includes(at)) return -Infinity;
    if (kind !== 'store') return until + (isRemote && kind !== 'clock' ? bounds.linkRecoveryMs.value : 0);
    const isConcerned = concerns?.size === 0 || this.#addresses.some((each) => each === at || concerns?.has(each));
    return isConcerned ? until + bounds.storeRecoveryMs.value : -Infinity;
  }
}

/** Times are milliseconds of the history. `parties` are the addresses between which something is owed. */
export class Failures {
  readonly all: Failure[] = [];
  /** When the world was at rest. */
  readonly rests: number[] = [];

  add(failure: Failure): void {
    this.all.push(failure);
  }

  /** The first failure of these kinds that affects the parties at some time from `since` and before `until`. */
  find(
    kinds: readonly FailureKind[],
    parties: readonly string[],
    since: number,
    until = Infinity,
  ): Failure | undefined {
    if (this.all.length === 0) return undefined;
    const path = new Path(parties);
    return this.all.find((each) => kinds.includes(each.kind) && each.from < until && path.affectedUntil(each) > since);
  }

  /** The same, for as long as what began at `since` can have been under way. */
  during(kinds: readonly FailureKind[], parties: readonly string[], since: number): Failure | undefined {
    return this.find(kinds, parties, since) && this.find(kinds, parties, since, this.settledAfter(parties, since));
  }

  /** The first rest after a time at which no failure affects the parties; Infinity until there is one. Whatever was
   *  under way between them has arrived by then, or is stored. */
  settledAfter(parties: readonly string[], at: number): number {
    const path = new Path(parties);
    const isAffected = (rest: number): boolean =>
      this.all.some((each) => each.kind !== 'limits' && each.from < rest && path.affectedUntil(each) > rest);
    return this.rests.find((rest) => rest > at && !isAffected(rest)) ?? Infinity;
  }

  /** Whether servers, stores and links have had the time to recover from all that has affected the parties. */
  isHealed(parties: readonly string[], now: number): boolean {
    return this.find([...RESTARTS, 'store', 'link', 'reset'], parties, now) === undefined;
  }

  /** A store has refused a request. Refusals that follow each other closely count as one failure. */
  noteRefusal(domain: string, request: object, now: number): Failure {
    const concerns = new Set(
      JSON.stringify(request)
        .replace(/\\(u....|.)/g, ' ')
        .match(/(?<!\w)\w+@([\w.]+\.test|localhost)/g),
    );
    const last = this.all.at(-1);
    const isSame =
      last?.kind === 'store' && last.at === domain && [...(last.concerns ?? [])].join() === [...concerns].join();
    if (isSame && now - last.until < bounds.restMs.value) last.until = now;
    else this.add({ kind: 'store', at: domain, from: now, until: now, concerns });
    return this.all.at(-1) as Failure;
  }

  /** A server runs again. */
  noteRunning(domain: string, now: number): void {
    for (const failure of this.all)
      if (failure.at === domain && !failure.isOver) failure.until = Math.min(failure.until, now);
  }

  noteRest(now: number): void {
    for (const failure of this.all) if (failure.until === Infinity && failure.isOver?.()) failure.until = now;
    this.rests.push(now);
  }
}
