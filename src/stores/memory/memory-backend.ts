/** Idempotency keys, and the peers of an account, in memory. Not here: what the operations mean
 *  (core/store/backend-operations.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Claim } from '../../core/store/backend-operations.ts';
import { partsOf } from '../archive.ts';
import type { PeerFinder } from '../backend.ts';
import type { OperationsOf } from '../operations.ts';
import type { Archives } from './memory-archive.ts';

/** The claims of one account by their keys, the oldest first.
 *  @internal */
export type Claims = Map<string, { readonly digest: string; claim: Claim }>;

interface Memory {
  readonly accounts: ReadonlyMap<BareJid, { claims?: Claims }>;
}

/** @internal */
export function idempotencyOperations({ accounts }: Memory): OperationsOf<'idempotency'> {
  return {
    'idempotency.claim': ({ account: jid, key, digest, id, at, since }) => {
      const account = accounts.get(jid);
      if (account === undefined) return 'no-account';
      const claims = (account.claims ??= new Map() as Claims);
      for (const [oldest, { claim }] of claims) {
        if (claim.at >= since) break;
        claims.delete(oldest);
      }
      const kept = claims.get(key);
      if (kept !== undefined && kept.claim.at >= since)
        return kept.digest === digest ? { ...kept.claim, isNew: false } : 'conflict';
      const claim = { id, at, archived: null };
      claims.set(key, { digest, claim });
      return { ...claim, isNew: true };
    },
    'idempotency.complete': ({ account, key, archived }) => {
      const kept = accounts.get(account)?.claims?.get(key);
      if (kept !== undefined) kept.claim = { ...kept.claim, archived };
      return null;
    },
  };
}

/** @internal */
export function peerFinder(archives: Archives): PeerFinder {
  return (owner, after) => {
    const all = archives.of(owner);
    const added = all.slice(all.findLastIndex(({ id }) => id <= after) + 1);
    const newest = new Map(added.map(({ peer, id }) => [partsOf(peer)[0] as BareJid, id]));
    return [...newest].map(([peer, last]) => ({ peer, last }));
  };
}
