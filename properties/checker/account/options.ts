/** The moves that a scope allows in a state of an account. Not here: what a move does (host.ts). @module */
import type { AccountState } from '../../../machines/index.ts';
import { sessionOf, wordsOfRequest } from './host.ts';
import type { Host } from './host.ts';
import { hasCapacity, settledCountOf } from './open.ts';
import { actions, wordsOfMessage } from './scope.ts';
import type { AccountScope, Action, Login, OpenBounds } from './scope.ts';
import { isCongested, isFailure, isLive, isOpen, isQuiet } from './world.ts';
import type { Client, World } from './world.ts';

export type Option = readonly [label: string, play: (host: Host) => void];

/** All that can happen next. */
export function* optionsOf(scope: AccountScope, world: World, account: AccountState<number>): Generator<Option> {
  const { stage, clients, requests, timers, room, failures } = world;
  if (stage === 'before') yield [beginningOf(scope), (host) => host.begin()];
  if (stage !== 'running') return;
  yield* scope.open ? endlessActsOf(scope, scope.open, world, account) : scriptedActsOf(scope, world);
  const [[request], [answer]] = [requests, room.answers];
  if (request !== undefined) {
    yield [`the store answers: ${wordsOfRequest(request)}`, (host) => host.answer()];
    if (failures < (scope.failures ?? 0))
      yield [`the store fails to ${wordsOfRequest(request)}`, (host) => host.fail()];
    if (failures < (scope.failures ?? 0) && scope.retries === true)
      yield [`the store fails for now to ${wordsOfRequest(request)}`, (host) => host.fail(true)];
  }
  if (answer !== undefined) {
    const words = answer.type === 'room.left' ? 'goodbye' : 'welcome';
    yield [`the room's ${words} for ${answer.resource} arrives`, (host) => host.hearRoom()];
  }
  // A room that works may miss a route's deadline, but not the wait that follows it (THEOREMS A4).
  for (const timer of timers.filter((each) => answer === undefined || !each.startsWith('formerTimeout')))
    if (!isFailure(timer) || failures < (scope.failures ?? 0))
      yield [`the timer "${timer}" expires`, (host) => host.expire(timer)];
  for (const { session } of scope.keepsAsking ? clients.filter(isOpen) : [])
    if (timers.includes(`offlineWait ${session}`))
      yield [`${session} keeps sending requests`, (host) => host.keepAsking(session)];
  if (isQuiet(world)) yield ['all log out, and then tablet logs in and is available', (host) => host.end()];
}

/** What senders and clients can do where each message and login comes once. */
function* scriptedActsOf(scope: AccountScope, world: World): Generator<Option> {
  const { clients, accepted } = world;
  const [message, login] = [scope.messages[accepted], scope.logins[clients.length]];
  if (message !== undefined) yield [`m${accepted + 1} comes: ${wordsOfMessage(message)}`, (host) => host.accept()];
  if (login !== undefined && !(login.comes === 'alone' && clients.some(isLive)))
    yield [arrivalOf(login, sessionOf(world, login.resource)), (host) => host.logIn(login)];
  for (const [index, client] of clients.entries())
    yield* optionsOfClient(client, scope.logins[index] as Login, world.choices < (scope.choices ?? 0));
}

/** The same in a scope without end. */
function* endlessActsOf(
  scope: AccountScope,
  open: OpenBounds,
  world: World,
  account: AccountState<number>,
): Generator<Option> {
  const [{ logins, messages }, { clients, accepted, store }] = [scope, world];
  const mayAct = hasCapacity(open, world);
  for (const client of clients)
    yield* optionsOfClient(client, logins.find(({ resource }) => resource === client.resource) as Login, mayAct);
  if (!mayAct) return;
  for (const login of logins) yield [arrivalOf(login), (host) => host.logIn(login)];
  if (accepted - settledCountOf(scope, world, account) < open.messages) {
    for (const [kind, message] of messages.entries())
      yield [`m${accepted + 1} comes: ${wordsOfMessage(message)}`, (host) => host.accept(kind)];
  } else if (isQuiet(world) && !clients.some(isLive) && store.rows[0]?.had !== undefined) {
    // Otherwise a user who never sends presence would get no further message. A loaded ledger would keep the position.
    yield [`the store gives up m${store.rows[0].message}, which was kept for presence`, (host) => host.evict()];
  }
}

function* optionsOfClient(client: Client, { does = [], may = [] }: Login, mayChoose: boolean): Generator<Option> {
  const { session, written, received, done } = client;
  const next = does[done];
  if (next !== undefined && canDo(client, next)) yield [`${session} ${next}`, (host) => host.proceed(session, next)];
  for (const action of mayChoose ? may : [])
    if (action !== next && canDo(client, action))
      yield [`${session} ${action}`, (host) => host.choose(session, action)];
  if (isCongested(client)) yield [`${session} drains its socket`, (host) => host.act(session, 'drains its socket')];
  if (isOpen(client) && client.login === 'unconfirmed' && received === written.length)
    yield [`${session} acknowledges for the first time`, (host) => host.acknowledge(session, received)];
  for (let count = received + 1; isOpen(client) && count <= written.length; count += 1)
    yield [`${session} acknowledges up to m${written[count - 1]}`, (host) => host.acknowledge(session, count)];
}

/** A client sends only presence that differs from its last. */
export function canDo(client: Client, action: Action): boolean {
  const event = actions[action];
  if (event.type === 'session.resumed') return client.phase === 'detached';
  if ('room' in event && client.rooms.includes(event.room) === (event.type === 'directed.available')) return false;
  const priority = 'priority' in event ? event.priority : null;
  return isOpen(client) && !(event.type.startsWith('presence.') && priority === client.priority);
}

const arrivalOf = ({ resource, begins = [] }: Login, session = resource): string =>
  `${session} ${['logs in', ...begins].join(' and ')}`;

function beginningOf({ messages, stored = 0, logins }: AccountScope): string {
  const parts = [
    ...messages.slice(0, stored).map((message, index) => `m${index + 1} comes: ${wordsOfMessage(message)}`),
    ...logins.flatMap((login) => (login.comes === 'first' ? arrivalOf(login) : [])),
  ];
  return parts.join('; ') || 'the user has no session and no message';
}
