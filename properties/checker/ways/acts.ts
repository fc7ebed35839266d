/** What begins a cascade of one resource's machines in a real run, and what the composed system does then. An event
 *  that only a wire carries from one machine to another is not here, so it begins nothing. Not here: how a run is
 *  followed (follower.ts). @module */
import type { PresenceEvent } from '../../../machines/presence.ts';
import { events } from '../generation.ts';
import type { Generations, Tables } from '../generation.ts';
import type { MachineTable } from '../machine-table.ts';

type EventsOf<T> = T extends MachineTable<infer M> ? Parameters<MachineTable<M>['step']>[1] : never;

/** What has been seen of one machine. */
export interface Seen {
  readonly machine: string;
  /** Whom it is about, by number: a room, or somebody else who was told. */
  readonly room?: number;
  readonly event: { readonly type: string };
  readonly to: unknown;
  readonly ignored: boolean;
}

/** One thing that the composed system can do with a resource. */
export interface Act {
  /** In words. */
  readonly what: string;
  /** Whether the explorer takes it, in some scope; what else the real core knows is stepped by the same machines and
   *  wires alone. */
  readonly isExplored: boolean;
  /** Only a client that acknowledges what it gets can be the cause; a wire carries the same event for anybody
   *  (XEP-0198). */
  readonly needsCounts?: true;
  take(generations: Generations, seen: Seen): void;
}

const explored = (what: string, take: Act['take']): Act => ({ what, isExplored: true, take });
const added = (what: string, take: Act['take']): Act => ({ what, isExplored: false, take });
const returning = (what: string, take: Act['take']): Act => ({ ...added(what, take), needsCounts: true });
const roomOf = ({ room = -1 }: Seen): number => room;

/** A table remembers steps by the object that the event is. */
const presences = new Map<string, PresenceEvent>();
function presenceOf({ event }: Seen): PresenceEvent {
  const { type, priority, probe } = event as {
    readonly type: string;
    readonly priority?: number;
    readonly probe?: boolean;
  };
  const key = `${type} ${priority} ${probe}`;
  const known =
    presences.get(key)
    ?? ({ type, ...(priority !== undefined && { priority }), ...(probe !== undefined && { probe }) } as PresenceEvent);
  presences.set(key, known);
  return known;
}

const byStream =
  <E extends EventsOf<Tables['stream']>>(event: E): Act['take'] =>
  (generations) =>
    generations.stream(event);
const bySession =
  <E extends EventsOf<Tables['session']>>(event: E): Act['take'] =>
  (generations) =>
    generations.session(event);
const byRoute =
  <E extends EventsOf<Tables['route']>>(event: E): Act['take'] =>
  (generations) =>
    generations.route(event);
const byFarewell =
  <E extends EventsOf<Tables['farewell']>>(event: E): Act['take'] =>
  (generations, seen) =>
    generations.farewell(roomOf(seen), event);
const byPresence: Act['take'] = (generations, seen) => generations.presence(presenceOf(seen));

/** By the machine that hears of it first, and its event. */
export const acts: Readonly<Record<string, Act>> = {
  'stream stream.ended': explored('the client ends its stream', byStream(events.streamEnded)),
  'stream stream.failed': explored('the server ends the stream', byStream(events.streamFailed)),
  'stream stream.lost': explored('the server learns that the client is cut off', byStream(events.streamLost)),
  'route route.replaced': explored('the client connects again', byRoute(events.replaced)),
  'presence presence.available': explored('the client is available', byPresence),
  'presence presence.unavailable': explored('the client is unavailable', byPresence),
  'directed-presence directed.available': explored(
    'the client tells somebody that it is there, such as a room that it joins',
    (generations, seen) => generations.directed(roomOf(seen), events.told),
  ),
  'directed-presence directed.unavailable': explored(
    'the client tells somebody that it is gone, such as a room that it leaves',
    (generations, seen) => generations.directed(roomOf(seen), events.untold),
  ),
  'farewell room.entered': explored('a room welcomes the client', (generations, seen) =>
    generations.hear(roomOf(seen), false),
  ),
  'farewell room.left': explored('a room says goodbye to the client', (generations, seen) =>
    generations.hear(roomOf(seen), true),
  ),
  'farewell session.replaced': explored('what a room owed to the former session', byFarewell(events.rebound)),
  'route xstate.after.drainTimeout.route.draining': explored('the drain times out', (generations) =>
    generations.expire(),
  ),
  'route route.displaced': added(
    'more routes drain than may, and this is the oldest',
    byRoute({ type: 'route.displaced' }),
  ),
  'route answer.settled': returning('the client has acknowledged everything', byRoute({ type: 'answer.settled' })),
  'stream bind.requested': added('the client wants another resource', byStream({ type: 'bind.requested' })),
  'stream reader.stuck': added('the client does not read', byStream({ type: 'reader.stuck' })),
  'stream xstate.after.closeTimeout.stream.closing': added(
    'the client does not close its stream',
    byStream({ type: 'xstate.after.closeTimeout.stream.closing' }),
  ),
  'session acks.enabled': explored('the client acknowledges what it gets', bySession(events.acknowledging)),
  'session resumption.enabled': explored('the client may come back', bySession(events.resumable)),
  'session session.claimed': explored('another stream asks for the session', bySession(events.claimed)),
  'session session.resumed': explored('the client has come back', bySession(events.resumed)),
  'session stream.lost': explored('who has asked for the session is gone', bySession(events.streamLost)),
  [`session ${events.timeout.type}`]: explored('the time to come back is over', bySession(events.timeout)),
  'session session.abandoned': returning('the server gives the session up', bySession({ type: 'session.abandoned' })),
  'session session.suspended': returning(
    'the server stops, and the client will come back',
    bySession({ type: 'session.suspended' }),
  ),
  'presence presence.invisible': added('the client wants to be invisible', byPresence),
  'presence presence.visible': added('the client wants to be seen again', byPresence),
  'directed-presence resource.unavailable': added(
    'the server tells somebody that the client is gone, who is told no more',
    (generations, seen) => generations.directed(roomOf(seen), events.gone),
  ),
  'farewell directed.available': added(
    'a room lets in a client that has not asked in the usual way',
    byFarewell(events.told),
  ),
  'farewell directed.unavailable': added(
    'the server tells a room that the client is gone, as it does for who blocks it',
    byFarewell(events.untold),
  ),
  'farewell directed.repeated': added(
    'the client asks a room again before it has answered',
    byFarewell({ type: 'directed.repeated' }),
  ),
  'farewell room.refused': added('a room refuses the client', byFarewell({ type: 'room.refused' })),
};
