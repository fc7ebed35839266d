/** Which keys the accounts of a domain have. That decides which SCRAM mechanisms are offered, and what the keys of an
 *  unknown name look like (decoys.ts). @module */
import { isLocked } from '../../core/store/keys.ts';
import type { KeyGroup } from '../../core/store/keys.ts';
import type { Store } from '../../core/store/store.ts';

/** A survey is repeated once in each such period. Periods follow the clock and not the start of the process, so that
 *  all processes of a cluster change their offer together. */
const periodMs = 600_000;

interface Survey {
  groups: readonly KeyGroup[];
  period: number;
  finished: Promise<void>;
}

/** What a mix is made with. */
export interface KeyMixOptions {
  readonly store: Store;
  /** Whether a group looks like the accounts that this server creates. A domain that has only such groups stays as it
   *  is, so its survey is not repeated. */
  readonly isNative: (group: KeyGroup) => boolean;
  /** Milliseconds since the epoch. */
  readonly clock: () => number;
}

/** The last survey of each domain, without locked accounts. */
export class KeyMix {
  readonly #options: KeyMixOptions;
  readonly #surveys = new Map<string, Survey>();

  constructor(options: KeyMixOptions) {
    this.#options = options;
  }

  /** Surveys a domain for the first time.
   *  @throws (rejects) when the store fails */
  async prepare(domain: string): Promise<void> {
    const period = this.#period();
    this.#surveys.set(domain, { groups: await this.#survey(domain), period, finished: Promise.resolve() });
  }

  /** The groups as last surveyed; none for a domain that was not prepared. Begins a new survey if one is due. */
  last(domain: string): readonly KeyGroup[] {
    const survey = this.#surveys.get(domain);
    if (survey === undefined || survey.groups.every(this.#options.isNative)) return survey?.groups ?? [];
    if (survey.period !== this.#period()) {
      survey.period = this.#period();
      // If the store fails, the last survey stays in use. The logins themselves report the failure.
      survey.finished = this.#survey(domain).then(
        (groups) => void (survey.groups = groups),
        () => {},
      );
    }
    return survey.groups;
  }

  /** The groups, after the survey that is due. */
  async current(domain: string): Promise<readonly KeyGroup[]> {
    this.last(domain);
    await this.#surveys.get(domain)?.finished;
    return this.last(domain);
  }

  #period(): number {
    return Math.floor(this.#options.clock() / periodMs);
  }

  async #survey(domain: string): Promise<readonly KeyGroup[]> {
    const groups = await this.#options.store.perform({ op: 'credentials.survey', domain });
    return groups.filter((group) => !isLocked(group));
  }
}
