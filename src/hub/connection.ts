/** One connection of a person, for a program that has no XMPP: her session, her presence and her route, joined by the
 *  wires. It outlives the sockets that it uses. Spec: DESIGN D1, D4, D6. Not here: sockets, people, what a message is
 *  (the program), the rules (the machines). @module */
import type { ActorOptions, AnyActorLogic } from 'xstate';
import { Lifecycle } from './lifecycle.ts';
import { report, systemClock } from './platform.ts';

/** What your program does for a connection.
 *  @deprecated Use {@link createHub} with {@link HubOptions}. */
export interface ConnectionCalls<Message, Status> {
  /** Write a message to the client's socket. If this throws, the message counts as not written: it stays first in the
   *  queue, and is tried again at the next `deliver` or `resume`. Without `acknowledged`, a message that fails inside
   *  its own `deliver` is not queued: the caller gets the error, and still has the message. */
  readonly say: (message: Message) => void;
  /** Tell others the status of this connection; `undefined`: it has none any more. Nobody is told of a client that
   *  comes back in time. */
  readonly tellOthers: (status: Status | undefined) => void;
  /** These messages have not arrived, and won't over this connection: store them, or give them to another one. */
  readonly keep: (messages: readonly Message[]) => void;
  /** The connection is over; others have been told. Forget it. */
  readonly closed: () => void;
}

/** How a connection behaves. An option that is `undefined` counts as left out.
 *  @deprecated Use {@link createHub} with {@link HubOptions}. */
export interface ConnectionOptions {
  /** The inspector shows the machines of one connection together: `ID/session`, `ID/presence`, `ID/route`. */
  readonly id?: string;
  /** Milliseconds for which a client that has lost its socket may come back. 0, unless given: it can't. */
  readonly resumptionTimeout?: number;
  /** The client counts the messages that it gets, and you hand its count to `received`: each message is kept until
   *  then. */
  readonly acknowledged?: boolean;
  /** How many messages may wait or be unacknowledged. One more ends the connection, and all go to `keep`.
   *  Default: no limit. */
  readonly queueLimit?: number;
  /** Gets the errors of callbacks that no caller gets: those under a timer, and all but the first under one call.
   *  Default: `console.error`. */
  readonly onError?: (error: unknown) => void;
  /** The clock of XState's actors; a test can give a simulated one. */
  readonly clock?: Required<ActorOptions<AnyActorLogic>>['clock'];
  /** Is told what XState's actors do, such as `inspect` of the inspector's `Actors`. */
  readonly inspect?: Required<ActorOptions<AnyActorLogic>>['inspect'];
}

/** A connection, from log-in until others have been told of its end.
 *  @deprecated Use {@link createHub}, which gives a {@link Hub}. */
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
  /** The client has handled so many messages since the connection began. A count that can't be right is ignored. */
  received(count: number): void;
  /** The socket is dead. */
  lost(): void;
  /** The client is back on another socket: `say` writes to that one. What has waited follows at once. */
  resume(): void;
  /** The client says goodbye, or you end the connection. */
  end(): void;
}

/** A program whose callbacks keep undoing each other gets an error after so many rounds, instead of a hang. */
const MAX_ROUNDS = 100;

/** Joins the machines `session`, `presence` and `route` of one connection.
 *
 *  Callbacks run to completion: a call from inside one waits until it has returned, and then runs before the next
 *  message is written. A callback that throws doesn't stop the others: the outermost call finishes its work, and then
 *  throws the first error. Any other error goes to `onError`.
 *  @throws RangeError if `queueLimit` is not a number of at least 1
 *  @deprecated Use {@link createHub}, which also has several connections for a user, rooms and a store.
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
  const { id = 'connection', resumptionTimeout = 0, acknowledged = false, queueLimit = Infinity } = options;
  const { clock = systemClock, inspect, onError } = options;
  if (!(queueLimit >= 1)) throw new RangeError('The option queueLimit of createConnection must be at least 1');
  let status: Status | undefined;
  /** While a call runs: the calls that callbacks have made, their errors, and whether `say` has thrown. */
  let turn: { deferred: (() => void)[]; readonly errors: unknown[]; isBlocked: boolean } | undefined;
  /** How many calls of `keep` have led to the current call, each by delivering to this closed connection. */
  let bounces = 0;

  const settings = { clock, delays: { resumptionTimeout, drainTimeout: 0 }, isAcknowledged: acknowledged, inspect };
  const lifecycle = new Lifecycle<Message>(id, settings, {
    perform,
    expire: (step) => run(step).forEach((error) => report(error, onError)),
  });

  function guarded(callback: () => void): void {
    try {
      callback();
    } catch (error) {
      turn?.errors.push(error);
    }
  }

  function perform(effect: string): void {
    if (effect === 'broadcastAvailable') guarded(() => calls.tellOthers(status));
    if (effect === 'broadcastUnavailable') {
      guarded(() => calls.tellOthers((status = undefined)));
      // What the program delivers here tells the leaver of its own leave, so it must run before the route closes.
      if (lifecycle.stateOf('session').hasTag('ended')) finishTurn();
    }
    if (effect === 'redistributeQueue' || effect === 'closeRoute') keep(lifecycle.release());
    if (effect === 'closeRoute') guarded(() => calls.closed());
  }

  function keep(messages: readonly Message[]): void {
    if (messages.length === 0) return;
    bounces += 1;
    guarded(() => {
      if (bounces > MAX_ROUNDS) throw new RangeError('keep delivers to its own connection, which is closed');
      calls.keep(messages);
    });
    bounces -= 1;
  }

  /** @returns whether a message was written */
  function writeNext(): boolean {
    if (turn === undefined || turn.isBlocked) return false;
    try {
      return lifecycle.writeNext((message) => calls.say(message));
    } catch (error) {
      turn.errors.push(error);
      turn.isBlocked = true;
      return false;
    }
  }

  function finishTurn(): void {
    do {
      for (let next = turn?.deferred.shift(); next !== undefined; next = turn?.deferred.shift()) next();
    } while (writeNext() || turn?.deferred.length);
  }

  /** Runs a call and all that follows from it, or defers it if a callback is running.
   *  @param mayWrite whether a message whose `say` threw earlier is tried again
   *  @returns the errors of the callbacks */
  function run(work: () => void, mayWrite = false): unknown[] {
    if (turn !== undefined) {
      const depth = bounces;
      turn.deferred.push(() => {
        const outer = bounces;
        bounces = depth;
        work();
        bounces = outer;
      });
      return [];
    }
    const { errors } = (turn = { deferred: [], errors: [], isBlocked: !mayWrite && lifecycle.unwritten > 0 });
    try {
      work();
      finishTurn();
    } finally {
      turn = undefined;
    }
    return errors;
  }

  function call(work: () => void, mayWrite = false): void {
    const errors = run(work, mayWrite);
    for (const error of errors.slice(1)) report(error, onError);
    if (errors.length > 0) throw errors[0];
  }

  function route(): Connection<Message, Status>['route'] {
    const state = lifecycle.stateOf('route');
    return state.hasTag('open') ? 'open' : state.hasTag('detached') ? 'detached' : 'closed';
  }

  function deliver(message: Message, isOutermost: boolean): void {
    if (route() === 'closed') return keep([message]);
    lifecycle.enqueue(message);
    const isNext = lifecycle.unwritten === 1 && route() === 'open';
    if (isNext && !writeNext() && isOutermost && !acknowledged) {
      lifecycle.withdraw();
      if (turn !== undefined) turn.isBlocked = false;
    }
    if (lifecycle.queue.length > queueLimit) lifecycle.advance('session', { type: 'session.abandoned' });
  }

  return {
    get status() {
      return status;
    },
    get route() {
      return route();
    },
    show: (next) =>
      call(() => {
        if (lifecycle.stateOf('session').hasTag('ended')) return;
        status = next;
        lifecycle.advance('presence', { type: 'presence.available' });
      }),
    hide: () => call(() => lifecycle.advance('presence', { type: 'presence.unavailable' })),
    deliver(message) {
      const isOutermost = turn === undefined;
      call(() => deliver(message, isOutermost), true);
    },
    received: (count) => call(() => void lifecycle.acknowledge(count)),
    lost: () => call(() => lifecycle.advance('session', { type: 'stream.lost' })),
    resume: () =>
      call(() => {
        if (turn !== undefined) turn.isBlocked = turn.errors.length >= MAX_ROUNDS;
        lifecycle.resume();
      }),
    end: () => call(() => lifecycle.end()),
  };
}
