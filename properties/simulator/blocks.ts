/** Who may have blocked whom, and when, by what clients have asked for and were answered. Spec: XEP-0191, XEP-0016.
 *  @module */
import { NS } from '../../src/core/xml/namespaces.ts';
import type { Session } from './client/session.ts';
import type { Iq } from './client/stanzas.ts';
import type { EventLoop } from './environment/event-loop.ts';

/** An entry of the block list. `unsure` while a request is under way, and after one has failed or raced. */
interface Entry {
  state: 'on' | 'off' | 'unsure';
  changedAt: number;
  requests: number;
  readonly pending: Session[];
}

/** The time for which a session's request may be in force. */
interface Period {
  readonly session: Session;
  readonly from: number;
  until: number;
}

/** The one privacy list of an account denies one contact. */
interface Version extends Period {
  readonly contact: string;
  isAnswered: boolean;
}

const privacy = (child: string): Iq => ['set', `<query xmlns="${NS.privacy}">${child}</query>`];

export class Blocks {
  readonly #loop: EventLoop;
  /** By owner and contact, with a space between. */
  readonly #entries = new Map<string, Entry>();
  readonly #versions: Version[] = [];
  /** While a session has the list active, that takes the place of the block list for it. */
  readonly #activations: Period[] = [];

  constructor(loop: EventLoop) {
    this.#loop = loop;
  }

  /** Blocks or unblocks a contact with the blocking command. */
  command(session: Session, contact: string, isOn: boolean): void {
    const key = `${session.account} ${contact}`;
    const entry: Entry = this.#entries.get(key) ?? { state: 'off', changedAt: 0, requests: 0, pending: [] };
    // The requests of one session keep their order.
    const isOrdered = entry.pending.every((each) => each === session);
    const number = (entry.requests += 1);
    entry.pending.push(session);
    this.#entries.set(key, Object.assign(entry, { state: 'unsure', changedAt: this.#loop.now }));
    const name = isOn ? 'block' : 'unblock';
    session.request(['set', `<${name} xmlns="${NS.blocking}"><item jid="${contact}"/></${name}>`], ({ attrs }) => {
      entry.pending.splice(entry.pending.indexOf(session), 1);
      entry.changedAt = this.#loop.now;
      if (isOrdered && entry.requests === number && attrs.type === 'result') entry.state = isOn ? 'on' : 'off';
    });
  }

  /** Makes the account's privacy list deny a contact; then the session activates the list, or declines any. */
  list(session: Session, contact: string, isActive: boolean): void {
    const period = { session, from: this.#loop.now, until: Infinity };
    const version = { ...period, contact, isAnswered: false };
    const replaced = this.#versions.filter(
      (each) => each.session === session || (each.session.account === session.account && each.isAnswered),
    );
    const declined = isActive ? [] : this.#activations.filter((each) => each.session === session);
    this.#versions.push(version);
    if (isActive) this.#activations.push(period);
    const list = `<list name="l"><item type="jid" value="${contact}" action="deny" order="1"/></list>`;
    session.request(privacy(list), ({ attrs }) => {
      version.isAnswered = true;
      if (attrs.type === 'result') this.#end(replaced);
    });
    session.request(privacy(isActive ? '<active name="l"/>' : '<active/>'), ({ attrs }) => {
      if (attrs.type === 'result') this.#end(declined);
    });
  }

  /** An active list ends with its session, and so does a request that was never answered. */
  noteRest(hasEnded: (session: Session) => boolean): void {
    this.#end(this.#activations.filter(({ session, until }) => until === Infinity && hasEnded(session)));
    for (const { pending } of this.#entries.values())
      pending.splice(0, Infinity, ...pending.filter((each) => !hasEnded(each)));
  }

  /** Whether the owner may have blocked the contact at some moment since a time. */
  mayBlock(owner: string, contact: string, since: number): boolean {
    const entry = this.#entries.get(`${owner} ${contact}`);
    if (entry !== undefined && (entry.state !== 'off' || entry.changedAt >= since)) return true;
    return this.#activeSince(owner, since).some((active) =>
      this.#versions.some(({ session, contact: denied, from, until }) => {
        const isSame = session.account === owner && denied === contact;
        return isSame && from <= active.until && until >= Math.max(active.from, since);
      }),
    );
  }

  /** The same, in either direction. */
  mayPart(one: string, other: string, since: number): boolean {
    return this.mayBlock(one, other, since) || this.mayBlock(other, one, since);
  }

  /** Whether the owner has blocked the contact for all its sessions, all the time since then. */
  hasBlocked(owner: string, contact: string, since: number): boolean {
    const entry = this.#entries.get(`${owner} ${contact}`);
    return entry?.state === 'on' && entry.changedAt < since && !this.hasActiveList(owner, since);
  }

  hasActiveList(owner: string, since: number): boolean {
    return this.#activeSince(owner, since).length > 0;
  }

  /** The account is being removed, and its block list with it unless that fails. */
  doubt(owner: string): void {
    for (const [key, entry] of this.#entries) {
      if (!key.startsWith(`${owner} `) || entry.state === 'off') continue;
      Object.assign(entry, { state: 'unsure', changedAt: this.#loop.now, requests: entry.requests + 1 });
    }
  }

  #activeSince(owner: string, since: number): Period[] {
    return this.#activations.filter(({ session, until }) => session.account === owner && until >= since);
  }

  #end(periods: readonly Period[]): void {
    for (const period of periods) period.until = Math.min(period.until, this.#loop.now);
  }
}
