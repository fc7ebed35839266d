/** The metrics of a whole cluster: those of each node under its name, and how nodes and shards stand. @module */
import type { NodeStatus, ShardStatus, Status } from '../../cluster/node/status.ts';
import { labelled, type Metric, type Sample } from '../../runtime/driver/metrics.ts';

const gauge = (name: string, help: string, samples: readonly Sample[]): Metric => ({
  name: `waystate_${name}`,
  help,
  type: 'gauge',
  samples,
});

export function clusterMetrics(
  { nodes, silent, shards }: Status,
  byNode: ReadonlyMap<string, readonly Metric[]>,
): readonly Metric[] {
  const homes = shards.filter((shard) => 'node' in shard);
  const ofNodes = (valueOf: (node: NodeStatus) => number): readonly Sample[] =>
    nodes.map((node) => ({ labels: { node: node.name }, value: valueOf(node) }));
  const ofShards = (valueOf: (shard: ShardStatus) => number): readonly Sample[] =>
    shards.map((each) => ({ labels: { shard: String(each.shard) }, value: valueOf(each) }));
  const ofHomes = (field: 'epoch' | 'sessions'): readonly Sample[] =>
    homes.map((home) => ({ labels: { node: home.node, shard: String(home.shard) }, value: home[field] }));
  return [
    ...labelled('node', byNode),
    gauge('node_up', 'Whether the node has answered.', [
      ...ofNodes(() => 1),
      ...silent.map((node) => ({ labels: { node }, value: 0 })),
    ]),
    gauge(
      'node_info',
      'The release of the node.',
      nodes.map(({ name, release }) => ({ labels: { node: name, release }, value: 1 })),
    ),
    gauge(
      'node_ready',
      'Whether the node takes clients.',
      ofNodes(({ state }) => Number(state === 'serving')),
    ),
    gauge(
      'node_connections',
      'Connections of clients, servers and components.',
      ofNodes(({ connections }) => connections),
    ),
    gauge(
      'node_shards',
      'Shards that have their home on the node.',
      ofNodes(({ name }) => homes.filter(({ node }) => node === name).length),
    ),
    gauge(
      'node_errands_waiting',
      'Errands of the node that no home has answered yet.',
      ofNodes(({ waiting }) => waiting.errands),
    ),
    gauge(
      'node_frames_waiting',
      'Frames of the node that other nodes have not acknowledged yet.',
      ofNodes(({ waiting }) => waiting.frames),
    ),
    gauge(
      'shard_served',
      'Whether the shard has a home that takes clients.',
      ofShards(({ state }) => Number(state === 'serving')),
    ),
    gauge(
      'shard_errands_waiting',
      'Errands of all nodes that wait for the shard.',
      ofShards(({ errands }) => errands),
    ),
    gauge('shard_epoch', 'Grows each time that the shard gets a new home.', ofHomes('epoch')),
    gauge('shard_sessions', 'Sessions at the home of the shard.', ofHomes('sessions')),
  ];
}
