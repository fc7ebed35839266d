/** Records the cores as a trace, which the inspector opens. A simulated server has no real secrets, so its inputs and
 *  configuration are not redacted, and a replay is exact. Not here: the format and its replay
 *  (../support/simulation-trace.ts). @module */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { Element } from 'ltx';
import { featuresOf, registrationOf } from '../../src/server/engine/start-core.ts';
import type { Effect } from '../../src/core/effect.ts';
import type { AnyOrder, Input } from '../../src/core/input.ts';
import type { Core } from '../../src/core/server.ts';
import { recorded, tell } from '../../src/core/traces/recording.ts';
import type { StepListener } from '../../src/core/traces/recording.ts';
import { sessionHeader } from '../../src/core/traces/session-trace.ts';
import { TRACE_VERSION, encodeTrace } from '../../src/core/traces/trace.ts';
import type { Trace, TraceHeader, TraceStep } from '../../src/core/traces/trace.ts';
import { serialize } from '../../src/core/xml/writer.ts';
import { labelOf } from '../support/simulation-trace.ts';
import { Narrator } from '../random/story/narrator.ts';
import { withBroken } from '../random/story/step-at-fault.ts';
import { quoted } from '../random/story/text.ts';
import type { CoreWrapper } from './environment/server.ts';

export interface Recording {
  readonly wrapCore: CoreWrapper;
  /** Makes a story of the same steps, if it is told what the clients do and read. */
  readonly narrator: Narrator;
  /** The trace so far. The failure is marked at its story's step at fault. */
  readonly finish: (
    history: unknown,
    failure?: Required<Pick<TraceHeader, 'theorem' | 'fault'>> & Pick<TraceHeader, 'story'>,
    again?: string,
  ) => Trace;
}

/** Records the cores of a world that has at most so many servers. */
export function startRecording(servers: number, inner: CoreWrapper = (core) => core): Recording {
  const steps: TraceStep[] = [];
  const cores: Record<string, TraceHeader['replay']> = {};
  const restarts: Record<string, TraceHeader['replay'][]> = {};
  const wrapCore: CoreWrapper = (core, config, settings) => {
    // Each home of a domain is a core of its own.
    const domain = config.home === undefined ? config.domain : `${config.domain} home ${config.home.shard}`;
    const add = (step: Omit<TraceStep, 'step'>): boolean =>
      steps.push({ ...step, step: steps.length + 1, label: labelOf(servers, domain, step.label) }) > 0;
    const registration = registrationOf(settings);
    const making = { config, features: featuresOf(settings), keepBodies: true, ...(registration && { registration }) };
    const replay = { ...sessionHeader(making).replay, config };
    if (domain in cores) {
      add({ at: config.startedAt ?? 0, label: 'the server starts anew', transitions: [], shown: [] });
      (restarts[domain] ??= []).push(replay);
    } else cores[domain] = replay;
    return recordedWithInputs(inner(core, config, settings), add);
  };
  const finish: Recording['finish'] = (history, failure, again) => {
    const header: TraceHeader = {
      waystate: 'trace',
      version: TRACE_VERSION,
      kind: 'simulation',
      title: 'A history of the whole server',
      replay: { servers, history, cores, restarts },
      ...(again !== undefined && { again }),
    };
    if (failure === undefined || steps.length === 0) return { header, steps };
    const { name, statement, spec = [] } = failure.theorem;
    return {
      header: {
        ...header,
        title: `A history that breaks: ${name}`,
        theorem: { name, statement, spec },
        fault: failure.fault,
        ...(failure.story && { story: failure.story }),
      },
      steps: withBroken(steps, name, failure.story),
    };
  };
  return { wrapCore, narrator: new Narrator(steps), finish };
}

/** Only a checkout runs the sources. */
const WAYSTATE = import.meta.url.endsWith('.ts') ? 'npm run waystate --' : 'npx waystate';

/** @returns the line with the command that opens the trace in the inspector */
export function saveTrace(file: string, trace: Trace): string {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, encodeTrace(trace));
  return `  see it: ${WAYSTATE} inspect ${quoted(file)}`;
}

/** A recorded core whose steps have their inputs unredacted. */
function recordedWithInputs(core: Core, listen: StepListener): Core {
  let input: unknown;
  const recording = recorded(core, (step) => listen({ ...step, input }), { keepBodies: true });
  const take = (told: Input | AnyOrder, at: number): readonly Effect[] => {
    // Before the step, since the core changes the elements that it is given.
    input = JSON.parse(JSON.stringify(told, asText));
    return tell(recording, told, at);
  };
  return { ...recording, step: take, order: take };
}

/** Writes elements and errors as text. It reads the field itself, since `value` has passed `toJSON`. */
function asText(this: Record<string, unknown>, name: string, value: unknown): unknown {
  const field = this[name];
  if (field instanceof Element) return serialize(field);
  return field instanceof Error ? String(field) : value;
}
