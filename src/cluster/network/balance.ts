/** The assignment of shards to nodes. Each node computes it from the membership table, and does its own
 *  part. @module */

/** Shares the shards out evenly with as few moves as can be. Each node keeps its lowest shards, so the first shard,
 *  which has the links to other servers, moves last.
 *  @param owners by shard; null for a shard without an owner
 *  @param takers the nodes that may own shards, in an order that all agree on
 *  @returns the owners as they should be
 *  @internal */
export function balance(owners: readonly (string | null)[], takers: readonly string[]): readonly (string | null)[] {
  const share = Math.floor(owners.length / takers.length);
  const hasMore = (taker: string): boolean => owners.filter((owner) => owner === taker).length > share;
  const favoured = [...takers.filter(hasMore), ...takers.filter((taker) => !hasMore(taker))].slice(
    0,
    owners.length % takers.length,
  );
  const places = takers.flatMap((taker) => Array<string | null>(share + Number(favoured.includes(taker))).fill(taker));
  const kept = owners.map((owner) => (places.includes(owner) ? places.splice(places.indexOf(owner), 1)[0] : undefined));
  return kept.map((owner) => owner ?? places.shift() ?? null);
}
