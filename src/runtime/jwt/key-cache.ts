/** Keeps the keys of a file or a provider, and loads them again when they are old or a token needs another. jose's
 *  remote key set is not used: it refuses a new key during its cooldown, and drops good keys in an outage. @module */
import type { Clock } from '../clock.ts';
import type { VerificationKey } from './keys.ts';

export interface KeySource {
  /** What messages call it. */
  readonly name: string;
  /** Its key in the configuration. Clients may be told this, but not its name. */
  readonly setting: string;
  /** For how long loaded keys are used without asking again. */
  readonly maxAgeMs: number;
  /** The least time between two loads, since anybody can send a token with an unknown key. */
  readonly cooldownMs: number;
  /** @throws (rejects) Error whose message follows the name */
  load(): Promise<readonly VerificationKey[]>;
}

/** For how long after their last load keys outlast an outage. */
export const staleMs = 86_400_000;
/** For how long a failed load counts as an outage. Later the provider may be back, and have withdrawn a key. */
const outageMs = 60_000;

export class KeyCache {
  /** Called when {@link problem} has changed. */
  onChange: ((problem: string | undefined) => void) | undefined;
  readonly #source: KeySource;
  readonly #algorithms: readonly string[];
  readonly #clock: Clock;
  #keys: readonly VerificationKey[] = [];
  #problem: string | undefined;
  #loadedAt = -Infinity;
  #triedAt = -Infinity;
  /** The latest load, and the same while it has not begun. */
  #last: Promise<void> = Promise.resolve();
  #pending: Promise<void> | undefined;

  /** @param algorithms keys for none of these are left out */
  constructor(source: KeySource, algorithms: readonly string[], clock: Clock) {
    this.#source = source;
    this.#algorithms = algorithms;
    this.#clock = clock;
  }

  get setting(): string {
    return this.#source.setting;
  }

  /** Why the last load has failed, if it has. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** The keys in use. During a known outage it doesn't wait for a provider. Never rejects. */
  async current(): Promise<readonly VerificationKey[]> {
    const { maxAgeMs } = this.#source;
    if (maxAgeMs === 0) return this.refresh();
    // A load that is under way may make another needless.
    if (!this.#isDown && this.#ageMs >= maxAgeMs) await this.#last;
    if (this.#isDown) void this.refresh();
    else if (this.#ageMs >= maxAgeMs) await this.refresh();
    return this.#usable;
  }

  /** The keys after a load that begins later than this call. Callers that wait together share one. Never rejects. */
  async refresh(): Promise<readonly VerificationKey[]> {
    this.#last = this.#pending ??= this.#last.then(() => this.#load());
    await this.#last;
    return this.#usable;
  }

  get #isDown(): boolean {
    return this.#problem !== undefined && this.#clock.now() - this.#triedAt < outageMs;
  }

  get #ageMs(): number {
    return this.#clock.now() - this.#loadedAt;
  }

  get #usable(): readonly VerificationKey[] {
    return this.#ageMs < staleMs ? this.#keys : [];
  }

  async #load(): Promise<void> {
    const waitMs = this.#triedAt + this.#source.cooldownMs - this.#clock.now();
    if (waitMs > 0) await new Promise<void>((resolve) => void this.#clock.setTimeout(resolve, waitMs).unref());
    this.#pending = undefined;
    this.#triedAt = this.#clock.now();
    try {
      const all = await this.#source.load();
      this.#keys = all.filter(({ algorithms }) => algorithms.some((name) => this.#algorithms.includes(name)));
      this.#loadedAt = this.#clock.now();
      this.#report(this.#keys.length > 0 ? undefined : `has no key for ${this.#algorithms.join(' or ')}`);
    } catch (error) {
      this.#report((error as Error).message);
    }
  }

  #report(fault: string | undefined): void {
    const problem = fault && `${this.#source.name} ${fault}`;
    if (problem === this.#problem) return;
    this.#problem = problem;
    this.onChange?.(problem);
  }
}
