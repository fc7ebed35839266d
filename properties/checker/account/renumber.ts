/** Makes the states of a scope without end finite: forgets the messages and sessions that are over, and numbers the
 *  others from the start. A property test shows that this commutes with each move. Not here: the numbers within the
 *  account (renumber-account.ts). @module */
import type { Saved } from '../../../machines/account/saved.ts';
import type { AccountState } from '../../../machines/index.ts';
import { resetCounters } from './counters.ts';
import { settledCountOf } from './open.ts';
import { ROW_DISTANCE, countUpTo, renumberAccount } from './renumber-account.ts';
import type { Names } from './renumber-account.ts';
import type { AccountScope } from './scope.ts';
import { isOfLog } from './store.ts';
import { isLive, newClient, union } from './world.ts';
import type { Client, PendingRequest, World } from './world.ts';

export function renumber(
  world: World,
  account: AccountState<number>,
  scope: AccountScope,
): readonly [World, AccountState<number>] {
  const settled = settledCountOf(scope, world, account);
  const shifted = world.clients.map((client) => withoutSettled(client, settled));
  const isPresent = ({ session, hasRoute }: Client): boolean =>
    hasRoute || account.sessions.some((each) => each.session === session);
  const present = shifted.filter(isPresent);
  const clients = [...merged(shifted.filter((each) => !isPresent(each))), ...present];
  const ids = new Map(clients.map((client, index) => [client.session, idOf(client, clients.slice(index))]));
  const names: Names = {
    rows: world.store.rows.map(({ sequence }) => sequence),
    message: (number) => number - settled,
    session: (id) => ids.get(id) ?? '',
    timer: (name) => name.replace(/(?<= ).*/, (id) => ids.get(id) ?? id),
  };
  const rows = world.store.rows.map(({ message, had }, index) => ({
    sequence: (index + 1) * ROW_DISTANCE,
    message: names.message(message),
    had: had?.toSorted(),
  }));
  const answers = world.room.answers.map((answer) => {
    const isAwaited = present.some(({ session, hasRoute }) => hasRoute && session === answer.session);
    return { ...answer, session: isAwaited ? names.session(answer.session) : '' };
  });
  const renumbered: World = {
    ...world,
    clients: clients.map((client) => ({ ...client, session: names.session(client.session) })),
    accepted: world.accepted - settled,
    kinds: world.kinds.slice(settled),
    refused: shift(world.refused, settled).sort(),
    taken: shift(world.taken, settled).sort(),
    bypassed: shift(world.bypassed, settled).sort(),
    withdrawnUpTo: Math.max(0, world.withdrawnUpTo - settled),
    store: { rows, lastSequence: (rows.length + 1) * ROW_DISTANCE - 1 },
    requests: world.requests.map((request) => requestOf(request, names)),
    timers: world.timers.map(names.timer).sort(),
    room: { ...world.room, answers },
    choices: 0,
    isOrderly: false,
  };
  return resetCounters(renumbered, renumberAccount(account as Saved, names) as AccountState<number>);
}

/** The newest session of a resource has its name, so that a story calls a client the same throughout. */
function idOf({ resource }: Client, fromIt: readonly Client[]): string {
  const { length } = fromIt.filter((each) => each.resource === resource);
  return length === 1 ? resource : `${resource}#${length}`;
}

const shift = (messages: readonly number[], settled: number): number[] =>
  messages.filter((each) => each > settled).map((each) => each - settled);

/** Of an ended session the judges ask only what it has received, what it is owed, and when it was available. */
function withoutSettled(client: Client, settled: number): Client {
  const received = shift(client.written.slice(0, client.received), settled);
  const common = {
    received: received.length,
    availableUpTo: Math.max(0, client.availableUpTo - settled),
    unstored: shift(client.unstored, settled),
  };
  if (!isLive(client)) {
    const { session, resource, phase, hasRoute, isOwedEcho, goodbyes } = client;
    return {
      ...newClient(session, resource),
      ...common,
      written: received.sort(),
      phase,
      hasRoute,
      isOwedEcho,
      goodbyes,
    };
  }
  return {
    ...client,
    ...common,
    written: shift(client.written, settled),
    forgotten: received.length,
    eligibleUpTo: Math.max(0, client.eligibleUpTo - settled),
    optedOutUpTo: 0,
    awayUpTo: Math.max(0, client.awayUpTo - settled),
    unstoredForUser: shift(client.unstoredForUser, settled),
    passed: client.passed.flatMap(([each, reason]) => (each > settled ? [[each - settled, reason] as const] : [])),
    settled: shift(client.settled, settled),
  };
}

/** One client for all sessions of a resource that the account has forgotten, if they concern an open message. */
function merged(gone: readonly Client[]): Client[] {
  const concerned = gone.filter(
    ({ received, availableUpTo, unstored }) => received + availableUpTo + unstored.length > 0,
  );
  return [...new Set(concerned.map(({ resource }) => resource))].sort().map((name) =>
    concerned
      .filter(({ resource }) => resource === name)
      .reduce((one, other) => {
        const [written, unstored] = [union(one.written, other.written), union(one.unstored, other.unstored)];
        const availableUpTo = Math.max(one.availableUpTo, other.availableUpTo);
        return { ...one, written, received: written.length, availableUpTo, unstored };
      }),
  );
}

/** To the store a request means the rows that it covers. */
function requestOf(request: PendingRequest, { rows, message }: Names): PendingRequest {
  if (request.type === 'store') return { ...request, message: message(request.message) };
  if (request.type === 'load') return { ...request, after: countUpTo(rows, request.after) * ROW_DISTANCE };
  if (isOfLog(request)) throw new Error('The positions of a log are not renumbered.');
  const given = request.ranges;
  const ranges = rows.flatMap((row, index) => {
    const sequence = (index + 1) * ROW_DISTANCE;
    return given.some(({ after, upTo }) => after < row && row <= upTo) ? { after: sequence - 1, upTo: sequence } : [];
  });
  return { ...request, ranges };
}
