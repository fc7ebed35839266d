/** Makes the states of a scope without end finite: forgets the messages and sessions that are over, and numbers the
 *  others from the start. A property test shows that this commutes with each move. Not here: the numbers within the
 *  account (renumber-account.ts). @module */
import type { Saved } from '../../../machines/account/saved.ts';
import type { AccountState } from '../../../machines/index.ts';
import { resetCounters } from './counters.ts';
import { settledCountOf } from './open.ts';
import { renumberAccount } from './renumber-account.ts';
import type { Names } from './renumber-account.ts';
import type { AccountScope } from './scope.ts';
import { isLive, newClient, union } from './world.ts';
import type { Client, World } from './world.ts';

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
    message: (number) => number - settled,
    session: (id) => ids.get(id) ?? '',
    timer: (name) => name.replace(/(?<= ).*/, (id) => ids.get(id) ?? id),
  };
  const [next, ofStore] = renumberAccount(account as Saved, world, names);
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
    unattended: shift(world.unattended, settled).sort(),
    stored: shift(world.stored, settled).sort(),
    ...ofStore,
    timers: world.timers.map(names.timer).sort(),
    room: { ...world.room, answers },
    choices: 0,
    isOrderly: false,
  };
  return resetCounters(renumbered, next as AccountState<number>);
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
