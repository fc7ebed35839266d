/** The status of a whole server, put together from each node's report. `waystate status --json` prints it as it
 *  is. @module */
import type { HomeState } from '../../../machines/server/home.ts';
import type { RemovalStatus } from '../../core/state/removal.ts';

/** Only a node that is `serving` is ready for clients. */
export type NodeState = 'starting' | 'serving' | 'without lease' | 'stopping';

export interface NodeStatus {
  readonly name: string;
  readonly release: string;
  readonly state: NodeState;
  /** The node's connections of clients, servers and components, wherever their homes are. */
  readonly connections: number;
  /** The sessions at the node's homes, wherever their connections are. */
  readonly sessions: number;
  /** What has no answer yet: store `requests`, shard requests (`errands`), and `frames` to other nodes. */
  readonly waiting: { readonly requests: number; readonly errands: number; readonly frames: number };
}

export interface HomeStatus {
  readonly shard: number;
  readonly state: HomeState;
  readonly epoch: number;
  readonly sessions: number;
}

/** `errands`: the shard requests of all nodes that wait for this shard. */
export type ShardStatus = { readonly errands: number } & (
  (HomeStatus & { readonly node: string }) | { readonly shard: number; readonly state: 'unserved' }
);

export interface Status {
  readonly domain: string;
  /** A sentence for each reason why somebody may not be served. */
  readonly problems: readonly string[];
  readonly nodes: readonly NodeStatus[];
  /** The nodes that don't answer. */
  readonly silent: readonly string[];
  /** The shards; empty where the server is one process. */
  readonly shards: readonly ShardStatus[];
  /** Only if accounts lack SCRAM keys: how many lack those of each mechanism, and how many have none at all. */
  readonly keys?: { readonly missing: Readonly<Record<string, number>>; readonly locked: number };
  /** The limits that all users share, by their keys in the configuration. Only `waystate status` has them. */
  readonly limits?: readonly { readonly key: string; readonly used: number; readonly limit: number }[];
  /** Only while accounts are being removed. */
  readonly removals?: readonly RemovalStatus[];
}

/** A node's report of its own status. */
export interface Report {
  readonly node: Omit<NodeStatus, 'name'>;
  readonly homes: readonly HomeStatus[];
  /** The number of the node's unanswered shard requests, by shard. */
  readonly errands: readonly number[];
  readonly removals: readonly RemovalStatus[];
}

export const removalsPart = (removals: readonly RemovalStatus[]): Pick<Status, 'removals'> =>
  removals.length === 0 ? {} : { removals };

export function statusOf(
  domain: string,
  count: number,
  { answers, silent }: { readonly answers: ReadonlyMap<string, Report>; readonly silent: readonly string[] },
): Status {
  const nodes = [...answers].map(([name, { node }]) => ({ name, ...node }));
  // Nodes don't answer at one instant: a shard that moves may be named by two.
  const homes = [...answers]
    .flatMap(([node, report]) => report.homes.map((home) => ({ ...home, node })))
    .sort((a, b) => b.epoch - a.epoch);
  const shards = Array.from({ length: count }, (_, shard): ShardStatus => ({
    ...(homes.find((home) => home.shard === shard) ?? { shard, state: 'unserved' }),
    errands: [...answers.values()].reduce((sum, { errands }) => sum + (errands[shard] ?? 0), 0),
  }));
  const unserved = shards.filter(({ state }) => state !== 'serving').map(({ shard }) => shard);
  const isCutOff = nodes.length === 1 && nodes[0]?.state === 'without lease';
  const problems = isCutOff
    ? ["This node has no lease, so it serves nobody and can't see the others."]
    : [
        ...silent.map((name) => `Node ${name} does not answer.`),
        ...(unserved.length === 0
          ? []
          : [`${unserved.length === 1 ? `Shard ${unserved[0]} is` : `Shards ${unserved.join(', ')} are`} not served.`]),
      ];
  const removals = [...answers.values()].flatMap((report) => report.removals);
  return { domain, problems, nodes, silent, shards, ...removalsPart(removals) };
}
