/** The composed system as a check, and the bounds within which it is explored, smallest first. Each theorem
 *  is checked without failures too: a failure cleans up after a missing transition, and so hides it.
 *  @module */
import type { Check, CheckScope } from './check.ts';
import { Composed } from './composed.ts';
import { pinnedOf } from './counts.ts';
import { statements } from './monitors.ts';
import { boundsOf, mishapScopes, quietScope } from './scope.ts';
import type { Scope } from './scope.ts';

const { budget } = quietScope;
const joins: Scope = { ...quietScope, budget: { ...budget, leave: 0 } };
const messages: Scope = { ...quietScope, messages: 2, rooms: { remote: 0, local: 0 } };
const silent: Scope = { ...quietScope, budget: { ...budget, available: 0, unavailable: 0 } };
const resuming: Scope = { ...quietScope, claims: 1, drops: 1, rebinds: 1, budget: { ...budget, unavailable: 0 } };
const pairs: Scope = { ...quietScope, resourcesPerUser: 2, symmetry: true, messages: 1 };
const { refusing, kicking, vanishing } = mishapScopes;

/** A scope of the composed system. */
export interface ComposedScope extends CheckScope {
  readonly scope: Scope;
}

const NAME = 'composed system';

const of = (name: string, run: CheckScope['run'], scope: Scope): ComposedScope => ({
  name, run, scope, bounds: boundsOf(scope), pinned: pinnedOf(NAME, name),
  system: (substitutes) => new Composed(scope, {}, substitutes),
});

export const composedScopes: readonly ComposedScope[] = [
  of('messages', 'test', messages),
  of('messages, opting out, a transport dies', 'test', { ...messages, drops: 1, budget: { ...budget, negative: 1 } }),
  of('messages between two resources each', 'pull request', { ...pairs, rooms: { remote: 0, local: 0 }, messages: 2, drops: 1, budget: { ...budget, negative: 1 } }),
  of('a local room', 'pull request', { ...quietScope, rooms: { remote: 0, local: 1 }, messages: 1, drops: 1, budget: { ...budget, available: 2, unavailable: 2, join: 2, leave: 2 } }),
  of('a room', 'test', quietScope),
  of('a room, a transport dies', 'test', { ...joins, drops: 1 }),
  of('a room, the remote server dies', 'test', { ...joins, remoteMayDie: true }),
  of('two rooms', 'test', { ...silent, rooms: { remote: 2, local: 0 }, budget: { ...silent.budget, leave: 0 }, link: 4 }),
  of('a room that is left and entered again', 'test', { ...silent, budget: { ...silent.budget, join: 2, leave: 2 } }),
  of('a resource that is bound again', 'test', { ...silent, rebinds: 1, budget: { ...silent.budget, join: 2, leave: 0 } }),
  of('a room that refuses', 'test', refusing),
  of('a room that removes an occupant', 'test', kicking),
  of('a room that vanishes', 'test', vanishing),
  of('a room that refuses, removes and vanishes', 'pull request', mishapScopes.all),
  of('any presence, timers and a message', 'test', { ...silent, further: 3, messages: 1, rooms: messages.rooms }),
  of('any presence, timers and a room', 'test', { ...silent, further: 3, users: 1, claims: 1, drops: 1 }),
  of('resumption and a message', 'test', { ...resuming, messages: 1, rooms: messages.rooms }),
  of('resumption and a room', 'pull request', { ...resuming, symmetry: true, budget: { ...silent.budget, leave: 0 } }),
  of('a room and messages, with client queues', 'pull request', { ...joins, messages: 1, queue: 3 }),
  of('a room that is left, with client queues', 'pull request', { ...quietScope, queue: 3 }),
  of('a resource that is bound again, all failures', 'pull request', { ...silent, rebinds: 1, drops: 1, remoteMayDie: true, symmetry: true, budget: { ...silent.budget, join: 2, leave: 1 } }),
  of('a remote and a local room, all failures', 'pull request', { ...joins, rooms: { remote: 1, local: 1 }, drops: 1, remoteMayDie: true, symmetry: true }),
  of('a room, streams that the server ends', 'pull request', { ...quietScope, budget: { ...budget, expel: 1 } }),
  of('a room and messages, all failures', 'pull request', { ...quietScope, messages: 1, drops: 1, remoteMayDie: true, symmetry: true }),
  of('two resources each, a room, a message, all failures', 'full', { ...pairs, drops: 1, remoteMayDie: true, budget: { ...budget, unavailable: 0, leave: 0 } }),
  of('two resources each, a room, unavailable presence, a message, a transport dies', 'full', { ...pairs, drops: 1, link: 1, budget: { ...budget, leave: 0 } }),
];

/** The composed system. */
export const composedCheck: Check = {
  name: NAME,
  about: 'Clients, their server, and a remote server with rooms: streams, sessions, presence, directed presence, visits and routes together.',
  statements,
  machines: ['stream', 'session', 'presence', 'directed-presence', 'visit', 'route'],
  scopes: composedScopes,
};
