/** Records a history as a trace, which the inspector opens. Not here: the format and its replay
 *  (../simulation-trace.ts). @module */
import { featuresOf, registrationOf } from '../../src/cli/serve/start-core.ts';
import { recorded } from '../../src/core/traces/recording.ts';
import { sessionHeader } from '../../src/core/traces/session-trace.ts';
import { TRACE_VERSION } from '../../src/core/traces/trace.ts';
import type { Trace, TraceHeader, TraceStep } from '../../src/core/traces/trace.ts';
import { labelOf } from '../simulation-trace.ts';
import type { CoreWrapper } from './environment/server.ts';
import type { History } from './generator/history.ts';
import { play } from './play.ts';
import type { Violation } from './play.ts';
import { theorems } from './theorems/all.ts';
import type { Wrappers } from './world.ts';

export interface TraceOptions extends Wrappers {
  /** What is wrong in the history; the trace ends at the rest at which that is found. */
  readonly failure?: Violation;
  /** The command that plays and judges the history again. */
  readonly again?: string;
}

export async function traceOf(history: History, options: TraceOptions = {}): Promise<Trace> {
  const { failure, again, wrapCore: inner = (core) => core } = options;
  const { servers } = history.settings;
  const steps: TraceStep[] = [];
  const cores: Record<string, TraceHeader['replay']> = {};
  const wrapCore: CoreWrapper = (core, config, settings) => {
    const { domain } = config;
    const add = (step: Omit<TraceStep, 'step'>): boolean =>
      steps.push({ ...step, step: steps.length + 1, label: labelOf(servers, domain, step.label) }) > 0;
    const registration = registrationOf(settings);
    const making = { config, features: featuresOf(settings), keepBodies: true, ...(registration && { registration }) };
    if (domain in cores)
      add({ at: config.startedAt ?? 0, label: 'the server starts anew', transitions: [], shown: [] });
    cores[domain] ??= sessionHeader(making).replay;
    return recorded(inner(core, config, settings), add, { keepBodies: true });
  };
  await play(history, { ...options, wrapCore, theorems: theorems.filter((theorem) => theorem === failure?.theorem) });
  const header: TraceHeader = {
    waystate: 'trace',
    version: TRACE_VERSION,
    kind: 'simulation',
    title: 'A history of the whole server',
    replay: { servers, history, cores },
    ...(again !== undefined && { again }),
  };
  const last = steps.at(-1);
  if (failure === undefined || last === undefined) return { header, steps };
  const { name, statement, spec } = failure.theorem;
  return {
    header: {
      ...header,
      title: `A history that breaks: ${name}`,
      theorem: { name, statement, spec },
      fault: failure.fault,
    },
    steps: steps.with(-1, { ...last, broken: [name] }),
  };
}
