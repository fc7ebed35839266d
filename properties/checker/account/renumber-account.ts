/** Gives the positions and counters of an account and its store their smallest values, and keeps the result of each
 *  comparison that the step makes. It holds for chats, a store that doesn't fail, and logins without an iq. Not here:
 *  the clients (renumber.ts), the clock and the numbers of requests (counters.ts). @module */
import { STORED_HEAD } from '../../../machines/account/positions.ts';
import type { Saved } from '../../../machines/account/saved.ts';
import { hasTag } from '../../../machines/engine/states.ts';
import { RangeSet } from '../../../machines/inbox/range-set.ts';
import type { Ranges } from '../../../machines/inbox/ranges.ts';
import { presenceMachine } from '../../../machines/presence.ts';
import { scaleLedger, scalePositions, scaleRanges } from './positions.ts';
import type { Scale } from './positions.ts';
import type { Store, StoreRequest } from './store.ts';
import type { World } from './world.ts';

type Session = Saved['sessions'][number];

/** What the account shares with its world. */
export interface Names {
  message(number: number): number;
  session(id: string): string;
  timer(name: string): string;
}

/** Closes the gaps between the numbers that are in use. Any other becomes the last of these before it.
 *  @param base is added to each new number */
function scaleOf(used: readonly number[], base: number): Scale {
  const numbers = [...new Set(used)];
  return (last) => base + numbers.filter((each) => each <= last).length;
}

const numbersIn = (...sets: readonly Ranges[]): number[] => sets.flatMap((ranges) => [...new RangeSet(ranges)]);

/** The scales of the store and of memory. They are the same but for an offset, once the ledger is loaded. */
function scalesOf({ log, messages }: Saved, { store, requests }: World): readonly [Scale, Scale] {
  const { needs, reading = [], readers, offset } = log;
  const inMemory = [
    ...numbersIn(needs.open, needs.aside, reading),
    ...messages.map(({ position }) => position),
    ...readers.flatMap(({ lastPage }) => lastPage),
  ];
  const stored = [
    ...store.rows.map(({ sequence }) => sequence),
    ...requests.flatMap((each) => (each.type === 'saveLedger' ? numbersIn(each.ledger.open, each.ledger.aside) : [])),
  ];
  // Without the ledger, the first position is the one that stands for the store.
  if (offset === undefined) return [scaleOf(stored, 0), scaleOf(inMemory, STORED_HEAD - 1)];
  const all = [...inMemory, ...stored.map((sequence) => sequence + offset)];
  return [
    scaleOf(
      all.map((position) => position - offset),
      0,
    ),
    scaleOf(all, STORED_HEAD),
  ];
}

export function renumberAccount(
  account: Saved,
  world: World,
  names: Names,
): [Saved, Pick<World, 'store' | 'requests'>] {
  const [ofStore, scale] = scalesOf(account, world);
  const { messages, log } = scalePositions(account, scale);
  const readers = log.readers.map((reader) => {
    const { received } = account.sessions.find(({ session }) => session === reader.session) as Session;
    const sent = reader.sent.map(([number, position]) => [number - received, position] as const);
    return { ...reader, session: names.session(reader.session), sent };
  });
  const renumbered: Saved = {
    ...account,
    sessions: account.sessions.map((each) => sessionOf(each, names)),
    timers: account.timers.map(({ timer, delayMs }) => ({ timer: names.timer(timer), delayMs })),
    messages: messages.map((each) => ({
      ...each,
      message: names.message(each.message as number),
      copies: each.copies.map((copy) => ({ ...copy, session: names.session(copy.session) })),
    })),
    log: { ...log, readers },
  };
  const requests = world.requests.map((each) => requestOf(each, ofStore, names));
  return [renumbered, { store: storeOf(world.store, ofStore, names), requests }];
}

function sessionOf(saved: Session, names: Names): Session {
  const { session, state, written, received } = saved;
  // A client that is not available has no use for its last priority.
  const { value, context } = state.presence;
  const isSilent = !hasTag(presenceMachine, { value }, 'getsPresence');
  const presence = isSilent ? { value, context: { ...context, priority: 0 } } : state.presence;
  const counts = { written: written - received, received: 0 };
  return { ...saved, session: names.session(session), state: { ...state, presence }, ...counts };
}

const storeOf = ({ rows, lastSequence }: Store<number>, scale: Scale, names: Names): Store<number> => ({
  rows: rows.map((row) => ({ ...row, sequence: scale(row.sequence), message: names.message(row.message) })),
  lastSequence: scale(lastSequence),
});

function requestOf(request: StoreRequest<number>, scale: Scale, names: Names): StoreRequest<number> {
  if (request.type === 'loadLedger') return request;
  if (request.type === 'readTexts') return { ...request, positions: scaleRanges(request.positions, scale) };
  const texts = request.texts.map((each) => ({
    sequence: scale(each.sequence),
    message: names.message(each.message),
  }));
  return { ...request, ledger: scaleLedger(request.ledger, scale), texts };
}
