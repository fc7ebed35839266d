/** Two members in this process, each with its ports and its data directory, whose leases, shards and frames a test
 *  decides about. @module */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { loadConfig, type Config } from '../../../src/config/config.ts';
import type { JsonObject } from '../../../src/config/config-source.ts';
import type { RunningServer } from '../../../src/server/running-server.ts';
import { startServer } from '../../../src/server/start.ts';
import type { Cluster, Member } from '../../../src/cluster/node/cluster.ts';
import { shardOf } from '../../../src/core/store/shards.ts';
import { markBuiltIn } from '../../../src/core/store/contract.ts';
import type { Store } from '../../../src/core/store/store.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { own } from '../../../src/stores/sqlite/owner.ts';
import { KeptLog } from '../../src/runtime/running.ts';

export const patience = { timeout: 30_000 };

/** A name whose account or room belongs to this shard: 0 is on `east`, 1 on `west`. */
export function nameAt(shard: number, name: string, domain = 'localhost'): string {
  for (let n = 0; ; n += 1) if (shardOf(`${name}${n}@${domain}`, 2) === shard) return `${name}${n}`;
}

export const [juliet, romeo] = [nameAt(0, 'juliet'), nameAt(1, 'romeo')];

export function configIn(settings: JsonObject = {}): Config {
  const data = mkdtempSync(join(tmpdir(), 'waystate-'));
  onTestFinished(() => rmSync(data, { recursive: true }));
  const options = {
    data,
    host: '127.0.0.1',
    ports: { c2s: 0, c2sTls: false, http: false, https: false },
    health: { port: 0 },
    insecurePlain: true,
    openRegistration: true,
    drainTimeoutMs: 50,
    limits: { closeTimeoutMs: 20 },
    ...settings,
  };
  return loadConfig({ options, flags: new Map() });
}

export interface Seat {
  readonly config: Config;
  readonly server: RunningServer;
  readonly member: Member;
  /** May be changed. */
  readonly cluster: Cluster;
}

/** Both stop when the test ends, and must have logged no error. */
export async function pair(
  settings: JsonObject = {},
  westServesOperators = true,
  { perform }: Pick<Store, 'perform'> = memoryStore(),
): Promise<{ readonly east: Seat; readonly west: Seat }> {
  const [log, members] = [new KeptLog(), new Map<string, Member>()];
  const start = async (name: string, shard: number, servesOperators: boolean): Promise<Seat> => {
    const config = configIn(settings);
    // A store is served with only one secret.
    writeFileSync(join(config.data, 'secret'), 'what both of them know'.padEnd(43, '.'), { mode: 0o600 });
    const cluster: Cluster = {
      shards: 2,
      secret: 'what both of them know',
      hasLease: () => true,
      leave: async () => {},
      end: async () => {},
      send: (to, frame) => members.get(to)?.receive(name, frame),
      async begin(member) {
        member.join(name);
        for (const each of members.set(name, member).values()) each.setMembers([...members.keys()]);
        member.take(shard, 7);
      },
    };
    const disown = own({ directory: config.data, exclusive: true });
    const server = await startServer(config, {
      log,
      cluster,
      servesOperators,
      store: Promise.resolve(markBuiltIn({ perform, domains: async () => [], close: async () => disown() })),
    });
    return { config, server, cluster, member: members.get(name) as Member };
  };
  const seats = { east: await start('east-1', 0, true), west: await start('west-1', 1, westServesOperators) };
  onTestFinished(async () => {
    for (const member of members.values()) member.depose();
    await Promise.all([seats.east.server.stop(), seats.west.server.stop()]);
    expect(log.lines.filter(({ level }) => level === 'error')).toEqual([]);
  });
  return seats;
}
