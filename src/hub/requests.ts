/** The requests of a hub's clients: those of one client are carried out once and in order, and wait for no other
 *  client's. Not here: what a request does (hub.ts), what is remembered of its answer (progress.ts). @module */
import { HubError } from './hub-api.ts';
import type { HubOptions } from './hub-api.ts';
import type { HubClock } from './platform.ts';
import { answerOf, progressOf, record } from './progress.ts';
import type { Outcome } from './progress.ts';
import type { RequestFrame } from './protocol.ts';
import type { Peer } from './sockets.ts';
import { isLive, limits } from './users.ts';
import type { User, UserConnection, Users } from './users.ts';
import { Sleepers, TaskQueue } from './work.ts';
import type { Writes } from './storage/writes.ts';

/** One attempt to carry a request out. */
export interface Attempt {
  readonly connection: UserConnection;
  /** The id that a message gets. */
  readonly id: string;
  /** Call this after each wait. It throws if the request must not go on.
   *  @param room a room that it is about to join */
  readonly check: (room?: string) => void;
}

/** What the requests use of their hub. */
export interface RequestParts {
  readonly users: Users;
  readonly writes: Writes;
  readonly clock: HubClock;
  readonly rateLimit: HubOptions<never, never>['rateLimit'];
  /** @returns the reply as JSON, if there is one */
  readonly carryOut: (frame: RequestFrame, attempt: Attempt) => Promise<string | void>;
  readonly outcomeOf: (error: unknown) => Outcome;
}

interface Request {
  readonly frame: RequestFrame;
  /** The sockets that have sent it. A client sends it again on each new one, and a copied tab does too. */
  peers: readonly Peer[];
  /** The rooms that the program has taken its user out of since it came. */
  revoked?: Set<string>;
}

/** The open requests of a user: by client, and then by number. */
type Queues = Map<string, Map<number, Request>>;

/** Ends an attempt that has had no effect, because its connection has ended or the hub stops. */
const interrupted = new HubError('closed', 'The connection has ended');

const liveOf = ({ peers }: Request): UserConnection | undefined =>
  peers.findLast(({ connection }) => connection !== undefined && isLive(connection))?.connection;

export class Requests {
  readonly #hub: RequestParts;
  readonly #queues = new Map<string, Queues>();
  readonly #running = new Set<Promise<unknown>>();
  /** The waits for the rate limit. */
  readonly #sleepers: Sleepers;
  #phase: 'running' | 'stopping' | 'abandoned' = 'running';

  constructor(hub: RequestParts) {
    this.#hub = hub;
    this.#sleepers = new Sleepers(hub.clock);
  }

  /** Queues a request, or drops the socket of a user who has more than her clients may send. */
  take(peer: Peer, { user, client: own }: UserConnection, frame: RequestFrame): void {
    const client = frame.client ?? own;
    const queues: Queues = this.#queues.get(user.name) ?? new Map();
    const queue = queues.get(client) ?? new Map<number, Request>();
    const known = queue.get(frame.seq);
    if (known !== undefined) {
      known.peers = [...known.peers.filter((each) => each !== peer && each.state !== 'closed'), peer];
      return;
    }
    if (user.requests >= limits.window * limits.connections) return peer.drop();
    user.requests += 1;
    queue.set(frame.seq, { frame, peers: [peer] });
    if (queues.has(client)) return;
    this.#queues.set(user.name, queues.set(client, queue));
    this.#track(this.#run(user, client, queues));
  }

  /** Runs the task of a volatile message behind the others of its connection, unless there are too many. */
  takeVolatile(connection: UserConnection, task: (check: () => void) => Promise<unknown>): void {
    const queue = (connection.volatile ??= new TaskQueue());
    if (queue.size >= limits.window || this.#waitOf(connection) > 0) return;
    this.#charge(connection);
    const check = (): void => this.#check(connection);
    const run = (): Promise<unknown> =>
      task(check).catch((error: unknown) => error === interrupted || this.#hub.outcomeOf(error));
    this.#track(queue.add(run, () => {}));
  }

  /** No request that has come so far brings the user into this room. */
  revoke(user: string, room: string): void {
    for (const queue of this.#queues.get(user)?.values() ?? [])
      for (const request of queue.values()) (request.revoked ??= new Set()).add(room);
  }

  /** The promises of the requests that are being carried out. */
  pending(): Promise<unknown>[] {
    return this.#phase === 'abandoned' ? [] : [...this.#running];
  }

  /** Resolves when the open requests are done, but for those that wait for the rate limit. */
  drain(): Promise<unknown> {
    if (this.#phase === 'running') this.#phase = 'stopping';
    this.#sleepers.wake();
    return Promise.all(this.pending());
  }

  /** Gives the open requests up. Their clients send them to the next hub. */
  abandon(): void {
    this.#phase = 'abandoned';
    this.#sleepers.wake();
  }

  #track(work: Promise<unknown>): void {
    const tracked: Promise<unknown> = work.then(() => this.#running.delete(tracked));
    this.#running.add(tracked);
  }

  async #run(user: User, client: string, queues: Queues): Promise<void> {
    // The program's callbacks run only between the hub's steps.
    await Promise.resolve();
    const queue = queues.get(client) ?? new Map<number, Request>();
    const progress = progressOf(user, client, (each) => queues.has(each));
    let isLeft = false;
    for (const [seq, request] of queue) {
      // Nothing is awaited between the last look for a connection and the next request, or that could overtake this.
      for (let connection; !isLeft && seq > progress.handled && (connection = liveOf(request)) !== undefined;) {
        const outcome = await this.#attempt(connection, request, `${user.name}/${client}/${seq}`);
        if (outcome !== undefined) record(user, progress, seq, outcome);
        isLeft = outcome === undefined && this.#phase !== 'running';
      }
      const answer = answerOf(progress, seq);
      for (const peer of request.peers) peer.write(answer);
      queue.delete(seq);
      user.requests -= 1;
    }
    queues.delete(client);
    if (queues.size === 0) this.#queues.delete(user.name);
    // The end of the connection has saved the progress as it was then.
    const isOver = this.#phase === 'abandoned';
    if (!isOver && !user.connections.some((each) => each.client === client)) this.#hub.writes.noteState(user);
    this.#hub.users.release(user);
  }

  /** @returns undefined if nothing has happened, or the next hub is to try again */
  async #attempt(connection: UserConnection, request: Request, id: string): Promise<Outcome | undefined> {
    const check = (room?: string): void => {
      this.#check(connection);
      if (room !== undefined && request.revoked?.has(room) === true) throw new HubError('forbidden', 'Removed');
    };
    try {
      if (this.#hub.rateLimit !== undefined) await this.#pace(connection);
      check();
      return { json: (await this.#hub.carryOut(request.frame, { connection, id, check })) ?? undefined };
    } catch (error) {
      return error === interrupted ? undefined : this.#hub.outcomeOf(error);
    }
  }

  #check(connection: UserConnection): void {
    if (!isLive(connection) || this.#phase === 'abandoned') throw interrupted;
  }

  /** Waits until the rate limit allows one more request. */
  async #pace(connection: UserConnection): Promise<void> {
    const waitMs = this.#waitOf(connection);
    this.#charge(connection);
    if (waitMs <= 0) return;
    if (this.#phase === 'running') await this.#sleepers.sleep(waitMs);
    if (this.#phase !== 'running') throw interrupted;
  }

  /** Milliseconds until a connection has a request free. A clock that is set back adds nothing to that. */
  #waitOf({ paidUntil = -Infinity }: UserConnection): number {
    const { rateLimit, clock } = this.#hub;
    if (rateLimit === undefined) return 0;
    const { perSecond, burst = Math.ceil(perSecond) } = rateLimit;
    return Math.min(paidUntil - clock.now() - ((burst - 1) * 1_000) / perSecond, 1_000 / perSecond);
  }

  #charge(connection: UserConnection): void {
    const { rateLimit, clock } = this.#hub;
    if (rateLimit === undefined) return;
    connection.paidUntil = Math.max(connection.paidUntil ?? -Infinity, clock.now()) + 1_000 / rateLimit.perSecond;
  }
}
