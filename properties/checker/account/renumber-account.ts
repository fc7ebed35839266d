/** Gives the counters of an account their smallest values, and keeps the result of each comparison that the step
 *  makes. It holds for a store that doesn't fail, and logins without an iq. Not here: the world around
 *  the account (renumber.ts), the clock and the numbers of requests (counters.ts). @module */
import { hasTag } from '../../../machines/engine/states.ts';
import { deliveryMachine } from '../../../machines/sessions/delivery.ts';
import { presenceMachine } from '../../../machines/presence.ts';
import type { Saved } from '../../../machines/account/saved.ts';
import type { Removal } from '../../../machines/messages/host.ts';
import { prefix, union } from '../../../machines/inbox/ranges.ts';
import type { Ranges } from '../../../machines/inbox/ranges.ts';

type Session = Saved['sessions'][number];
type Request = Saved['requests'][number];

/** Stored rows are numbered so far apart. The numbers between them stand for deleted rows that a session recalls. */
export const ROW_DISTANCE = 100;

/** What the account shares with its world. */
export interface Names {
  /** The sequences of the stored rows. */
  readonly rows: readonly number[];
  message(number: number): number;
  session(id: string): string;
  timer(name: string): string;
}

export const countUpTo = (numbers: readonly number[], last: number): number =>
  numbers.filter((each) => each <= last).length;

export function renumberAccount(account: Saved, names: Names): Saved {
  const [, , version, emptyAt] = account.counts.inbox;
  const { lastGiven } = account.counts;
  const positions = account.messages.map(({ position }) => position);
  const counters: Counters = {
    position: (position) => countUpTo(positions, position),
    version: (other) => Number(other === version),
    mayHaveStored: version !== emptyAt,
  };
  const sessions = new Map(
    account.sessions.map((each) => [each.session, new SessionNumbers(each, account.requests, names, counters)]),
  );
  const requestOf = (request: Request): Request => {
    if (request.type === 'store') return { ...request, position: counters.position(request.position) };
    if (request.type === 'aside') return { ...request, message: names.message(request.message as number) };
    return (sessions.get(request.session) as SessionNumbers).request(request);
  };
  return {
    ...account,
    sessions: [...sessions.values()].map((each) => each.session()),
    timers: account.timers
      .map(({ timer, delayMs }) => ({ timer: names.timer(timer), delayMs }))
      .sort((a, b) => (a.timer < b.timer ? -1 : 1)),
    requests: account.requests.map(requestOf),
    messages: account.messages.map((each) => ({
      ...each,
      message: names.message(each.message as number),
      position: counters.position(each.position),
    })),
    counts: {
      ...account.counts,
      inbox: [positions.length, 0, 1, counters.version(emptyAt)],
      ...(lastGiven && { lastGiven: lastGiven.map(([name, position]) => [name, counters.position(position)]) }),
    },
  };
}

interface Counters {
  /** A position is compared only with those of the messages in memory. */
  position(position: number): number;
  /** A version of the store is either the newest, or not. */
  version(version: number): number;
  readonly mayHaveStored: boolean;
}

const NO_CURSOR = { seen: 0, seenAvailable: 0, upTo: 0, takeovers: 0, retryAt: 0, since: 0 };

/** The new numbers of one session. The step never compares them with those of another. */
class SessionNumbers {
  readonly #saved: Session;
  readonly #names: Names;
  readonly #counters: Counters;
  readonly #had: Ranges;
  /** The sequences of deleted rows that it recalls. */
  readonly #deleted: readonly number[];

  constructor(saved: Session, requests: readonly Request[], names: Names, counters: Counters) {
    const { cursor, queue, session } = saved;
    this.#saved = saved;
    this.#names = names;
    this.#counters = counters;
    this.#had = this.#filled(cursor.had ?? prefix(cursor.seen));
    const ranges = [...this.#had, ...queue.flatMap((each) => ('removal' in each ? this.#coverOf(each.removal) : []))];
    const recalled = [
      cursor.seen,
      cursor.rewoundFrom ?? 0,
      ...ranges.flatMap(({ after, upTo }) => [after, upTo]),
      ...queue.flatMap((each) => ('stored' in each ? each.stored.sequence : [])),
      ...requests.flatMap((each) => (each.type === 'load' && each.session === session ? (each.read.after ?? 0) : [])),
    ];
    this.#deleted = [...new Set(recalled)].filter((each) => each > 0 && !names.rows.includes(each));
  }

  /** A closed session waits for the answers to its requests, and reads no further. */
  get #isClosed(): boolean {
    return hasTag(deliveryMachine, this.#saved.delivery, 'closed');
  }

  session(): Session {
    const { cursor, written, received, queue, held, receiver, state } = this.#saved;
    const { position, version, mayHaveStored } = this.#counters;
    // A client that is not available has no use for its last priority.
    const { value, context } = state.presence;
    const isSilent = !hasTag(presenceMachine, { value }, 'getsPresence');
    const presence = isSilent ? { value, context: { ...context, priority: 0 } } : state.presence;
    const saved = {
      ...this.#saved,
      state: { ...state, presence },
      session: this.#names.session(this.#saved.session),
      written: 0,
      received: 0,
    };
    if (this.#isClosed) return { ...saved, receiver: stepReceiver.initial.value, cursor: NO_CURSOR };
    // `lastHad` is compared only with 0 and with stored rows, and only until the client's first presence.
    const lastHad = hasTag(stepReceiver.machine, { value: receiver }, 'available') ? 0 : (cursor.lastHad ?? 0);
    return {
      ...saved,
      cursor: {
        ...NO_CURSOR,
        seen: this.#sequence(cursor.seen),
        upTo: mayHaveStored ? version(cursor.upTo) : 0,
        retryAt: cursor.retryAt,
        since: position(cursor.since ?? 0),
        heldAhead: position(cursor.heldAhead ?? 0),
        rewoundFrom: this.#sequence(cursor.rewoundFrom ?? 0),
        had: this.#ranges(this.#had),
        lastHad: lastHad && Math.max(1, countUpTo(this.#names.rows, lastHad) * ROW_DISTANCE),
      },
      written: written - received,
      queue: queue.map((each) => this.#queued(each)),
      held: held.map((each) => this.#copy(each)),
    };
  }

  request(request: Extract<Request, { session: string }>): Request {
    const session = this.#names.session(request.session);
    if (request.type === 'remove') {
      // The store knows which rows are meant, and the step doesn't ask again.
      const { all, isAside = false, isPartial } = request.removal;
      const removal = { upTo: 0, mark: 0, all: this.#all(all), isAside, ...(isPartial && { isPartial }) };
      return { ...request, session, removal };
    }
    if (this.#isClosed) return { ...request, session, read: { version: 0, mark: 0 } };
    const { version, mark, after = 0 } = request.read;
    const read = { version: this.#counters.version(version), mark: this.#mark(mark), after: this.#sequence(after) };
    return { ...request, session, read };
  }

  #queued(queued: Session['queue'][number]): Session['queue'][number] {
    const number = queued.number - this.#saved.received;
    if ('position' in queued) return { ...this.#copy(queued), number };
    if ('origin' in queued) return { number, origin: this.#counters.position(queued.origin) };
    if ('stored' in queued)
      return {
        number,
        stored: { sequence: this.#sequence(queued.stored.sequence), mark: this.#mark(queued.stored.mark) },
      };
    const { upTo, all, mark } = queued.removal;
    const ranges = this.#ranges(this.#coverOf(queued.removal));
    return { number, removal: { upTo: this.#sequence(upTo), ranges, all: this.#all(all), mark: this.#mark(mark) } };
  }

  #copy<Copy extends { readonly position: number; readonly mark?: number }>(copy: Copy): Copy {
    const { position, mark } = copy;
    return {
      ...copy,
      position: this.#counters.position(position),
      ...(mark !== undefined && { mark: this.#mark(mark) }),
    };
  }

  #all(all: number | undefined): number | undefined {
    return all && this.#counters.version(all);
  }

  /** A mark says only whether the client has been available since. */
  #mark(mark: number): number {
    return mark === this.#saved.cursor.takeovers ? 0 : AVAILABLE;
  }

  #sequence(sequence: number): number {
    const earlier = this.#names.rows.filter((row) => row <= sequence);
    const rank = countUpTo(this.#deleted, sequence) - countUpTo(this.#deleted, earlier.at(-1) ?? 0);
    return earlier.length * ROW_DISTANCE + rank;
  }

  #ranges(ranges: Ranges): Ranges {
    return ranges.map(({ after, upTo }) => ({ after: this.#sequence(after), upTo: this.#sequence(upTo) }));
  }

  #coverOf({ upTo, ranges = prefix(upTo) }: Removal): Ranges {
    return this.#filled(ranges);
  }

  /** Closes the gaps whose rows are all deleted, but for the first, which says that a set has a gap. */
  #filled(ranges: Ranges): Ranges {
    if (ranges.length < 2) return ranges;
    const gaps = union(ranges.map(({ after }, index) => ({ after: ranges[index - 1]?.upTo ?? 0, upTo: after })));
    const { rows } = this.#names;
    const empty = gaps.slice(1).filter(({ after, upTo }) => countUpTo(rows, after) === countUpTo(rows, upTo));
    return union([...ranges, ...empty]);
  }
}
