/** A room elsewhere with one visitor. It answers in order, and only when a history says so. Spec: XEP-0045 §7.2, §7.6,
 *  §7.14, §8.2, RFC 6120 §10.1. Not here: what the server must make of it (visits.ts). @module */
import type { Presence } from '../../random/presence/people.ts';
import type { Session } from '../../simulator/client/session.ts';
import type { Random } from '../../random/world/random.ts';

interface Request {
  /** `join` begins a visit. `again` is any other available presence: a repeated join, a status, a new nick. */
  kind: 'join' | 'again' | 'leave';
  readonly nick: string;
  readonly by: Session;
}

export class Room {
  readonly jid: string;
  /** What it has read and not answered. */
  queue: Request[] = [];
  /** `isUnexpected`: it has come in by a request that has crossed the end of its last visit. */
  occupant: { readonly by: Session; readonly nick: string; readonly isUnexpected: boolean } | undefined;
  /** The nick that the visitor has last joined with, or has been given. */
  nick = '';
  /** An answer doesn't name its request, and these have crossed so that a server can't tell which one it is for. */
  isInDoubt = false;
  /** All that the visitor's session has told it belongs to one visit. */
  isFirstVisit = true;
  readonly #visitor: string;

  constructor(jid: string, visitor: string) {
    this.jid = jid;
    this.#visitor = visitor;
  }

  /** Whether it has yet to say that a visit of a session has ended. */
  owes(session: Session): boolean {
    return this.occupant?.by === session || this.queue.some(({ kind, by }) => kind === 'join' && by === session);
  }

  /** Whether it has the visitor in, or may yet, if it reads nothing more. */
  get mayKeep(): boolean {
    return this.queue.length > 0 ? this.queue.at(-1)?.kind !== 'leave' : this.occupant !== undefined;
  }

  read({ to, type }: Presence, by: Session): void {
    const nick = to.slice(this.jid.length + 1);
    const kind = type === 'unavailable' ? 'leave' : this.owes(by) && this.mayKeep ? 'again' : 'join';
    const has = (sought: Request['kind']): boolean => this.queue.some((request) => request.kind === sought);
    this.isInDoubt ||=
      kind === 'join' ? has('again') || this.occupant?.isUnexpected === true : kind === 'again' && has('leave');
    if (kind === 'leave' || (kind === 'again' && !this.occupant && nick !== this.nick)) this.isFirstVisit = false;
    if (kind === 'join' || (kind === 'again' && !this.occupant)) this.nick = nick;
    this.queue.push({ kind, nick, by });
    this.#skipLeaves();
  }

  /** Answers the oldest request. */
  answer(random: Random, isGranted = random.chance(0.65)): Presence[] {
    const { occupant } = this;
    const request = this.queue.shift();
    if (request === undefined) return [];
    const { kind, nick, by } = request;
    if (kind === 'leave') return this.putOut(random, []);
    if (!isGranted) {
      const [next] = this.queue;
      if (occupant === undefined && kind === 'join' && next?.kind === 'again') next.kind = 'join';
      this.isFirstVisit &&= occupant !== undefined;
      this.#skipLeaves();
      return [{ ...this.#say(nick, 'error'), condition: 'conflict' }];
    }
    const isRenamed = occupant === undefined && random.chance(0.3);
    this.nick = isRenamed ? `${nick}2` : nick;
    this.occupant = { by, isUnexpected: kind === 'again', ...occupant, nick: this.nick };
    const welcome = this.#say(this.nick, 'available', isRenamed ? ['110', '210'] : ['110']);
    if (occupant === undefined || occupant.nick === nick) return [welcome];
    return [this.#say(occupant.nick, 'unavailable', ['303', '110']), welcome];
  }

  /** Some rooms name an occupant who leaves by its nick alone. */
  putOut(random: Random, codes = ['307']): Presence[] {
    const { occupant } = this;
    if (occupant === undefined) return [];
    const isBare = !this.isInDoubt && occupant.nick === this.nick && random.chance(0.3);
    this.occupant = undefined;
    this.isFirstVisit = false;
    this.#skipLeaves();
    return [this.#say(occupant.nick, 'unavailable', isBare ? codes : ['110', ...codes])];
  }

  /** Word of somebody else. */
  chatter(random: Random): Presence[] {
    return this.occupant === undefined ? [] : [this.#say('mercutio', random.pick(['available', 'unavailable']))];
  }

  /** Who isn't there and leaves is not answered. */
  #skipLeaves(): void {
    while (this.occupant === undefined && this.queue[0]?.kind === 'leave') this.queue.shift();
  }

  #say(nick: string, type: string, codes: readonly string[] = []): Presence {
    return { from: `${this.jid}/${nick}`, to: this.#visitor, type, codes };
  }
}
