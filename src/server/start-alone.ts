/** A server that is one process: one core, wrapped by its recorder, its monitors and its inspector. Not here: one
 *  process of several (start-member.ts). @module */
import { hostname } from 'node:os';
import type { NodeState, Status } from '../cluster/node/status.ts';
import { createCore } from '../core/server.ts';
import type { Core } from '../core/server.ts';
import { recorded } from '../core/traces/recording.ts';
import { sessionHeader } from '../core/traces/session-trace.ts';
import type { Gate } from '../inspector/http/gate.ts';
import type { Inspector, SharedInspector } from '../inspector/http/port.ts';
import type { Monitors } from '../monitors/monitors.ts';
import type { Log } from '../runtime/log.ts';
import { version } from '../version.ts';
import type { Config } from '../config/config.ts';
import { isMonitored, type Engine, type EngineParts } from './engine.ts';
import { openRecord, type RecordFile } from './record.ts';
import { registrationOf } from './start-core.ts';

export async function startAlone(config: Config, parts: EngineParts): Promise<Engine> {
  const { coreConfig, features, isCounted, log, phase, atStop } = parts;
  const record = openRecordOf(config, parts);
  atStop(() => record?.close());
  const inner = createCore(coreConfig, features);
  const watched = record === undefined ? inner : recorded(inner, record.write, { keepBodies: config.record.bodies });
  const monitors = isMonitored(config) ? await monitored(watched, log) : undefined;
  const { core, inspector } = await inspected(config, monitors?.core ?? watched, monitors, parts);
  atStop(() => inspector?.stop());
  const metrics = isCounted ? new (await import('../runtime/driver/metrics.ts')).Metrics(core, monitors) : undefined;
  return {
    driven: { core, ...(metrics && { metrics }) },
    inspector: inspector?.address,
    state: phase,
    status: async () => statusOf(config, core, phase()),
    metrics: async () => metrics?.values() ?? [],
  };
}

function statusOf({ domain }: Config, core: Core, state: NodeState): Status {
  const { streams, peers, resources, requests } = core.census();
  const node = {
    name: hostname(),
    release: version,
    state,
    connections: streams + peers,
    sessions: resources,
    waiting: { requests, errands: 0, frames: 0 },
  };
  return { domain, problems: [], nodes: [node], silent: [], shards: [] };
}

/** Wraps a core in the monitors, which log each broken theorem. */
async function monitored(core: Core, log: Log): Promise<Monitors> {
  const monitors = await import('../monitors/monitors.ts');
  return new monitors.Monitors(core, {
    onViolation: ({ theorem, sentence, steps }) => log.error({ theorem, steps }, `a theorem is broken: ${sentence}`),
  });
}

/** The core, and the inspector that looks at it where there is one. */
async function inspected(
  { inspector: { host, port, bodies } }: Config,
  core: Core,
  monitors: Monitors | undefined,
  { isDisabled }: EngineParts,
): Promise<{ readonly core: Core; readonly inspector?: Inspector }> {
  if (port === false) return { core };
  // Loaded only here: a server that nobody can look at needs no inspector, and most of it loads at the first visit.
  const [{ Recorder }, { loadedLater, openPort }] = await Promise.all([
    import('../inspector/record/recorder.ts'),
    import('../inspector/http/port.ts'),
  ]);
  const recorder = new Recorder(core, { keepBodies: bodies });
  recorder.askStore(isDisabled);
  const load = async (gate: Gate): Promise<SharedInspector> => {
    const [{ inspectorBehind }, { counterexamples }] = await Promise.all([
      import('../inspector/server.ts'),
      import('./counterexamples.ts'),
    ]);
    return inspectorBehind(gate, {
      recorder,
      path: '/',
      traces: { ...counterexamples() },
      ...(monitors && { monitors }),
    });
  };
  return { core: recorder.core, inspector: await openPort({ host, port }, () => loadedLater(load)) };
}

/** The file that sessions are recorded into, if they are. */
function openRecordOf(config: Config, { coreConfig, features, log }: EngineParts): RecordFile | undefined {
  const { directory, bodies, maxBytes } = config.record;
  if (directory === undefined) return undefined;
  const registration = registrationOf(config);
  const header = sessionHeader({
    config: coreConfig,
    features,
    keepBodies: bodies,
    ...(registration && { registration }),
  });
  return openRecord({ directory, maxBytes, header, log });
}
