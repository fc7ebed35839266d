/** The actors that other programs have reported, grouped into the rows of the page's list. @module */
import { reportLimits } from './reported-notices.ts';
import type { Guest } from './source.ts';
import { partLimit } from './subject.ts';

/** An actor of another program. */
export interface RemoteActor {
  readonly row: Row;
  readonly machine: string;
  /** The part of the actor's name below the first actor of its row; empty for that one. */
  readonly part: string;
  path: string;
  /** Context, output and error, bounded. */
  data: unknown;
  /** The ids of the transitions of its last step that took any. */
  transitions: readonly string[];
  isOver: boolean;
}

/** Actors that are shown together. */
export interface Row {
  readonly guest: Guest;
  /** By slot: the machine, and the part if there is one. */
  readonly actors: Map<string, RemoteActor>;
  /** Whether its program went away while actors of it were running. */
  isCutOff: boolean;
}

/** An actor's key in its row. */
export const slotOf = ({ machine, part }: Pick<RemoteActor, 'machine' | 'part'>): string =>
  part === '' ? machine : `${machine} ${part}`;

export class Rows {
  readonly #rows = new Map<string, Row>();
  /** The rows whose actors have all ended, the oldest first. */
  readonly #ended = new Set<Row>();
  /** How many running actors each machine has. */
  readonly #users = new Map<string, number>();
  #last = 0;
  running = 0;

  get(id: string): Row | undefined {
    return this.#rows.get(id);
  }

  get actors(): readonly RemoteActor[] {
    return [...this.#rows.values()].flatMap(({ actors }) => [...actors.values()]);
  }

  isRunning(machine: string): boolean {
    return this.#users.has(machine);
  }

  /** Adds an actor to the row that it belongs to. If that is full, or has another in the same slot, the actor gets a
   *  row of its own, so that none is hidden.
   *  @param wanted the row that it belongs to, if any
   *  @param name of a row of its own */
  add(wanted: Guest | undefined, name: string, machine: string, part: string): RemoteActor {
    const { actors } = this.#rows.get(wanted?.id ?? '') ?? {};
    const fits =
      actors === undefined || (actors.size < partLimit && actors.get(slotOf({ machine, part }))?.isOver !== false);
    const guest = (fits ? wanted : undefined) ?? { id: `r${(this.#last += 1)}`, name };
    const row = this.#rows.get(guest.id) ?? { guest, actors: new Map(), isCutOff: false };
    const actor = {
      row,
      machine,
      part: guest === wanted ? part : '',
      path: '',
      data: {},
      transitions: [],
      isOver: false,
    };
    this.#rows.set(guest.id, row);
    this.#ended.delete(row);
    row.actors.set(slotOf(actor), actor);
    this.#count(machine, 1);
    return actor;
  }

  /** Notes that an actor has ended. The first actors of a row stay, so that the page can still show their last state.
   *  @returns whether an older row had to leave */
  end(actor: RemoteActor): boolean {
    const { row } = actor;
    actor.isOver = true;
    this.#count(actor.machine, -1);
    if (actor.part !== '') row.actors.delete(slotOf(actor));
    if ([...row.actors.values()].every(({ isOver }) => isOver)) this.#ended.add(row);
    const [oldest] = this.#ended;
    if (oldest === undefined || this.#ended.size <= reportLimits.endedRows) return false;
    this.#ended.delete(oldest);
    return this.#rows.delete(oldest.guest.id);
  }

  #count(machine: string, by: number): void {
    const count = (this.#users.get(machine) ?? 0) + by;
    this.running += by;
    if (count === 0) this.#users.delete(machine);
    else this.#users.set(machine, count);
  }
}
