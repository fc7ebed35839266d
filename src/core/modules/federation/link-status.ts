/** Links to other servers, as an administrator's list has them, and the last failure of each. Not here: why a link
 *  has failed (link/diagnosis.ts). @module */
import type { LinkCause } from '../../kernel/link-cause.ts';
import { Recent } from '../../support/recent.ts';
import type { Pair } from './dialback.ts';

/** Users choose the domains, so only the latest failures are kept. */
const MOST_FAILURES = 1_000;

/** Why and when a link has failed; `lost` for one that broke after it was up. */
export interface LastFailure {
  /** In milliseconds since the epoch. */
  readonly at: number;
  readonly cause: LinkCause | 'lost';
}

/** One direction between a domain of this server and one of another. */
export interface LinkStatus {
  readonly domain: string;
  readonly local: string;
  readonly direction: 'outgoing' | 'incoming';
  /** `suspended`: the stream is lost, and may be resumed. `down`: there is no link any more, only its last failure. */
  readonly state: 'connecting' | 'up' | 'suspended' | 'closing' | 'down';
  /** How many stanzas wait. */
  readonly waiting: number;
  readonly lastFailure?: LastFailure | undefined;
}

/** What has come of a ping to another server. */
export type LinkTest =
  | { readonly outcome: 'answered' | 'unanswered' | 'denied' }
  /** The ping has bounced although no link has failed, such as for too many links. */
  | { readonly outcome: 'refused'; readonly condition: string }
  | { readonly outcome: 'failed'; readonly cause: LastFailure['cause'] };

/** The last failure of each link, also after the link has gone. */
export class LinkFailures {
  readonly #failures = new Recent<LastFailure & Pair & { isOver?: true }>(MOST_FAILURES);

  note({ from, to }: Pair, failure: LastFailure): void {
    this.#failures.set(`${from} ${to}`, { from, to, ...failure });
  }

  /** The link is up again, so it is not down when it ends for want of use. */
  noteUp({ from, to }: Pair): void {
    const failure = this.#failures.get(`${from} ${to}`);
    if (failure !== undefined) failure.isOver = true;
  }

  /** Each failure is a new object, so two of one millisecond can be told apart. */
  of({ from, to }: Pair): LastFailure | undefined {
    return this.#failures.get(`${from} ${to}`);
  }

  /** The links whose last attempt has failed, and that are no longer there. */
  *down(isThere: (pair: Pair) => boolean): Generator<LinkStatus> {
    for (const [, failure] of this.#failures.entries()) {
      if (failure.isOver === true || isThere(failure)) continue;
      const { from: local, to: domain } = failure;
      yield { domain, local, direction: 'outgoing', state: 'down', waiting: 0, lastFailure: failure };
    }
  }
}
