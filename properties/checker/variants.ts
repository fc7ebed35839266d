/** Servers that get it wrong, each in one way: the negative controls of the checker. A checker that
 *  does not refute all of them checks too little. Two of them are Openfire's. @module */
import { openfireWires } from '../../machines/openfire-wires.ts';
import { wires } from '../../machines/wires.ts';
import type { Variant } from './generation.ts';
import type { Statement } from './monitors.ts';
import { mishapScopes, quietScope } from './scope.ts';
import type { Scope } from './scope.ts';

/** A wrong server, what it breaks, and the scope in which that shows. */
export interface NegativeControl {
  readonly name: string;
  /** What it does wrong, in a sentence. */
  readonly about: string;
  readonly variant: Variant;
  readonly scope: Scope;
  /** The statement that is refuted, and the steps of the shortest way there. */
  readonly refutes: Statement;
  readonly steps: number;
}

const joins: Scope = { ...quietScope, budget: { ...quietScope.budget, leave: 0 } };
const messages: Scope = { ...quietScope, messages: 1, rooms: { remote: 0, local: 0 } };
const both: Scope = { ...joins, messages: 1 };
const dying: Scope = { ...joins, remoteMayDie: true };
const dropping: Scope = { ...joins, drops: 1 };
const returning: Scope = { ...quietScope, budget: { ...quietScope.budget, join: 2, leave: 1 } };
const rebinding: Scope = { ...returning, rebinds: 1 };
const twoRooms: Scope = { ...joins, rooms: { remote: 2, local: 0 } };
const { refusing, kicking, vanishing } = mishapScopes;

/** The one wire that is the bug OF-2012. */
const routeRemoved: Variant = { wiring: { ...wires, presence: { broadcastUnavailable: wires.stream.abandonRoute } } };

export const negativeControls: readonly NegativeControl[] = [
  { name: 'openfire-route-on-initial-presence', about: 'There is no route to a resource before its initial presence.', variant: { wiring: openfireWires }, scope: messages, refutes: 'T1.a', steps: 3 },
  { name: 'openfire-route-on-initial-presence, compared', about: 'There is no route to a resource before its initial presence, so presence decides.', variant: { wiring: openfireWires }, scope: messages, refutes: 'T1.b', steps: 3 },
  { name: 'openfire-route-on-initial-presence, in a room', about: 'There is no route to a resource before its initial presence, so a room\'s goodbye is lost.', variant: { wiring: openfireWires }, scope: quietScope, refutes: 'T2.c echo', steps: 4 },
  { name: 'openfire-4.6.0-route-removed-on-unavailable', about: 'Unavailable presence removes the route (OF-2012).', variant: routeRemoved, scope: joins, refutes: 'T2.a', steps: 3 },
  { name: 'openfire-4.6.0-route-removed-on-unavailable, a message', about: 'Unavailable presence removes the route, so a message is stored although its recipient is connected (OF-2012).', variant: routeRemoved, scope: messages, refutes: 'T1.a', steps: 5 },
  { name: 'openfire-4.6.0-route-removed-on-unavailable, in a room', about: 'Unavailable presence removes the route, so a room\'s goodbye is lost (OF-2012).', variant: routeRemoved, scope: joins, refutes: 'T2.c echo', steps: 6 },
  { name: 'stored-although-connected', about: 'A message is stored although a resource is connected, because none is available.', variant: { eligible: 'available only' }, scope: messages, refutes: 'T1.a', steps: 3 },
  { name: 'heard-once-available', about: 'What a resource sends is processed only once it is available.', variant: { processes: 'available only' }, scope: messages, refutes: 'T1.d', steps: 2 },
  { name: 'no-drain', about: 'The route closes with the stream, whatever is owed to it.', variant: { drainRoute: wires.session.closeRoute }, scope: joins, refutes: 'T2.c', steps: 3 },
  { name: 'drain-ends-at-first-goodbye', about: 'A drain ends with the first goodbye, though two rooms owe one.', variant: { settles: 'the first of two' }, scope: twoRooms, refutes: 'T2.c', steps: 9 },
  { name: 'silent-deadline', about: 'At the deadline the route closes, and nobody speaks for the room.', variant: { silentOn: 'wait.ended' }, scope: joins, refutes: 'T2.c', steps: 4 },
  {
    name: 'silent-lost-leave', about: 'When a leave comes back as an error, nobody speaks for the room.',
    variant: { silentOn: 'room.refused' }, scope: vanishing, refutes: 'T17 closing', steps: 8,
  },
  {
    name: 'silent-check', about: 'When a check finds that a room has lost an occupant, the client is not told.',
    variant: { silentOn: 'check.absent' }, scope: vanishing, refutes: 'T17 closing', steps: 9,
  },
  {
    name: 'silent-removal', about: 'When a room removes an occupant, the client is not told.',
    variant: { silentOn: 'room.left' }, scope: kicking, refutes: 'T17 closing', steps: 7,
  },
  {
    name: 'silent-refusal', about: 'When a room refuses a join, the client is not told.',
    variant: { silentOn: 'room.refused' }, scope: refusing, refutes: 'T2.c echo', steps: 4,
  },
  { name: 'no-deadline', about: 'A drain has no deadline.', variant: { timer: 'never' }, scope: dying, refutes: 'T2.e', steps: 6 },
  { name: 'draining-accepts-messages', about: 'A route that drains takes new messages.', variant: { eligible: 'draining too' }, scope: both, refutes: 'T1.a', steps: 5 },
  { name: 'any-goodbye-settles', about: 'A late goodbye settles what is owed for a later visit.', variant: { settles: 'any goodbye' }, scope: returning, refutes: 'T2.c', steps: 9 },
  { name: 'former-session-forgotten', about: 'A goodbye that a room owed to a former session settles what it owes to the newer one.', variant: { former: 'forgotten' }, scope: rebinding, refutes: 'T2.f', steps: 9 },
  { name: 'directed-presence-forgotten', about: 'Who was told by directed presence is not told of the end, if the resource was never available.', variant: { directed: 'forgotten' }, scope: joins, refutes: 'T6 ghost', steps: 8 },
  { name: 'unavailable-twice', about: 'Who was told by directed presence is told of the end again and again.', variant: { directed: 'doubled' }, scope: quietScope, refutes: 'T6 doubled', steps: 4 },
  { name: 'leaked-route', about: 'A lost transport leaves its route.', variant: { closeRoute: 'forgotten' }, scope: dropping, refutes: 'T8 eof', steps: 3 },
  { name: 'leaked-route, in a room', about: 'A lost transport leaves its route, and a room\'s goodbye is sent into the void.', variant: { closeRoute: 'forgotten' }, scope: dropping, refutes: 'T2.d', steps: 6 },
  { name: 'leaked-timer', about: 'The timer of a drain runs on after the route has closed.', variant: { timer: 'kept' }, scope: joins, refutes: 'T8', steps: 7 },
  { name: 'no-self-presence', about: 'A resource is not told of its own end.', variant: { self: 'omitted' }, scope: joins, refutes: 'T2.b', steps: 3 },
];
