/** A server that is one process of several. Not here: who the others are (src/workers, src/nodes). @module */
import type { Cluster } from '../cluster/cluster.ts';
import { RunningMember } from '../cluster/member.ts';
import { createCore } from '../core/server.ts';
import type { Config } from './config.ts';
import type { Engine, EngineParts } from './engine.ts';
import { featuresOf } from './start-core.ts';
import { stopTimeoutOf } from './start-runtime.ts';

export async function startMember(config: Config, cluster: Cluster, { coreConfig, atStop }: EngineParts): Promise<Engine> {
  const member = new RunningMember(cluster, (home) => createCore({ ...coreConfig, home }, featuresOf(config)), stopTimeoutOf(config));
  let hasBegun = false;
  atStop(() => hasBegun && cluster.end());
  return {
    driven: { core: member, onDriver: (driver) => void (member.feed = (input) => driver.feed(input)) },
    inspector: undefined,
    async begin() {
      await cluster.begin(member);
      hasBegun = true;
      atStop(() => cluster.leave());
    },
  };
}
