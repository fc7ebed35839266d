/** The states of all visits, by full JID and room. They may outlive a route (decision 0011). Not here: what happens to
 *  them (host.ts). @module */
import { isOwing, stepVisit } from '../../../machines/visit.ts';
import type { BareJid, FullJid } from '../../../machines/vocabulary.ts';
import { detached } from '../xml/detached.ts';

/** The state of the machine, with the names and times that turn stanzas and the clock into its events. */
export interface Visit {
  state: typeof stepVisit.initial;
  /** The nick under which the room knows the resource, as far as anybody has said. */
  nick: string;
  /** When the machine has entered `left`, in milliseconds since the epoch. */
  leftAt?: number;
  /** The `id` of the last check, until its answer. */
  checkId?: string;
  /** Since when each check has had an error that the room can't be reached, in milliseconds since the epoch. */
  unreachableSince?: number;
}

const NONE: ReadonlyMap<BareJid, Visit> = new Map();

export class Visits {
  readonly #all = new Map<FullJid, Map<BareJid, Visit>>();

  /** The visits of a full JID, the oldest first. */
  of(full: FullJid): ReadonlyMap<BareJid, Visit> {
    return this.#all.get(full) ?? NONE;
  }

  get(full: FullJid, room: BareJid): Visit | undefined {
    return this.#all.get(full)?.get(room);
  }

  /** The rooms that owe a goodbye to any session of a full JID. */
  owing(full: FullJid): (readonly [BareJid, Visit])[] {
    return [...this.of(full)].filter(([, { state }]) => isOwing(state));
  }

  /** The visit to a room that owes its goodbye to the present session. */
  current(full: FullJid, room: BareJid): Visit | undefined {
    const visit = this.get(full, room);
    return visit !== undefined && visit.state.context.visits > 0 ? visit : undefined;
  }

  /** Whether a session has asked to enter a room, or is in, and has not left. */
  isStaying(full: FullJid, room: BareJid): boolean {
    const visit = this.current(full, room);
    return visit !== undefined && !visit.state.hasTag('leaving');
  }

  /** The rooms whose visit has ended, and which may still answer. */
  ended(full: FullJid): BareJid[] {
    const hasEnded = ({ state }: Visit): boolean => !isOwing(state) && !state.hasTag('unrequested');
    return [...this.of(full)].flatMap(([room, visit]) => (hasEnded(visit) ? room : []));
  }

  /** How many rooms have shown a full JID in unasked. */
  countUnrequested(full: FullJid): number {
    let count = 0;
    for (const { state } of this.of(full).values()) if (state.hasTag('unrequested')) count += 1;
    return count;
  }

  /** The full JIDs to which rooms owe a goodbye. */
  get awaiting(): FullJid[] {
    return [...this.#all.keys()].filter((full) => this.owing(full).length > 0);
  }

  /** Makes a visit the newest, also where its room was visited before. */
  add(full: FullJid, room: BareJid, visit: Visit = { state: stepVisit.initial, nick: '' }): Visit {
    const visits = this.#all.get(full) ?? new Map<BareJid, Visit>();
    visits.delete(room);
    this.#all.set(full, visits.set(detached(room) as BareJid, visit));
    return visit;
  }

  delete(full: FullJid, room: BareJid): void {
    const visits = this.#all.get(full);
    if (visits?.delete(room) === true && visits.size === 0) this.#all.delete(full);
  }
}
