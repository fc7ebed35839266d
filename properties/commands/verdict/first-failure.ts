/** Finds the first failure of a list of jobs that run side by side. @module */

/** Hands out the jobs in their order, until one has failed. All before that one have begun by then, so the result
 *  doesn't depend on the number or the speed of the threads. */
export class FirstFailure<Job, Failure> {
  readonly #jobs: readonly Job[];
  readonly #failures = new Map<Job, Failure>();

  constructor(jobs: readonly Job[]) {
    this.#jobs = jobs;
  }

  *[Symbol.iterator](): Generator<Job> {
    for (const job of this.#jobs) if (this.#failures.size === 0) yield job;
  }

  /** @param failure undefined for a job that has passed */
  record(job: Job, failure: Failure | undefined): void {
    if (failure !== undefined) this.#failures.set(job, failure);
  }

  /** Ask when no job is under way. */
  get failure(): Failure | undefined {
    return this.#jobs.map((job) => this.#failures.get(job)).find((each) => each !== undefined);
  }
}
