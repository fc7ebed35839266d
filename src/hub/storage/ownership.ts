/** Whether a hub is active. With a store that has one owner at a time, it is a standby until it gets the store, and
 *  again when it loses it; each time that it gets it, a new active hub reads it. With any other store it is active at
 *  once. Not here: locks and fences, which are the store's. @module */
import { startHub } from '../active.ts';
import type { ActiveHub } from '../active.ts';
import { HubError } from '../hub-api.ts';
import type { HubOptions, HubRole, HubSnapshot } from '../hub-api.ts';
import { report, systemClock } from '../platform.ts';
import type { HubClock } from '../platform.ts';
import { isDoneWithin } from '../../support/deadline.ts';
import type { HubOwnership } from './capabilities.ts';
import type { HubStore } from './contract.ts';
import { snapshotOf } from './handover.ts';
import { SILENCE_MS } from './shutdown.ts';
import { stoppedError } from './tenure.ts';
import { handoverFormOf } from './wrappers.ts';

const POLL_MS = 200;

/** A call or a socket that waits for the hub to become active. */
interface Waiter {
  readonly run: (hub: ActiveHub) => void;
  readonly fail: (error: HubError) => void;
}

export class Ownership {
  active: ActiveHub | undefined;
  /** The program's snapshot, until the first active hub has it. */
  restore: HubSnapshot | undefined;
  /** The request for the store that is under way. */
  attempt: Promise<void> | undefined;
  readonly #options: HubOptions<unknown, unknown>;
  readonly #store: HubStore & HubOwnership;
  readonly #clock: HubClock;
  /** In the order of their coming, each with its timer. */
  readonly #waiters = new Map<Waiter, unknown>();
  #isOwner = false;
  #isStopped = false;
  #poll: unknown;
  /** Why the hub is a standby. Each reason is reported once. */
  #reason: string | undefined;

  constructor(options: HubOptions<unknown, unknown>) {
    const { store, clock = systemClock, restore } = options;
    this.#options = options;
    this.#store = store as HubStore & HubOwnership;
    this.#clock = clock;
    this.restore = restore;
    if (store?.acquireOwnership === undefined) this.#activate();
    else this.#ask();
  }

  get role(): HubRole {
    return this.#isStopped ? 'stopped' : this.active === undefined ? 'standby' : 'active';
  }

  /** Runs something on the active hub: at once, or when there is one, unless that takes more than `timeoutMs`. */
  whenActive(timeoutMs: number, waiter: Waiter): void {
    if (this.active !== undefined) return waiter.run(this.active);
    if (this.#isStopped) return waiter.fail(stoppedError());
    const expire = async (): Promise<void> => {
      // The first answer of the store is awaited, however short the limit.
      if (this.#reason === undefined) await this.attempt;
      if (this.#waiters.delete(waiter)) waiter.fail(this.#standbyError());
    };
    this.#waiters.set(
      waiter,
      timeoutMs < Infinity ? this.#clock.setTimeout(() => void expire(), timeoutMs) : undefined,
    );
  }

  snapshot(): HubSnapshot {
    return this.active?.snapshot() ?? this.restore ?? { version: 1, users: [] };
  }

  async stop(timeoutMs: number): Promise<HubSnapshot> {
    const end = this.#clock.now() + timeoutMs;
    if (this.attempt !== undefined) await isDoneWithin(this.#clock, Math.max(timeoutMs, SILENCE_MS), this.attempt);
    // A claim whose answer has failed may have taken the store.
    if (this.role === 'standby') void this.#release();
    this.#retire();
    if (this.active === undefined) return this.snapshot();
    const leftMs = (): number => Math.max(0, end - this.#clock.now());
    const form = this.#isOwner ? handoverFormOf(this.#store) : 'none';
    const leave = (text: string): Promise<void> =>
      this.#isOwner ? this.#store.releaseOwnership(text, this.#lose) : Promise.reject(stoppedError());
    const snapshot = await this.active.stop(leftMs(), form === 'none' ? undefined : { form, leave });
    if (form !== 'none' && snapshot.unsaved?.handover !== true) return snapshot;
    const released = this.#release();
    // A failure is reported already, and the time for waiting is over then.
    if (this.#isOwner && snapshot.unsaved === undefined)
      await isDoneWithin(this.#clock, Math.max(leftMs(), SILENCE_MS), released);
    return snapshot;
  }

  /** Lets go without a handover, which a store does even if it rejects. */
  async #release(): Promise<void> {
    const release = async (): Promise<void> => this.#options.store?.releaseOwnership?.(undefined, this.#lose);
    await release().catch(() => {});
  }

  #ask(): void {
    this.#poll = undefined;
    this.attempt = Promise.resolve()
      .then(() => this.#acquire())
      .catch((cause: unknown) => this.#standBy('its store has failed', cause))
      .finally(() => (this.attempt = undefined));
  }

  async #acquire(): Promise<void> {
    const claim = await this.#store.acquireOwnership(this.#lose);
    if (!claim.isOwner) {
      // The owner goes on from where the snapshot was taken.
      this.restore &&= { ...this.restore, isOfRunningHub: true };
      return this.#standBy(`its store is in use by ${claim.holder}`);
    }
    const { handover } = claim;
    this.#isOwner = true;
    const snapshot = handover === undefined ? undefined : await this.#read(handover);
    if (!this.#isOwner) return;
    if (this.#isStopped) return this.#store.releaseOwnership(handover, this.#lose);
    this.#activate(snapshot);
  }

  /** @returns undefined if the store fails; the hub then starts as if there were no handover */
  #read(handover: string): Promise<HubSnapshot | undefined> {
    const { defaultStatus, onError } = this.#options;
    return snapshotOf(handover, this.#store, defaultStatus).catch((error: unknown) => void report(error, onError));
  }

  #activate(handover?: HubSnapshot): void {
    const hub = (this.active = startHub(this.#options, handover ?? this.restore, handover !== undefined));
    this.restore = this.#reason = undefined;
    for (const waiter of this.#takeWaiters()) waiter.run(hub);
    this.#announce();
  }

  readonly #lose = (isFinal: boolean): void => {
    this.#isOwner = false;
    this.active?.halt();
    if (isFinal || this.#isStopped) return this.#retire();
    this.active = undefined;
    this.#standBy('another hub has taken its store');
  };

  #standBy(reason: string, cause?: unknown): void {
    if (this.#isStopped) return;
    this.#poll ??= this.#clock.setTimeout(() => this.#ask(), POLL_MS);
    const before = this.#reason;
    this.#reason = reason;
    if (before === undefined) this.#announce();
    // A program that follows the role expects a standby; any other must be warned of one.
    if (before !== reason && (cause !== undefined || this.#options.onRole === undefined))
      report(this.#standbyError(cause), this.#options.onError);
  }

  #retire(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    if (this.#poll !== undefined) this.#clock.clearTimeout(this.#poll);
    for (const waiter of this.#takeWaiters()) waiter.fail(stoppedError());
    this.#announce();
  }

  #takeWaiters(): Waiter[] {
    const waiters = [...this.#waiters.keys()];
    for (const timer of this.#waiters.values()) if (timer !== undefined) this.#clock.clearTimeout(timer);
    this.#waiters.clear();
    return waiters;
  }

  #standbyError(cause?: unknown): HubError {
    return new HubError('failed', `The hub is a standby: ${this.#reason}`, cause === undefined ? {} : { cause });
  }

  #announce(): void {
    const { onRole, onError } = this.#options;
    Promise.resolve(this.role)
      .then(onRole)
      .catch((error: unknown) => report(error, onError));
  }
}
