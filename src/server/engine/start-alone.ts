/** A server that is one process: one core, wrapped by its recorder, its monitors and its inspector. Not here: one
 *  process of several (start-member.ts). @module */
import { hostname } from 'node:os';
import { removalsPart, type NodeState, type Status } from '../../cluster/node/status.ts';
import { createCore, kernelIn } from '../../core/server.ts';
import type { Core } from '../../core/server.ts';
import { recorded } from '../../core/traces/recording.ts';
import { sessionHeader } from '../../core/traces/session-trace.ts';
import type { Gate } from '../../inspector/http/gate.ts';
import type { Inspector, SharedInspector } from '../../inspector/http/port.ts';
import type { Recorder } from '../../inspector/record/recorder.ts';
import type { Find } from '../../inspector/views/find.ts';
import type { Monitors } from '../../monitors/monitors.ts';
import type { Log } from '../../runtime/log.ts';
import { version } from '../../support/version.ts';
import type { Config } from '../../config/config.ts';
import { isMonitored, type Engine, type EngineParts } from './engine.ts';
import { openRecord, type RecordFile } from './record.ts';
import { registrationOf } from './start-core.ts';

export async function startAlone(config: Config, parts: EngineParts): Promise<Engine> {
  const { coreConfig, features, isCounted, log, phase, atStop } = parts;
  const record = openRecordOf(config, parts);
  atStop(() => record?.close());
  const inner = createCore(coreConfig, features);
  parts.siblings?.claim(config.domain, kernelIn(inner)?.services.keys() ?? []);
  const watched = record === undefined ? inner : recorded(inner, record.write, { keepBodies: config.record.bodies });
  const monitors = isMonitored(config) ? await monitored(watched, log) : undefined;
  const recorder = await recorderOf(config, monitors?.core ?? watched, parts);
  const core = recorder?.core ?? monitors?.core ?? watched;
  const inspector = recorder && (await openInspector(config, recorder, monitors, parts));
  atStop(() => inspector?.stop());
  const metrics = isCounted ? new (await import('../../runtime/driver/metrics.ts')).Metrics(core, monitors) : undefined;
  return {
    driven: { core, ...(metrics && { metrics }) },
    inspector: inspector?.address,
    find: recorder && lazyFinderOf(recorder),
    listings: inner,
    state: phase,
    status: async () => statusOf(config, inner, phase()),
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
  return { domain, problems: [], nodes: [node], silent: [], shards: [], ...removalsPart(core.removals?.() ?? []) };
}

/** Wraps a core in the monitors, which log each broken theorem. */
async function monitored(core: Core, log: Log): Promise<Monitors> {
  const monitors = await import('../../monitors/monitors.ts');
  return new monitors.Monitors(core, {
    onViolation: ({ theorem, sentence, steps }) => log.error({ theorem, steps }, `a theorem is broken: ${sentence}`),
  });
}

/** The recorder, where the inspector or the console can ask it. */
async function recorderOf(config: Config, core: Core, { store }: EngineParts): Promise<Recorder | undefined> {
  if (config.inspector.port === false && config.console === undefined) return undefined;
  // Loaded only here: a server that nobody can look at needs no recorder.
  const { Recorder } = await import('../../inspector/record/recorder.ts');
  const recorder = new Recorder(core, { keepBodies: config.inspector.bodies });
  recorder.askStore(store, config);
  return recorder;
}

/** Loads the inspector's views at the first query. */
function lazyFinderOf(recorder: Recorder): Find {
  let loaded: Promise<Find> | undefined;
  return async (query) => {
    loaded ??= import('../../inspector/views/find.ts').then(({ finderOf }) => finderOf(recorder));
    return (await loaded)(query);
  };
}

/** Opens the inspector's port, if it has one. Most of the inspector loads at the first visit. */
async function openInspector(
  { inspector: { host, port } }: Config,
  recorder: Recorder,
  monitors: Monitors | undefined,
  { loadTraces, chat }: EngineParts,
): Promise<Inspector | undefined> {
  if (port === false) return undefined;
  const { loadedLater, openPort } = await import('../../inspector/http/port.ts');
  const load = async (gate: Gate): Promise<SharedInspector> => {
    const [{ inspectorBehind }, traces = {}] = await Promise.all([import('../../inspector/server.ts'), loadTraces?.()]);
    return inspectorBehind(gate, { recorder, path: '/', traces, chat: await chat, ...(monitors && { monitors }) });
  };
  return openPort({ host, port }, () => loadedLater(load));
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
