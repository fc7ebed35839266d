/** The trace of a simulation: every input of each core, with the servers' steps interleaved. It is replayed on cores
 *  alone, so that this needs nothing of Node. Not here: how it is recorded (simulator/recording.ts).
 *  @module */
import { defaultConfig, defaultFederation } from '../../src/core/config/config.ts';
import { standardFeatures } from '../../src/core/modules/features/all.ts';
import { replaySession, sessionHeader } from '../../src/core/traces/session-trace.ts';
import { TraceError } from '../../src/core/traces/trace.ts';
import type { Trace, TraceHeader, TraceStep } from '../../src/core/traces/trace.ts';
import { Random } from '../random/world/random.ts';

/** The steps of one core, from its start. */
export interface CoreRun {
  readonly domain: string;
  /** How often its server has started anew. */
  readonly restarts: number;
  readonly steps: TraceStep[];
}

/** The label of a step: with two servers it begins with the domain. */
export const labelOf = (servers: unknown, domain: string, label: string): string =>
  servers === 2 ? `${domain}: ${label}` : label;

/** Divides a trace among its cores. A step without an input ends a server's core, and its next step is of a new one. */
export function coresOf({ header, steps }: Trace): CoreRun[] {
  const current = new Map<string, CoreRun>();
  const all: CoreRun[] = [];
  for (const step of steps) {
    const domain = header.replay['servers'] === 2 ? step.label.slice(0, step.label.indexOf(': ')) : '';
    const run = current.get(domain) ?? { domain, restarts: 0, steps: [] };
    if (step.input === undefined) current.set(domain, { domain, restarts: run.restarts + 1, steps: [] });
    else if (run.steps.push(step) === 1) all.push(current.set(domain, run).get(domain) as CoreRun);
  }
  return all;
}

/** Feeds the recorded inputs to new cores. A step keeps its broken theorems for as long as the cores' output is the
 *  recorded one, since only the simulation itself can judge another output.
 *  @throws TraceError when the header doesn't say how the cores were made */
export function* replaySimulation(trace: Trace): Generator<TraceStep, void> {
  const { header, steps } = trace;
  const replayOf = new Map<TraceStep, readonly [domain: string, Iterator<TraceStep>]>();
  const epoch = 'history' in header.replay ? 0 : RELEASED_EPOCH;
  if (steps.length === 0) throw new TraceError('a simulation is replayed from its steps, and this trace has none');
  for (const { domain, restarts, steps: own } of coresOf(trace)) {
    const timed = own.map((step) => ({ ...step, at: epoch + (step.at ?? 0) }));
    const replay = replaySession({ header: coreHeaderOf(header, domain, restarts), steps: timed });
    for (const step of own) replayOf.set(step, [domain, replay]);
  }
  let isSame = true;
  for (const recorded of steps) {
    const [domain = '', replay] = replayOf.get(recorded) ?? [];
    const { broken, ...unjudged } = recorded;
    const fresh = replay?.next().value as TraceStep | undefined;
    const label = fresh && labelOf(header.replay['servers'], domain, fresh.label);
    isSame &&= fresh === undefined || JSON.stringify(fresh.shown) === JSON.stringify(recorded.shown);
    const given = { step: recorded.step, at: recorded.at ?? 0, input: recorded.input };
    const step = fresh && label ? { ...fresh, label, ...given } : unjudged;
    yield isSame && broken !== undefined ? { ...step, broken } : step;
  }
}

/** What the header says about the cores, by domain. */
interface Makings {
  readonly cores?: Record<string, TraceHeader['replay']>;
  /** The core of each restart. Without it, a server starts anew as it first did. */
  readonly restarts?: Record<string, readonly TraceHeader['replay'][]>;
  readonly seed?: unknown;
}

function coreHeaderOf(header: TraceHeader, domain: string, restart: number): TraceHeader {
  const { cores, restarts, seed } = header.replay as Makings;
  if (cores === undefined && typeof seed === 'number') return releasedHeaderOf(seed, domain);
  const name = domain || (Object.keys(cores ?? {})[0] ?? '');
  const replay = restarts?.[name]?.[restart - 1] ?? cores?.[name];
  if (replay === undefined) throw new TraceError('line 1: the replay of a simulation must have cores');
  return { ...header, replay };
}

/** The time of day from which the simulations of 0.1.0 and 0.2.0 counted. */
const RELEASED_EPOCH = 1_767_225_600_000;

/** Their traces have only a seed, from which they drew the configuration: each value is one draw, by its number. */
function releasedHeaderOf(seed: number, site: string): TraceHeader {
  const random = new Random(seed);
  const draws = Array.from({ length: 65 }, () => random.fraction());
  const pick = (draw: number, ...values: number[]): number =>
    values[Math.floor((draws[draw] ?? 0) * values.length)] ?? 0;
  const domain = site || 'localhost';
  const hasRooms = (draws[58] ?? 1) < 0.65;
  const linkTimeout = Math.max(pick(56, 2_000, 30_000), 40 * (pick(12, 0, 1, 20, 200) + pick(13, 0, 5, 100, 1_000)));
  const config = {
    ...defaultConfig,
    domain,
    offlineLimit: pick(37, 3, 1_000),
    offlineWait: undefined,
    rosterLimit: pick(38, 2, 1_000),
    resourceLimit: pick(39, 2, 20),
    directedLimit: hasRooms ? 200 : pick(40, 2, 200),
    requestLimit: hasRooms ? 1_000 : pick(41, 3, 1_000),
    backlogLimit: pick(42, 2, 64),
    delays: {
      ...defaultConfig.delays,
      resumptionTimeout: pick(62, 2_000, 20_000, 600_000),
      ...(site && { linkTimeout, idleTimeout: pick(55, 1_000, 20_000, 600_000) }),
    },
    secret: `the secret of ${domain}`.padEnd(32, '.'),
    rooms: { domain: `rooms.${domain}` },
    ...((draws[63] ?? 1) < 0.3 && { archive: {} }),
    ...(site && { federation: { ...defaultFederation, queueLimit: pick(57, 600, 1_000) } }),
  };
  return sessionHeader({ config, features: standardFeatures, keepBodies: true });
}
