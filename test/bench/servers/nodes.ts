/** Waystate as several nodes on this machine, each with a port of its own, with a PostgreSQL and a NATS for them alone.
 *  @module */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { makeSecret } from '../../../src/config/secret.ts';
import { isInstalled as hasNats, Nats } from '../../src/cluster/network/nats.ts';
import { Cluster, isInstalled as hasPostgres } from '../../src/stores/postgres/cluster.ts';
import { childrenOf } from '../load/process.ts';
import { start } from '../server.ts';
import type { Ensemble } from '../server.ts';
import { waystate } from './waystate.ts';

const SHARDS = 12;
const BALANCE_MS = 120_000;

/** The CPU time of PostgreSQL and NATS counts as that of the server.
 *  @param more settings beside those of the benchmark */
export function nodes(count: number, more?: object): Ensemble {
  // With PostgreSQL's own settings: it waits for the disk, as SQLite does.
  const [postgres, nats, secret] = [new Cluster([]), new Nats(), makeSecret()];
  let engines: readonly number[] | undefined;
  return {
    name: `${count} nodes`,
    missing: () =>
      hasPostgres && hasNats ? undefined : 'nodes need PostgreSQL and NATS (Debian: postgresql, nats-server)',
    async start(directory, pin, terms) {
      engines ??= await startedBy(() => Promise.all([postgres.create(), nats.start()]));
      const began = performance.now();
      const running = await Promise.all(
        Array.from({ length: count }, (_, n) => {
          const settings = {
            ...more,
            store: postgres.url(),
            nodes: { nats: nats.url, name: `node${n}`, secret, shards: SHARDS },
          };
          return start(
            { ...waystate({ memory: false, settings }), cores: count },
            join(directory, `node${n}`),
            pin,
            terms,
          );
        }),
      );
      await balanced(postgres, count);
      return {
        pid: [...running.map(({ pid }) => pid), ...engines],
        port: running.map(({ port }) => port),
        startMs: performance.now() - began,
        stop: async (signal) => void (await Promise.all(running.map((node) => node.stop(signal)))),
      };
    },
    dispose: async () => void (await Promise.all([nats.stop(), postgres.dispose()])),
  };
}

async function startedBy(work: () => Promise<unknown>): Promise<readonly number[]> {
  const before = childrenOf(process.pid);
  await work();
  return childrenOf(process.pid).filter((pid) => !before.includes(pid));
}

/** Waits until no shard is to move any more, which would disconnect the generator. */
async function balanced(postgres: Cluster, count: number): Promise<void> {
  for (const limit = performance.now() + BALANCE_MS; performance.now() < limit; await sleep(250)) {
    const shares = await postgres.sql('SELECT life, count(*) FROM home GROUP BY life');
    if (
      shares.length === Math.min(count, SHARDS)
      && shares.every((share) => share['life'] !== null && Math.abs(Number(share['count']) - SHARDS / count) < 1)
    )
      return;
  }
  throw new Error(`the nodes have not shared out their shards within ${BALANCE_MS / 1000} s`);
}
