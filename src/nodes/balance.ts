/** Who should have which shard. Each node works that out for itself from the roll, and does its own part. @module */

/** Shares the shards out evenly with as few moves as can be. Each keeps its lowest, so the first shard, which has the links to other servers, moves last.
 *  @param owners by shard; null where it is nobody's
 *  @param takers who may have shards, in an order that all agree on
 *  @returns the owners as they should be
 *  @internal */
export function balance(owners: readonly (string | null)[], takers: readonly string[]): readonly (string | null)[] {
  const share = Math.floor(owners.length / takers.length);
  const hasMore = (taker: string): boolean => owners.filter((owner) => owner === taker).length > share;
  const favoured = [...takers.filter(hasMore), ...takers.filter((taker) => !hasMore(taker))].slice(0, owners.length % takers.length);
  const places = takers.flatMap((taker) => Array<string | null>(share + Number(favoured.includes(taker))).fill(taker));
  const kept = owners.map((owner) => (places.includes(owner) ? places.splice(places.indexOf(owner), 1)[0] : undefined));
  return kept.map((owner) => owner ?? places.shift() ?? null);
}
