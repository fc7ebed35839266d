/** Which stored messages a fetching session sees, and what their removal means. Spec: XEP-0013 §2.5, XEP-0191 §3.3,
 *  DESIGN D10, D19. Not here: the protocol (retrieval.ts). @module */
import { parse } from 'ltx';
import type { Ranges } from '../../../../../machines/messages/ranges.ts';
import { pageLengthOf } from '../../../config/config.ts';
import { asideOfFetched, hadByName, hasHad, noteShown, owedTo } from '../../../host/fetching.ts';
import type { Filter } from '../../../host/fetching.ts';
import { readVisible, removeVisible } from '../../../messages/log/fetching.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { isExpired } from '../../../messages/stored.ts';
import { admits } from '../../../privacy/filter.ts';
import type { Resource } from '../../../state/resources.ts';
import type { OfflineMessage } from '../../../store/store.ts';
import { ask } from '../../../store/task.ts';
import type { Task } from '../../../store/task.ts';
import { retrievalOf } from './pacing.ts';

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
  *next(): Task<readonly OfflineMessage[]> {
    const wanted = this.#wanted;
    if (wanted !== undefined) this.#after = (wanted.at(-1) ?? 1) - 1;
    const maxBytes = wanted?.length === 1 ? 1 : pageLengthOf(this.#kernel.config);
    const [{ reader, account }, after] = [this.#resource, this.#after];
    const page = yield* reader === undefined
      ? ask({ op: 'offline.read', account: account.jid, after, maxBytes })
      : readVisible(this.#kernel, reader, after, maxBytes);
    const messages = page.messages.filter((message) => this.#take(message));
    // Noted page by page, since presence may come in the middle of a long fetch.
    noteShown(retrievalOf(this.#resource), this.ranges);
    while ((wanted?.at(-1) ?? Infinity) <= this.#after) wanted?.pop();
    this.hasMore = page.more && wanted?.length !== 0;
    return messages;
  }

  /** Reads to the end, for the count and the ranges. */
  *finish(): Task<this> {
    while (this.hasMore) yield* this.next();
    return this;
  }

  #take(message: OfflineMessage): boolean {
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

function mayRead(kernel: Kernel, resource: Resource, message: OfflineMessage): boolean {
  if (hasHad(resource, message) || isExpired(kernel, message)) return false;
  return resource.account.privacy === undefined || admits(kernel, resource, parse(message.xml));
}

const listHad = (kernel: Kernel, resource: Resource): Listing => new Listing(kernel, resource, hadByName(resource));

/** The last kept message that a session's name has had; 0 if there is none. A store need not say that by itself. */
export function* findLastHad(kernel: Kernel, resource: Resource): Task<number> {
  const { account, resourcepart } = resource;
  if (resource.reader !== undefined) return 0;
  const page = yield* ask({ op: 'offline.read', account: account.jid, after: 0, maxBytes: 1, resource: resourcepart });
  if (page.lastHad !== undefined || page.start !== undefined) return page.lastHad ?? 0;
  return (yield* listHad(kernel, resource).finish()).ranges.at(-1)?.upTo ?? 0;
}

/** What no client has received, and kept messages: all for an available session, and otherwise those behind `lastHad`.
 *  @param fits a further condition, which is asked last */
export function listAll(kernel: Kernel, resource: Resource, fits: Filter = () => true): Listing {
  const isOwed = owedTo(resource);
  return new Listing(
    kernel,
    resource,
    (message) => isOwed(message) && mayRead(kernel, resource, message) && fits(message),
  );
}

/** The messages with these sequences. */
export function listSome(kernel: Kernel, resource: Resource, sequences: ReadonlySet<number>): Listing {
  const filter: Filter = (message) => sequences.has(message.sequence) && mayRead(kernel, resource, message);
  return new Listing(kernel, resource, filter, sequences);
}

/** A removal is the session's receipt. Unless it is available, the messages are kept for a client that will be. */
export function* remove(kernel: Kernel, resource: Resource, ranges: Ranges): Task {
  if (ranges.length === 0) return;
  const account = resource.account.jid;
  const aside = asideOfFetched(kernel, resource);
  kernel.modules.storedReceived?.(resource.account, true);
  if (resource.reader === undefined) yield* ask({ op: 'offline.remove', account, ranges, ...(aside && { aside }) });
  else yield* removeVisible(kernel, resource.reader, ranges) ?? [];
  kernel.modules.storedReceived?.(resource.account, false);
}
