/** T18: who may use a name, and for how long. Spec: RFC 6120 §8.1.2, XEP-0077 §3.2, XEP-0484 §3.6. @module */
import type { Context } from './context.ts';
import { bareOf } from './log.ts';
import type { Claim, Connection, Credential, Entry, Item } from './log.ts';

const domainOf = (jid: string): string => bareOf(jid).split('@').at(-1) as string;
const isAt = (site: string, jid: string): boolean => `.${domainOf(jid)}`.endsWith(`.${site}`);

/** Whether the sender of a claim has the name, and the right that it needs. */
function isEntitled({ site, peer, names, from, needs }: Claim, admins: readonly string[]): boolean {
  if (needs === 'server') return peer === 'program';
  if (needs === 'administrator' && !(peer === 'client' && admins.includes(bareOf(from)))) return false;
  if (peer === 'client') return names.includes(bareOf(from));
  return names.includes(domainOf(from)) && (peer !== 'server' || !isAt(site, from));
}

/** The end of what an account, or one of its devices, had at `since`. */
interface Revocation {
  readonly account: string;
  readonly device?: string;
  readonly since: number;
  /** The rests before and behind it. What happens between them may come before or after it. */
  readonly earliest: number;
  latest: number;
}

export class Authority {
  readonly #context: Context;
  readonly #claims = new Map<string, Claim>();
  /** The claims without a right of which nobody has read anything. */
  readonly #refused = new Set<string>();
  readonly #revocations: Revocation[] = [];
  readonly #accounts = new Map<Connection, string>();
  /** When logins end, and the first rest after that. */
  readonly #endings = new Map<Connection, { readonly at: number; restedAt?: number }>();
  /** By token, when a session became resumable; by room, when it was last administered. */
  readonly #enabledAt = new Map<string | undefined, number>();
  readonly #administeredAt = new Map<string, number>();
  /** By node, the latest end of a login that has enabled push for it. */
  readonly #tellsUntil = new Map<string, number>();
  #restedAt = -1;

  constructor(context: Context) {
    this.#context = context;
  }

  take(entry: Entry): void {
    const { at } = entry;
    const pending = { earliest: this.#restedAt, latest: Infinity };
    switch (entry.type) {
      case 'claimed':
        this.#claims.set(entry.claim.id, entry.claim);
        if (!isEntitled(entry.claim, this.#context.premises.admins)) this.#refused.add(entry.claim.id);
        return;
      case 'removed':
        return void this.#revocations.push({ account: entry.account, since: at, ...pending });
      case 'revoked':
        return void this.#revocations.push({ ...entry, ...pending });
      case 'administered':
        return void this.#administeredAt.set(entry.room, at);
      case 'authenticated':
        return this.#judgeLogin(entry);
      case 'consumed':
        return entry.item.is === 'registration' ? this.#noteRegistration(entry.connection, entry.item.node) : undefined;
      case 'written':
        return this.#judgeWritten(entry.connection, entry.item, at);
      case 'read':
        return entry.item.is === 'claim' ? this.#judgeClaim(entry.item.id) : undefined;
      case 'rest':
        return this.#rest(at, entry.phase === 'archives');
      default:
        return undefined;
    }
  }

  #judgeClaim(id: string): void {
    const { premises, ledgers } = this.#context;
    const claim = this.#claims.get(id);
    this.#refused.delete(id);
    if (claim === undefined) return ledgers.names.check(`a client reads ${id}, which nobody had the right to send`);
    const { peer, names, from, needs } = claim;
    const sender = `a ${peer} that has ${names.join(' and ')} has sent as ${from}`;
    ledgers.names.check(!isEntitled(claim, premises.admins) && `a client reads ${id}, which ${sender} (as ${needs})`);
  }

  #judgeLogin({ connection, credential, since, clock }: Extract<Entry, { type: 'authenticated' }>): void {
    const { account, token, validUntil = Infinity, endsLogin } = credential;
    this.#accounts.set(connection, account);
    if (endsLogin === true) this.#endings.set(connection, { at: validUntil - clock + since });
    if (token === undefined && validUntil === Infinity) return;
    const fault = clock >= validUntil ? 'has expired' : this.#isRevoked(credential, since) && 'was revoked';
    this.#context.ledgers.rights.check(fault && `${account} logs in with a token that ${fault}`);
  }

  #isRevoked({ account, token }: Credential, at: number): boolean {
    return this.#revocations.some(({ account: owner, device = token?.device, since, latest }) => {
      return owner === account && token !== undefined && token.device === device && token.readAt < since && latest < at;
    });
  }

  #noteRegistration(connection: Connection, node: string): void {
    const until = this.#endings.get(connection)?.at ?? Infinity;
    this.#tellsUntil.set(node, Math.max(until, this.#tellsUntil.get(node) ?? 0));
  }

  #judgeWritten(connection: Connection, item: Item, at: number): void {
    const { rights } = this.#context.ledgers;
    const { timerLatenessMs } = this.#context.premises;
    const account = this.#accounts.get(connection);
    if (item.is === 'enabled') this.#enabledAt.set(item.token, at);
    if (item.is === 'notification' && at > (this.#tellsUntil.get(item.node) ?? Infinity) + timerLatenessMs)
      rights.check(item.isTelling && `the notification for ${item.node} names a sender after its login has expired`);
    if (item.is === 'message' && !item.isError && this.#endings.has(connection)) {
      const isLate = item.message.sentAt > (this.#endings.get(connection)?.restedAt ?? Infinity);
      rights.check(isLate && `${account} gets ${item.message.name} after its login has expired`);
    }
    const removal = this.#revocations.findLast((each) => each.account === account && !each.device && each.latest < at);
    if (removal === undefined) return;
    if (item.is === 'resumed') {
      const isFormer = (this.#enabledAt.get(item.token) ?? Infinity) < removal.earliest;
      rights.check(isFormer && `${account} resumes a session of the removed account of that name`);
    }
    // A room of another server is not told of a removal.
    if (item.is === 'visit' && item.isInside && isAt(connection.site, item.room)) {
      const fault = `${account} has the affiliation in ${item.room} of the removed account of that name`;
      const mayBeGranted = (this.#administeredAt.get(item.room) ?? -1) > removal.earliest;
      if (item.isAppointed === true && mayBeGranted) rights.skip('granted');
      else rights.check(item.isAppointed === true && fault);
    }
  }

  #rest(at: number, isLast: boolean): void {
    this.#restedAt = at;
    for (const revocation of this.#revocations) revocation.latest = Math.min(revocation.latest, at);
    const { timerLatenessMs } = this.#context.premises;
    for (const ending of this.#endings.values()) if (at > ending.at + timerLatenessMs) ending.restedAt ??= at;
    for (const id of isLast ? this.#refused : [])
      if (this.#refused.delete(id)) this.#context.ledgers.names.check(false);
  }
}
