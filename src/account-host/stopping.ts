/** What `stop` waits for beside rooms and the store: acknowledgements and returned messages before the sessions end,
 *  and sockets afterwards. Each wait is bounded. Spec: XEP-0198 §4, DESIGN D5, D7. @module */
import { isDoneWithin } from '../support/deadline.ts';
import type { Shared, User } from './user.ts';

interface Host extends Pick<Shared, 'clock' | 'initial' | 'isClosed' | 'options'> {
  readonly users: ReadonlyMap<string, User>;
  /** Ends a user's sessions, and resolves when she is at rest. */
  end(user: User): Promise<void>;
}

export class Stopping {
  readonly #host: Host;
  /** The promises of `perform` that are not settled. */
  readonly #open = { closeRoute: new Set<PromiseLike<unknown>>(), return: new Set<PromiseLike<unknown>>() };
  /** The users whose acknowledgements are awaited. */
  readonly #awaited = new Map<User, () => void>();
  #prepared: Promise<void> | undefined;

  constructor(host: Host) {
    this.#host = host;
  }

  /** @param ended is never rejected */
  notePromise(type: 'closeRoute' | 'return', ended: PromiseLike<unknown>): void {
    this.#open[type].add(ended);
    ended.then(() => this.#open[type].delete(ended));
  }

  noteEvent(user: User): void {
    if (!user.awaitsAck) this.#awaited.get(user)?.();
  }

  /** @returns undefined if all sessions may end at once */
  prepare(ackTimeout: number): Promise<void> | undefined {
    if (this.#host.isClosed) return undefined;
    const users = ackTimeout > 0 ? [...this.#host.users.values()].filter(({ awaitsAck }) => awaitsAck) : [];
    if (users.length > 0 || this.#mayReturn) this.#prepared ??= this.#prepare(users, ackTimeout);
    return this.#prepared;
  }

  endPreparing(): void {
    for (const done of this.#awaited.values()) done();
  }

  async awaitSockets(): Promise<void> {
    const { closeRoute } = this.#open;
    if (closeRoute.size > 0) await isDoneWithin(this.#host.clock, this.#drainTimeout, Promise.all(closeRoute));
  }

  async #prepare(users: readonly User[], ackTimeout: number): Promise<void> {
    const acks = users.map((user) => new Promise<void>((done) => this.#awaited.set(user, done)));
    if (acks.length > 0) await isDoneWithin(this.#host.clock, ackTimeout, Promise.all(acks));
    this.#awaited.clear();
    // The first `drainTimeout` may go to rooms, since a session lets go of its messages only when its route closes.
    await isDoneWithin(this.#host.clock, 2 * this.#drainTimeout, this.#returnUnsafe());
  }

  /** A replaced process returns these messages, and can't store the errors. So their senders' sessions end last. */
  async #returnUnsafe(): Promise<void> {
    while (this.#mayReturn) {
      const users = this.#withUnsafe();
      const detached = users.filter(({ isDetached }) => isDetached);
      await Promise.all((detached.length > 0 ? detached : users).map((user) => this.#host.end(user)));
      await Promise.all(this.#open.return);
    }
  }

  /** A write that is under way may be the one that shows that the process is replaced. */
  get #mayReturn(): boolean {
    const { options, isClosed } = this.#host;
    return options.onReplaced !== undefined && !isClosed && this.#open.return.size + this.#withUnsafe().length > 0;
  }

  #withUnsafe(): User[] {
    return [...this.#host.users.values()].filter(({ unsafe, isAtRest }) => unsafe.size > 0 && !isAtRest);
  }

  get #drainTimeout(): number {
    return this.#host.initial.settings.drainTimeout;
  }
}
