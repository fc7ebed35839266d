/** How many messages a user has in the table of `postgresAccountsStore`, mostly without reading them. A role may not
 *  be allowed to create triggers, so each append notes the counts for the next one, of whichever process. @module */

/** What the database notes of a user's last append. A note may lack the counts. */
export interface LastAppend {
  /** Tells apart two appends that have no ids. `delete` and `setAside` change it too. */
  readonly nonce: string;
  readonly ids: readonly string[];
  /** She has at most so many unreceived messages. */
  readonly waiting?: number | undefined;
  /** It holds while its `nonce` is that of the note. */
  readonly aside?: (Aside & { readonly nonce: string }) | undefined;
}

interface Aside {
  readonly count: number;
  /** The sequence of the oldest, if it is known. */
  readonly oldest?: number | undefined;
}

interface Trim {
  /** What is set aside afterwards, if that is known. */
  readonly aside: Aside | undefined;
  /** The sequences to delete, and how many of the new messages are not among the newest `limit` either. */
  readonly removed: readonly number[];
  readonly skipped: number;
}

/** Makes room for `added` messages that are set aside.
 *  @param read gives the sequences of those that she has, from one on; all without a `count` */
export async function planTrim(
  last: LastAppend | undefined,
  { added, limit }: { readonly added: number; readonly limit: number },
  read: (from: number, count?: number) => Promise<readonly number[]>,
): Promise<Trim> {
  const known = last?.aside?.nonce === last?.nonce ? last?.aside : undefined;
  if (added === 0) return { aside: known, removed: [], skipped: 0 };
  const trimOf = (count: number, sequences: readonly (number | undefined)[]): Trim => {
    const excess = Math.max(0, count + added - limit);
    const aside = { count: count + added - excess, oldest: sequences[excess] };
    return { aside, removed: sequences.slice(0, excess) as number[], skipped: Math.max(0, excess - count) };
  };
  if (known !== undefined && known.count + added <= limit) return trimOf(known.count, [known.oldest]);
  if (known?.oldest !== undefined) {
    const needed = known.count + added - limit + 1;
    const sequences = await read(known.oldest, needed);
    // The embedder may delete without a note. The oldest message then shows it.
    if (sequences[0] === known.oldest && sequences.length === needed) return trimOf(known.count, sequences);
  }
  const all = await read(0);
  return trimOf(all.length, all);
}
