/** Which stored messages a fetching session sees, and what their removal means. Spec: XEP-0013 §2.5, XEP-0191 §3.3,
 *  DESIGN D10, D19. Not here: the protocol (retrieval.ts). @module */
import { parse } from 'ltx';
import type { Ranges } from '../../../../../machines/inbox/ranges.ts';
import { pageLengthOf } from '../../../config/config.ts';
import { readVisible, removeVisible } from '../../../messages/log/fetching.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { admits } from '../../../privacy/filter.ts';
import type { Resource } from '../../../state/resources.ts';
import type { LogMessage } from '../../../store/inbox-operations.ts';
import type { Task } from '../../../store/task.ts';

type Filter = (message: LogMessage) => boolean;

/** Some of an account's stored messages, read page by page. */
export class Listing {
  /** Cover exactly the messages that were returned so far. */
  readonly ranges: { readonly after: number; upTo: number }[] = [];
  count = 0;
  hasMore = true;
  readonly #kernel: Kernel;
  readonly #resource: Resource;
  readonly #filter: Filter;
  /** The sequences that are still to be looked for, in descending order; undefined for all. */
  readonly #wanted: number[] | undefined;
  #after = 0;

  constructor(kernel: Kernel, resource: Resource, filter: Filter, wanted?: ReadonlySet<number>) {
    this.#kernel = kernel;
    this.#resource = resource;
    this.#filter = filter;
    this.#wanted = wanted && [...wanted].sort((a, b) => b - a);
  }

  /** The messages of the next page, which may have none. */
  *next(): Task<readonly LogMessage[]> {
    const wanted = this.#wanted;
    if (wanted !== undefined) this.#after = (wanted.at(-1) ?? 1) - 1;
    const maxBytes = wanted?.length === 1 ? 1 : pageLengthOf(this.#kernel.config);
    const page = yield* readVisible(this.#kernel, this.#resource, this.#after, maxBytes);
    const messages = page.messages.filter((message) => this.#take(message));
    while ((wanted?.at(-1) ?? Infinity) <= this.#after) wanted?.pop();
    this.hasMore = page.more && wanted?.length !== 0;
    return messages;
  }

  /** Reads to the end, for the count and the ranges. */
  *finish(): Task<this> {
    while (this.hasMore) yield* this.next();
    return this;
  }

  #take(message: LogMessage): boolean {
    const [previous, last, { sequence }] = [this.#after, this.ranges.at(-1), message];
    this.#after = sequence;
    if (!this.#filter(message)) return false;
    // Sequences only grow, so no message will come between two that are neighbours now.
    if (last?.upTo === previous) last.upTo = sequence;
    else this.ranges.push({ after: sequence - 1, upTo: sequence });
    this.count += 1;
    return true;
  }
}

function mayRead(kernel: Kernel, resource: Resource, message: LogMessage): boolean {
  return resource.account.privacy === undefined || admits(kernel, resource, parse(message.xml));
}

/** What no client has received, and the set-aside messages that the session is owed.
 *  @param fits a further condition, which is asked last */
export const listAll = (kernel: Kernel, resource: Resource, fits: Filter = () => true): Listing =>
  new Listing(kernel, resource, (message) => mayRead(kernel, resource, message) && fits(message));

/** The messages with these sequences. */
export function listSome(kernel: Kernel, resource: Resource, sequences: ReadonlySet<number>): Listing {
  const filter: Filter = (message) => sequences.has(message.sequence) && mayRead(kernel, resource, message);
  return new Listing(kernel, resource, filter, sequences);
}

/** A removal is the session's receipt. Unless it is available, the messages are kept for a client that will be. */
export function* remove(kernel: Kernel, resource: Resource, ranges: Ranges): Task {
  if (ranges.length === 0) return;
  kernel.modules.storedReceived?.(resource.account, true);
  yield* removeVisible(kernel, resource, ranges) ?? [];
  kernel.modules.storedReceived?.(resource.account, false);
}
