/** Keeps one worker alive for each shard: starts them, tells each who is there, replaces one that dies or hangs, and
 *  stops them in step. Not here: processes (child.ts), what a worker serves and is served with
 *  (src/server/processes/primary.ts). @module */
import type { Log } from '../../runtime/log.ts';
import type { MemberCalls, WorkerSlot } from './membership.ts';

/** A worker that has been started. Calls to it fail when it ends. */
export interface Worker {
  readonly pid: number | undefined;
  /** Settles when the worker serves. */
  readonly started: Promise<void>;
  /** Settles, with the signal or the exit code, when the process is gone. */
  readonly ended: Promise<string>;
  /** Called after the worker has ended. Settles when the store has carried out all its requests. */
  release(): Promise<void>;
  setMembers(names: readonly string[]): Promise<void>;
  ping(): Promise<void>;
  /** Makes the worker stop in order and exit. */
  stop(): Promise<void>;
  kill(): void;
}

export interface SupervisorOptions<W> extends Pick<WorkerSlot, 'shards' | 'directory'> {
  readonly log: Log;
  readonly start: (slot: WorkerSlot, calls: MemberCalls) => W;
}

interface Incarnation<W> {
  readonly slot: WorkerSlot;
  readonly worker: W;
  state: 'starting' | 'joined' | 'serving';
  /** Pings that were due since the worker last answered one. */
  silence: number;
  /** Lets the worker continue its stop, where it waits for the others. */
  proceed?: (() => void) | undefined;
}

const pingMs = 1_000;
/** The number of unanswered pings after which a worker counts as hung. They are counted, not timed: a machine that was
 *  suspended has not asked, either. */
const hangAfterPings = { starting: 120, joined: 120, serving: 20 } as const;
/** The pause before a replacement, by the number of the shard's workers that have ended in a row. */
const pausesMs = [0, 250, 500, 1_000, 2_000, 5_000];
const longestPauseMs = 10_000;
/** A worker that has run this long resets that number. */
const steadyMs = 30_000;
/** These signals are for the primary, also when they go to the whole process group. A worker can't ignore them in its
 *  first moments. */
const signalsOfGroup = ['SIGINT', 'SIGTERM', 'SIGHUP'];

/** A worker's end is handled in one place, so failed calls to it are ignored. */
const ignore = (): void => {};

export class Supervisor<W extends Worker> {
  readonly #options: SupervisorOptions<W>;
  readonly #incarnations = new Set<Incarnation<W>>();
  readonly #keepers: Promise<void>[] = [];
  /** Functions that each cut short a pause before a replacement. */
  readonly #pauses = new Set<() => void>();
  readonly #timer = setInterval(() => this.#ping(), pingMs).unref();
  #state: 'running' | 'waiting to stop' | 'stopping' = 'running';

  constructor(options: SupervisorOptions<W>) {
    this.#options = options;
  }

  /** The workers that are alive, starting ones included. */
  get workers(): readonly W[] {
    return [...this.#incarnations].map(({ worker }) => worker);
  }

  /** Settles when each shard is served.
   *  @throws (rejects) why the first worker could not start; the others are yet to be stopped */
  async start(): Promise<void> {
    await Promise.all(
      Array.from(
        { length: this.#options.shards },
        (_, shard) =>
          new Promise<void>((resolve, reject) => {
            this.#keepers.push(this.#keep(shard, resolve).catch(reject));
          }),
      ),
    );
  }

  /** Settles when no worker is left.
   *  @param deadlineMs after which the remaining workers are killed */
  async stop(deadlineMs: number): Promise<void> {
    this.#state = 'waiting to stop';
    const deadline = setTimeout(() => this.kill(), deadlineMs);
    for (const end of this.#pauses) end();
    // A replacement that is on its way has yet to do what the notes of its shard say.
    await Promise.allSettled(this.workers.map(({ started }) => started));
    this.#state = 'stopping';
    for (const { worker, state } of this.#incarnations) if (state === 'serving') worker.stop().catch(ignore);
    await Promise.all(this.#keepers);
    clearTimeout(deadline);
    clearInterval(this.#timer);
  }

  kill(): void {
    for (const worker of this.workers) worker.kill();
  }

  /** Keeps one shard served, by one worker after another, until the stop.
   *  @throws (rejects) when the first worker can't start */
  async #keep(shard: number, served: () => void): Promise<void> {
    const { shards, directory, log } = this.#options;
    let hasServed = false;
    const serving = (pid: number | undefined): void => {
      log.info({ worker: shard, pid }, hasServed ? 'a worker has been replaced' : 'a worker has started');
      hasServed = true;
      served();
    };
    for (let epoch = 0, inRow = 0; this.#state === 'running'; inRow += 1) {
      const since = performance.now();
      // The epoch comes from the clock, so that what a client has kept from before a restart names no home of today.
      epoch = Math.max(epoch + 1, Date.now());
      await this.#runWorker(
        { name: `worker${shard}-${epoch.toString(36)}`, shards, shard, epoch, directory },
        serving,
      ).catch((error: Error) => {
        if (!hasServed) throw error;
        log.error({ worker: shard }, `a worker could not be replaced, which is tried again: ${error.message}`);
      });
      if (performance.now() - since > steadyMs) inRow = 0;
      await this.#pause(pausesMs[inRow] ?? longestPauseMs);
    }
  }

  /** Runs one worker, until none of its requests can reach the store any more.
   *  @throws (rejects) when the worker could not start */
  async #runWorker(slot: WorkerSlot, serving: (pid: number | undefined) => void): Promise<void> {
    const worker = this.#options.start(slot, {
      join: () => this.#join(incarnation),
      awaitOthers: () => this.#awaitOthers(incarnation),
    });
    const incarnation: Incarnation<W> = { slot, worker, state: 'starting', silence: 0 };
    this.#incarnations.add(incarnation);
    worker.started.then(
      () => {
        incarnation.state = 'serving';
        serving(worker.pid);
      },
      () => worker.kill(),
    );
    const reason = await worker.ended;
    this.#incarnations.delete(incarnation);
    this.#announceMembers();
    this.#proceed();
    const isExpected = this.#state === 'stopping' && reason === 'exit code 0';
    if (incarnation.state === 'serving' && !isExpected)
      this.#options.log.error({ worker: slot.shard, pid: worker.pid, reason }, 'a worker has died');
    await worker.release();
    if (!signalsOfGroup.includes(reason)) await worker.started;
  }

  async #pause(ms: number): Promise<void> {
    if (this.#state !== 'running' || ms === 0) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = setTimeout(resolve, ms);
    this.#pauses.add(resolve);
    await promise;
    this.#pauses.delete(resolve);
    clearTimeout(timer);
  }

  #join(incarnation: Incarnation<W>): void {
    incarnation.state = 'joined';
    this.#announceMembers();
  }

  #announceMembers(): void {
    const members = [...this.#incarnations].filter(({ state }) => state !== 'starting');
    for (const { worker } of members) worker.setMembers(members.map(({ slot }) => slot.name)).catch(ignore);
  }

  async #awaitOthers(incarnation: Incarnation<W>): Promise<void> {
    // A worker whose start has failed stops alone.
    if (this.#state !== 'stopping') return;
    await new Promise<void>((resolve) => {
      incarnation.proceed = resolve;
      this.#proceed();
    });
  }

  #proceed(): void {
    if ([...this.#incarnations].some(({ proceed }) => proceed === undefined)) return;
    for (const incarnation of this.#incarnations) {
      incarnation.proceed?.();
      incarnation.proceed = undefined;
    }
  }

  #ping(): void {
    for (const incarnation of this.#incarnations) {
      const { worker, slot, state, silence } = incarnation;
      incarnation.silence += 1;
      if (silence === 0) worker.ping().then(() => (incarnation.silence = 0), ignore);
      if (silence !== hangAfterPings[state]) continue;
      this.#options.log.error(
        { worker: slot.shard, pid: worker.pid },
        `a worker has not answered for ${(silence * pingMs) / 1_000} seconds, and is killed`,
      );
      worker.kill();
    }
  }
}
