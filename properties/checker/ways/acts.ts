/** What begins a cascade of one resource's machines in a real run, and what the composed system does then. An event
 *  that only a wire carries from one machine to another is not here, so it begins nothing. Not here: how a run is
 *  followed (follower.ts). @module */
import { fixedTimers } from '../../../machines/resource/timers.ts';
import type { Wire } from '../../../machines/wires.ts';
import { events, expiry } from '../generation.ts';
import type { Generations } from '../generation.ts';
import { timerEvent } from '../states.ts';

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
  /** Only once the route has closed. */
  readonly needsNoRoute?: true;
}

const explored = (what: string): Act => ({ what, isExplored: true });
const added = (what: string): Act => ({ what, isExplored: false });
const returning = (what: string): Act => ({ ...added(what), needsCounts: true });

/** By the machine that hears of it first, and its event. */
export const acts: Readonly<Record<string, Act>> = {
  ...Object.fromEntries([...fixedTimers].map(([type, { to }]) => [`${to} ${type}`, explored('a timer goes off')])),
  'stream stream.ended': explored('the client ends its stream'),
  'stream stream.failed': explored('the server ends the stream'),
  'stream stream.lost': explored('the server learns that the client is cut off'),
  'route route.replaced': explored('the client connects again'),
  'presence presence.available': explored('the client is available'),
  'presence presence.unavailable': explored('the client is unavailable'),
  'directed-presence directed.available': explored(
    'the client tells somebody that it is there, such as a room that it joins',
  ),
  'directed-presence directed.unavailable': explored(
    'the client tells somebody that it is gone, such as a room that it leaves',
  ),
  'visit room.entered': explored('a room welcomes the client'),
  'visit room.left': explored('a room says goodbye to the client'),
  'visit session.replaced': explored('what a room owed to the former session'),
  [`route ${timerEvent('route', 'drainTimeout').type}`]: explored('the drain times out'),
  'route route.displaced': added('more routes drain than may, and this is the oldest'),
  'route answer.settled': returning('the client has acknowledged everything'),
  'stream bind.requested': added('the client wants another resource'),
  'stream reader.stuck': added('the client does not read'),
  [`stream ${timerEvent('stream', 'closeTimeout').type}`]: added('the client does not close its stream'),
  'session acks.enabled': explored('the client acknowledges what it gets'),
  'session resumption.enabled': explored('the client may come back'),
  'session session.claimed': explored('another stream asks for the session'),
  'session session.resumed': explored('the client has come back'),
  'session stream.lost': explored('who has asked for the session is gone'),
  [`session ${events.timeout.type}`]: explored('the time to come back is over'),
  'session session.abandoned': returning('the server gives the session up'),
  'session session.suspended': returning('the server stops, and the client will come back'),
  'presence presence.invisible': explored('the client wants to be invisible'),
  'presence presence.visible': explored('the client wants to be seen again'),
  'directed-presence resource.unavailable': added(
    'the server tells somebody that the client is gone, who is told no more',
  ),
  'visit directed.available': added('a room lets in a client that has not asked in the usual way'),
  'visit directed.unavailable': added('the server tells a room that the client is gone, as it does for who blocks it'),
  'visit room.unreachable': added('the server gives a room up'),
  'visit check.due': explored('the server asks a room whether the client is in it'),
  'visit check.passed': explored('a check does not find the client out of a room'),
  'visit check.absent': explored('a check finds the client out of a room'),
  'visit check.ambiguous': added("a check finds nobody of the client's nick in a room"),
  'visit check.failed': added('a check of a room fails'),
  'visit session.replacing': added("the server says a room's goodbye to a session that is about to be replaced"),
  'visit route.closed': { ...added('the server forgets a visit that has ended without a route'), needsNoRoute: true },
  'visit visit.expired': added('the server waits no longer for what a room may still say'),
  'visit room.refused': explored('a room refuses the client, or presence to it comes back as an error'),
};

/** One object for each event, since a table remembers steps by it. Of two with one type, the later counts. */
const known = new Map<string, object>([...Object.values(events), events.gone].map((event) => [event.type, event]));
function eventOf({ machine, event }: Seen): object {
  // Of other machines' events only the type is read.
  const isWhole = machine === 'presence' || machine === 'visit';
  const key = isWhole ? JSON.stringify(event) : event.type;
  const found = known.get(key) ?? (isWhole ? event : { type: key });
  known.set(key, found);
  return found;
}

/** Takes one of the {@link acts} in the composed system: the machine that heard of it first gets the same event. */
export function take(generations: Generations, seen: Seen): void {
  const { machine, room = -1 } = seen;
  const event = eventOf(seen);
  if (seen.event.type === expiry.type) generations.expire();
  else if (machine === 'directed-presence') generations.directed(room, event as never);
  else if (machine === 'visit') generations.visit(room, event as never);
  else generations.carry({ to: machine, event } as Wire);
}
