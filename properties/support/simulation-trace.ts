/** The trace of a simulation: every input of each core, with the servers' steps interleaved. It is replayed on cores
 *  alone, so that this needs nothing of Node. Not here: how it is recorded (simulator/recording.ts).
 *  @module */
import { replaySession } from '../../src/core/traces/session-trace.ts';
import { TraceError } from '../../src/core/traces/trace.ts';
import type { Trace, TraceHeader, TraceStep } from '../../src/core/traces/trace.ts';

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
  if (steps.length === 0) throw new TraceError('a simulation is replayed from its steps, and this trace has none');
  for (const { domain, restarts, steps: own } of coresOf(trace)) {
    const replay = replaySession({ header: coreHeaderOf(header, domain, restarts), steps: own });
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
}

function coreHeaderOf(header: TraceHeader, domain: string, restart: number): TraceHeader {
  const { cores, restarts } = header.replay as Makings;
  const name = domain || (Object.keys(cores ?? {})[0] ?? '');
  const replay = restarts?.[name]?.[restart - 1] ?? cores?.[name];
  if (replay === undefined) throw new TraceError('line 1: the replay of a simulation must have cores');
  return { ...header, replay };
}
