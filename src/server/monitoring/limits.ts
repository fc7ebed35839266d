/** How much of each limit is in use that all users share, for `waystate status`, the health and the metrics. Not here:
 *  the limits of one account or room, and the backlog of webhooks (../webhooks/status.ts). @module */
import type { AskAll } from '../../cluster/node/admin-queries.ts';
import type { Config } from '../../config/config.ts';
import type { Survey } from '../../core/kernel/shard-request.ts';
import { remoteLimitOf } from '../../core/modules/rooms/creation.ts';
import type { Metric } from '../../runtime/driver/metrics.ts';
import type { Calls } from '../calls/calls.ts';
import { within } from '../calls/deadline.ts';
import type { Engine } from '../engine/engine.ts';
import type { NodeQueries, ProcessUsage } from './queries.ts';

/** What the measuring needs of a server. */
interface MeasuredServer {
  config(): Config;
  readonly calls: Calls;
  readonly askNodes: AskAll<NodeQueries>;
}

/** One limit. Where each process or home has its own, `used` is that of the fullest. */
export interface LimitUse {
  /** Its key in the configuration. */
  readonly key: string;
  readonly used: number;
  readonly limit: number;
}

/** The share from which a limit is nearly reached. */
const nearly = 0.9;
/** How long the rooms may take to be counted; the other limits don't depend on the store. */
const countingMs = 2_000;

/** What each key counts, and what happens at its limit. */
const meanings: Readonly<Record<string, readonly [unit: string, consequence: string]>> = {
  'rooms.limits.rooms': ['rooms', 'new rooms are refused'],
  'rooms.limits.roomsOfRemoteUsers': ['rooms of users of other servers', 'their new rooms are refused'],
  'limits.maxConnections': ['connections', 'new connections are refused'],
  's2s.linkLimit': ['links to other servers', 'stanzas for further servers are returned'],
  'resumption.waitingBytes': ['characters for disconnected clients', 'the oldest of their sessions end'],
  'accounts.drainingLimit': ['closing streams', 'the oldest close without waiting for their rooms'],
};

/** The limits that could be measured in time. */
export async function limitUsesOf(server: MeasuredServer): Promise<readonly LimitUse[]> {
  const config = server.config();
  const [ofRooms, { answers }] = await Promise.all([roomUsesOf(server), server.askNodes('server.usage', null)]);
  return [...ofRooms, ...(answers.size === 0 ? [] : processUsesOf(config, [...answers.values()]))];
}

async function roomUsesOf({ config, calls }: MeasuredServer): Promise<readonly LimitUse[]> {
  const { domain, rooms, s2s } = config();
  if (rooms.domain === false) return [];
  const counting = calls.make<Survey>({ type: 'rooms.count', address: domain });
  const counts = await within(countingMs, counting, '').catch(() => undefined);
  if (counts === undefined) return [];
  const remote = {
    key: 'rooms.limits.roomsOfRemoteUsers',
    used: counts.remote,
    limit: remoteLimitOf(rooms.limits),
  };
  return [
    { key: 'rooms.limits.rooms', used: counts.rooms, limit: rooms.limits.rooms },
    ...(s2s.enabled ? [remote] : []),
  ];
}

function processUsesOf(config: Config, usages: readonly ProcessUsage[]): readonly LimitUse[] {
  const { limits, s2s, resumption, accounts } = config;
  const use = (key: string, field: keyof ProcessUsage, limit: number | undefined): LimitUse[] =>
    limit === undefined ? [] : [{ key, used: Math.max(...usages.map((usage) => usage[field])), limit }];
  return [
    ...use('limits.maxConnections', 'connections', limits.maxConnections),
    ...use('s2s.linkLimit', 'links', s2s.enabled ? s2s.linkLimit : undefined),
    ...use('resumption.waitingBytes', 'waitingLength', resumption?.waitingBytes),
    ...use('accounts.drainingLimit', 'draining', accounts.drainingLimit),
  ];
}

/** A sentence for each limit that is nearly reached. A limit of 0 is a prohibition, and needs no attention. */
export const limitWarnings = (uses: readonly LimitUse[]): readonly string[] =>
  uses
    .filter(({ used, limit }) => limit > 0 && used >= nearly * limit)
    .map(({ key, used, limit }) => {
      const [unit, consequence] = meanings[key] ?? [];
      const numbers = `${used.toLocaleString('en')} of ${limit.toLocaleString('en')} ${unit}`;
      return used < limit
        ? `The limit ${key} is nearly reached, with ${numbers}. At the limit, ${consequence}.`
        : `The limit ${key} is reached, with ${numbers}, so ${consequence}.`;
    });

/** Adds the limits to an engine's metrics.
 *  @param server the server, once it can be operated */
export function withLimitMetrics(engine: Engine, server: () => MeasuredServer | undefined): Engine {
  return {
    ...engine,
    async metrics() {
      const operated = server();
      const [others, uses] = await Promise.all([engine.metrics(), operated ? limitUsesOf(operated) : []]);
      const gauge = (name: string, help: string, field: 'used' | 'limit'): Metric => {
        return {
          name,
          help,
          type: 'gauge',
          samples: uses.map((use) => ({ labels: { key: use.key }, value: use[field] })),
        };
      };
      return [
        ...others,
        gauge('waystate_limit', 'The limits that all users share, by their keys in the configuration.', 'limit'),
        gauge('waystate_limit_used', 'How much of each of these limits is in use.', 'used'),
      ];
    },
  };
}
