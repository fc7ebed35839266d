/** One connection of a person, for a program that has no XMPP: her session, her presence and her route, joined by the
 *  wires. It outlives the sockets that it uses. Spec: DESIGN D1, D4, D6. Not here: sockets, people, what a message is
 *  (the program), the rules (the machines). @module */
import { createActor } from 'xstate';
import type { ActorOptions, AnyActorLogic } from 'xstate';
import { presenceMachine } from './presence.ts';
import { routeMachine } from './route.ts';
import { sessionMachine } from './session.ts';
import type { SessionEvent } from './session.ts';
import { wires } from './wires.ts';
import type { Wire } from './wires.ts';

/** What your program does for a connection. */
export interface ConnectionCalls<Message, Status> {
  /** Write a message to the client's socket. */
  readonly say: (message: Message) => void;
  /** Tell others the status of this connection; `undefined`: it has none any more. Nobody is told of a client that
   *  comes back in time. */
  readonly tellOthers: (status: Status | undefined) => void;
  /** These messages have not arrived, and won't over this connection: store them, or give them to another one. */
  readonly keep: (messages: readonly Message[]) => void;
  /** The connection is over; others have been told. Forget it. */
  readonly closed: () => void;
}

/** How a connection behaves. */
export interface ConnectionOptions {
  /** The inspector shows the machines of one connection together: `ID/session`, `ID/presence`, `ID/route`. */
  readonly id?: string;
  /** Milliseconds for which a client that has lost its socket may come back. 0, unless given: it can't. */
  readonly resumptionTimeout?: number;
  /** The client counts the messages that it gets, and you hand its count to `received`: each message is kept until
   *  then. */
  readonly acknowledged?: boolean;
  /** The clock of XState's actors; a test can give a simulated one. */
  readonly clock?: Required<ActorOptions<AnyActorLogic>>['clock'];
  /** Is told what XState's actors do, such as `inspect` of the inspector's `Actors`. */
  readonly inspect?: Required<ActorOptions<AnyActorLogic>>['inspect'];
}

/** A connection, from log-in until others have been told of its end. */
export interface Connection<Message, Status> {
  /** What others see; `undefined` while they see nothing. */
  readonly status: Status | undefined;
  /** `open`: messages go to the client. `detached`: they wait for it to come back. `closed`: they are handed to
   *  `keep`. */
  readonly route: 'open' | 'detached' | 'closed';
  /** Shows others a status, or another one. */
  show(status: Status): void;
  /** Shows others nothing more. Messages still arrive. */
  hide(): void;
  /** Gives the client a message, whatever status it shows. */
  deliver(message: Message): void;
  /** The client has handled so many messages since the connection began. */
  received(count: number): void;
  /** The socket is dead. */
  lost(): void;
  /** The client is back on another socket: `say` writes to that one. What has waited follows at once. */
  resume(): void;
  /** The client says goodbye, or you end the connection. */
  end(): void;
}

/** Joins the machines `session`, `presence` and `route` of one connection.
 *  @example
 *  const heard: string[] = [];
 *  const juliet = createConnection<string, string>({
 *    say: (message) => void heard.push(`juliet: ${message}`),
 *    tellOthers: (status) => void heard.push(`others: ${status ?? 'gone'}`),
 *    keep: (messages) => void heard.push(`store: ${messages}`),
 *    closed: () => void heard.push('closed'),
 *  }, { resumptionTimeout: 30_000 });
 *  juliet.show('online');
 *  juliet.lost();
 *  juliet.deliver('Wherefore art thou?');
 *  juliet.resume();
 *  juliet.end();
 *  heard; // ['others: online', 'juliet: Wherefore art thou?', 'others: gone', 'closed'] */
export function createConnection<Message, Status = true>(
  calls: ConnectionCalls<Message, Status>,
  options: ConnectionOptions = {},
): Connection<Message, Status> {
  const { id = 'connection', resumptionTimeout = 0, acknowledged = false, ...watched } = options;
  let status: Status | undefined;
  let acked = 0;
  /** Not known to have arrived, in their order. */
  let waiting: Message[] = [];
  const handOver = (take: (messages: readonly Message[]) => void, isKept = false): void => {
    const messages = waiting;
    if (!isKept) waiting = [];
    if (messages.length > 0) take(messages);
  };
  /** XState warns of events to an actor that has ended; here they mean nothing. */
  const carry = ({ to, event }: Wire): void => {
    const actor = to === 'stream' ? undefined : actors[to];
    if (actor?.getSnapshot().status === 'active') actor.send(event as never);
  };
  const advance = (...events: readonly SessionEvent[]): void =>
    events.forEach((event) => carry({ to: 'session', event }));
  const routeNow = (): Connection<Message, Status>['route'] => {
    const { value } = actors.route.getSnapshot();
    return value === 'open' || value === 'detached' ? value : 'closed';
  };
  const wired = Object.fromEntries(Object.entries(wires.session).map(([effect, wire]) => [effect, () => carry(wire)]));
  const actors = {
    presence: createActor(
      presenceMachine.provide({
        actions: {
          broadcastAvailable: () => calls.tellOthers(status),
          broadcastUnavailable: () => calls.tellOthers((status = undefined)),
        },
      }),
      { ...watched, id: `${id}/presence` },
    ).start(),
    route: createActor(
      routeMachine.provide({
        actions: {
          deliverQueue: () => handOver((messages) => messages.forEach((message) => calls.say(message)), acknowledged),
          redistributeQueue: () => handOver(calls.keep),
          closeRoute() {
            handOver(calls.keep);
            calls.closed();
          },
        },
      }),
      { ...watched, id: `${id}/route` },
    ).start(),
    session: createActor(sessionMachine.provide({ actions: wired, delays: { resumptionTimeout } }), {
      ...watched,
      id: `${id}/session`,
    }).start(),
  };
  if (resumptionTimeout > 0) advance({ type: 'resumption.enabled' });

  return {
    get status() {
      return status;
    },
    get route() {
      return routeNow();
    },
    show(next) {
      if (routeNow() !== 'closed') status = next;
      carry({ to: 'presence', event: { type: 'presence.available' } });
    },
    hide: () => carry({ to: 'presence', event: { type: 'presence.unavailable' } }),
    deliver(message) {
      const route = routeNow();
      if (route === 'closed') return calls.keep([message]);
      if (route === 'detached' || acknowledged) waiting.push(message);
      if (route === 'open') calls.say(message);
    },
    received(count) {
      waiting.splice(0, Math.max(0, count - acked));
      acked = Math.max(acked, count);
    },
    lost: () => advance({ type: 'stream.lost' }),
    // The old socket may not be known to be dead yet.
    resume: () => advance({ type: 'session.claimed' }, { type: 'session.resumed' }),
    // Where the client is away there is no stream that could end.
    end: () => advance({ type: 'stream.ended' }, { type: 'session.abandoned' }),
  };
}
