/** A server that is one process of several: a core for each home, wrapped by its monitors and its inspector. Not here:
 *  who the others are (src/cluster/workers, src/cluster/network). @module */
import type { Cluster } from '../../cluster/node/cluster.ts';
import { nodeOf } from '../../cluster/node/admin-queries.ts';
import { RunningMember } from '../../cluster/node/member.ts';
import type { NodeState } from '../../cluster/node/status.ts';
import { createCore, kernelIn, type Core } from '../../core/server.ts';
import { FIRST_SHARD, PRE_AUTH, shardOf, type HomeConfig } from '../../core/store/shards.ts';
import { clusterFinderOf } from '../../inspector/cluster/find.ts';
import { HomeInspector } from '../../inspector/cluster/home-inspector.ts';
import { answerersOf } from '../../inspector/cluster/questions.ts';
import type { InspectedCluster } from '../../inspector/cluster/server.ts';
import { loadedLater, openPort, type Inspector } from '../../inspector/http/port.ts';
import { Recorder, recorderLimits } from '../../inspector/record/recorder.ts';
import { HomeMonitors } from '../../monitors/homes.ts';
import { Metrics } from '../../runtime/driver/metrics.ts';
import type { Config } from '../../config/config.ts';
import { isMonitored, type Engine, type EngineParts } from './engine.ts';
import { Overview } from './overview.ts';
import { stopTimeoutOf } from '../network/start-runtime.ts';

/** How long a page waits for a node. */
const inspectorTimeoutMs = 3_000;
/** How long the sender of a signal waits for a node. */
const signalTimeoutMs = 1_000;

export async function startMember(config: Config, cluster: Cluster, parts: EngineParts): Promise<Engine> {
  const { coreConfig, features, isCounted, log, servesOperators, store, loadTraces, phase, atStop } = parts;
  const { shards } = cluster;
  const monitors = isMonitored(config)
    ? new HomeMonitors(({ theorem, sentence, steps }, shard) =>
        log.error({ theorem, steps, shard }, `a theorem is broken: ${sentence}`),
      )
    : undefined;
  // The siblings must know the services of plugins before any home recovers, so a core is made only to learn them.
  if (config.plugins?.length)
    parts.siblings?.claim(config.domain, kernelIn(createCore(coreConfig, features))?.services.keys() ?? []);
  const inspectors = new WeakMap<Core, HomeInspector>();
  const coreOf = (home: HomeConfig): Core => {
    const core = createCore({ ...coreConfig, home }, features);
    // The theorems are about sessions, and the pre-authentication core has none. Every core gets a recorder, since any
    // node's inspector may query it.
    const recorder = recorderOf(
      config,
      shards,
      monitors === undefined || home.shard === PRE_AUTH ? core : monitors.watch(core, home.shard),
    );
    recorder.askStore(store, config, (account) => shardOf(account, home.shards) === home.shard);
    inspectors.set(recorder.core, new HomeInspector(recorder, home, nodeOf(member.node.snapshot().name)));
    return recorder.core;
  };
  const member = new RunningMember(cluster, coreOf, stopTimeoutOf(config), config.resumption?.acrossRestarts);
  const { node, adminQueries } = member;

  const failed = (error: unknown): void => log.error({ err: error }, 'a question of an operator could not be answered');
  const state = (): NodeState =>
    phase() !== 'serving' || (node.hasJoined && cluster.hasLease()) ? phase() : 'without lease';
  const metrics = isCounted ? new Metrics(node, monitors) : undefined;
  const overview = new Overview({ domain: config.domain, shards, member, metrics, state, failed });
  const ask = adminQueries.open(
    answerersOf(
      () => node.snapshot().cores.flatMap(({ core }) => inspectors.get(core) ?? []),
      () => (monitors === undefined ? [] : [{ lights: monitors.lights(), violations: [...monitors.violations] }]),
    ),
    inspectorTimeoutMs,
    failed,
  );
  const inspector = servesOperators
    ? await openInspector(config, { ask, shards, status: () => overview.status() }, loadTraces)
    : undefined;
  atStop(() => inspector?.stop());

  let hasBegun = false;
  atStop(() => hasBegun && cluster.end());
  return {
    driven: {
      core: member,
      ...(metrics && { metrics }),
      onDriver(driver) {
        member.feed = (input) => driver.feed(input);
        overview.driver = driver;
      },
    },
    inspector: inspector?.address,
    find: clusterFinderOf(ask),
    listings: node,
    state,
    status: () => overview.status(),
    metrics: () => overview.metrics(),
    homes: overview,
    isFirst: () => cluster.hasLease() && ['opening', 'serving'].includes(node.stateOf(FIRST_SHARD)),
    isHomeOf: (account) => node.stateOf(shardOf(account, shards)) !== 'closed',
    openSignal(name, listener) {
      const answer = (): null => {
        listener();
        return null;
      };
      const send = adminQueries.open<Record<string, (given: null) => null>>(
        { [name]: answer },
        signalTimeoutMs,
        failed,
      );
      return async () => void (await send(name, null));
    },
    openQueries: (answerers, deadlineMs) => adminQueries.open(answerers, deadlineMs, failed),
    async begin() {
      await cluster.begin(member);
      hasBegun = true;
      const { siblings } = parts;
      const awaitSiblings = siblings && (() => siblings.reach('drained', config.domain));
      // A node that hands all its shards over has no call for it, and its siblings must not wait.
      atStop(() => cluster.leave(awaitSiblings).finally(() => void awaitSiblings?.()));
    },
  };
}

/** All homes together keep about as many steps and messages as one process does. */
const recorderOf = ({ inspector }: Config, shards: number, core: Core): Recorder =>
  new Recorder(
    core,
    { keepBodies: inspector.bodies },
    {
      ...recorderLimits,
      total: Math.max(2_000, Math.ceil(recorderLimits.total / shards)),
      fates: Math.max(100, Math.ceil(recorderLimits.fates / shards)),
    },
  );

async function openInspector(
  { inspector: { host, port }, domain, rooms }: Config,
  cluster: Omit<InspectedCluster, 'domains' | 'traces'>,
  loadTraces: EngineParts['loadTraces'],
): Promise<Inspector | undefined> {
  return port === false
    ? undefined
    : openPort({ host, port }, () =>
        loadedLater(async (gate) => {
          const [{ clusterInspector }, traces = {}] = await Promise.all([
            import('../../inspector/cluster/server.ts'),
            loadTraces?.(),
          ]);
          return clusterInspector(gate, {
            ...cluster,
            domains: rooms.domain === false ? [domain] : [domain, rooms.domain],
            traces,
          });
        }),
      );
}
