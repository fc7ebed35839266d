/** The key `nodes`: the settings of a server that is one node of a cluster. Not here: what a node does
 *  (src/cluster/network). @module */
import { conflict, sourceOf } from './config-check.ts';
import type { ConfigSource } from './config-source.ts';
import type { NodesSettings } from './settings.ts';

/** The settings as a file has them, merged with the defaults. */
export type WrittenNodes = Omit<NodesSettings, 'nats'> & { readonly nats: string | readonly string[] };

/** The keys that have a say in whether a server can be a node. */
interface Beside {
  readonly memory: boolean;
  readonly store: { readonly url?: string };
  readonly workers?: number | 'auto';
}

/** The checked key `nodes`; nothing where no source sets it.
 *  @throws ConfigError `config-conflict` */
export function nodesOf(
  nodes: WrittenNodes,
  { memory, store, workers }: Beside,
  sources: readonly ConfigSource[],
): { readonly nodes?: NodesSettings } {
  const source = sources.findLast(({ value }) => value['nodes'] !== undefined);
  if (source === undefined) return {};
  if (memory || store.url === undefined)
    conflict(
      source,
      ['nodes'],
      'needs a PostgreSQL store',
      memory ? 'Remove memory.' : 'Set store to the database that all nodes share.',
    );
  if (workers !== 1)
    conflict(source, ['nodes'], 'contradicts workers', 'To use more cores, run several nodes on the machine.');
  if (nodes.secret === undefined && nodes.secretFile === undefined)
    conflict(source, ['nodes'], 'has no secret', 'Add nodes.secretFile.');
  if (nodes.secret !== undefined && nodes.secretFile !== undefined)
    conflict(
      sourceOf(sources, ['nodes', 'secret']) ?? source,
      ['nodes', 'secret'],
      'contradicts nodes.secretFile',
      'Keep one of them.',
    );
  return { nodes: { ...nodes, nats: [nodes.nats].flat() } };
}
