/** C1, C3 and C4: what homes write, and what they say to each other. Spec: THEOREMS T11. @module */
import { groupNodes } from '../../../../src/core/accounts/group-entries.ts';
import { shardOf } from '../../../../src/core/store/shards.ts';
import { requestText, nameOf } from '../event.ts';
import { accountsIn } from '../../../../src/core/store/shared-operations.ts';
import type { Asked, Request } from '../event.ts';
import type { ClusterTheorem } from './theorem.ts';

function ownersOf(request: Request): readonly string[] {
  if (request.op === 'archive.append') return request.entries.map(({ owner }) => owner);
  // The domain's node of memberships has each account's own entries, under its localpart.
  if (request.op === 'item.remove' && request.node === groupNodes.entries && request.ids !== undefined)
    return request.ids.map((id) => `${id.slice(0, id.indexOf(' '))}@${request.owner}`);
  if ('listing' in request) return [request.record.room];
  const accounts = accountsIn(request);
  if (accounts !== undefined) return accounts;
  return 'account' in request
    ? [request.account]
    : 'owner' in request
      ? [request.owner]
      : 'room' in request
        ? [request.room]
        : [];
}

export const oneWriter: ClusterTheorem = {
  name: 'C1',
  title: 'One writer an epoch',
  statement: 'Whatever is committed for an account or a room comes from the home that has its shard at that moment.',
  watch: ({ database: { shards } }, demand) => ({
    see(event) {
      if (event.type !== 'committed') return;
      for (const owner of ownersOf(event.request)) {
        const shard = 'shard' in event.request ? event.request.shard : shardOf(owner, shards.length);
        const epoch = shards[shard]?.epoch;
        demand(
          event.home.shard === shard && event.home.epoch === epoch,
          () => `${nameOf(event.home)} writes for ${owner}, whose home is ${shard}.${epoch}`,
        );
      }
    },
  }),
};

export const inEpochAndOrder: ClusterTheorem = {
  name: 'C3',
  title: 'A frame is taken in its epoch and its order only',
  statement:
    'A home takes the requests of another once and in their order, '
    + "skips none that is unanswered, and takes none after one of that home's successor.",
  watch({ tap }, demand) {
    const lasts = new Map<string, Asked>();
    return {
      see(event) {
        if (event.type !== 'arrived') return;
        const { asked, home } = event;
        const pair = `${asked.by.shard} ${nameOf(home)}`;
        const last = lasts.get(pair);
        const next = last?.by === asked.by ? last.number + 1 : 0;
        lasts.set(pair, asked);
        demand(
          asked.number >= next && asked.by.epoch >= (last?.by.epoch ?? 0),
          () => `${nameOf(home)} has taken request ${last?.number}, and now takes ${requestText(asked)}`,
        );
        const skipped = tap.requests
          .slice(next, asked.number)
          .find(({ by, shard, isAnswered }) => by === asked.by && shard === home.shard && !isAnswered);
        demand(
          skipped === undefined,
          () => `${nameOf(home)} takes request ${asked.number} before request ${skipped?.number}`,
        );
      },
    };
  },
};

export const nothingForgotten: ClusterTheorem = {
  name: 'C4',
  title: 'Nothing unacknowledged is forgotten',
  statement:
    'No invariant breaks. Once the faults are over, every request of a living home is answered, '
    + 'every client has a session, and all that it has sent is acknowledged.',
  watch: ({ tap, database, clients }, demand) => ({
    see(event) {
      if (event.type === 'reported') demand(false, () => `a node or a client reports: ${event.error}`);
    },
    atRest() {
      for (const asked of tap.requests) {
        // A pre-authentication core has no shard, and asks only once the faults are over.
        const isGone = (database.shards[asked.by.shard] ?? asked.by).epoch !== asked.by.epoch;
        const fault = (): string => `${nameOf(asked.by)} has no answer to ${requestText(asked)}`;
        demand(asked.isAnswered, fault, isGone && 'the home that asked is gone');
      }
      for (const [name, { isReady, unacknowledged }] of clients) {
        demand(isReady, () => `${name} gets no session`);
        demand(unacknowledged.length === 0, () => `${name} gets no acknowledgement of ${unacknowledged[0]}`);
      }
    },
  }),
};
