/** Traces as runs of cores, each of which is followed on its own, and what came of it in words. Not here: how one is
 *  followed (ways.ts). @module */
import { HANDOFF_KEY } from '../../../src/core/store/shards.ts';
import type { Note } from '../../../src/core/store/shards.ts';
import { TraceError } from '../../../src/core/traces/trace.ts';
import type { Trace, TraceStep } from '../../../src/core/traces/trace.ts';
import { coresOf } from '../../support/simulation-trace.ts';
import { accept } from './ways.ts';
import type { Accepted } from './ways.ts';

/** Follows every core of a trace: the one that a server has recorded, or those of a simulation.
 *  @throws TraceError for another kind: its steps are not those of one core from its start
 *  @example
 *  acceptTrace(decodeTrace(text)).map(wordsOf).forEach((words) => console.log(words)); */
export function acceptTrace(trace: Trace): readonly Accepted[] {
  const { kind } = trace.header;
  if (kind === 'session') return [accept(trace.steps)];
  if (kind !== 'simulation')
    throw new TraceError(
      `a trace of kind ${kind} can't be followed in the composed system; one of kind session or simulation can`,
    );
  return coresOf(trace).map(({ steps }) => {
    if (!steps.some(readsSavedSessions)) return accept(steps);
    return { ...accept([]), outside: new Map([['cores that begin with saved sessions', 1]]) };
  });
}

/** The composed system begins without sessions, and has no step that restores one. */
function readsSavedSessions({ input }: TraceStep): boolean {
  const { reply } = (input ?? {}) as { readonly reply?: unknown };
  return Array.isArray(reply) && reply.some((note: Partial<Note> | null) => note?.key === HANDOFF_KEY);
}

/** What came of several runs together; the first refusal counts.
 *  @example
 *  const { resources } = sumOf([accept(steps), accept(others)]); */
export function sumOf(all: readonly Accepted[]): Accepted {
  const sum = (of: (each: Accepted) => number): number => all.reduce((total, each) => total + of(each), 0);
  const outside = new Map<string, number>();
  for (const [machine, times] of all.flatMap((each) => [...each.outside]))
    outside.set(machine, (outside.get(machine) ?? 0) + times);
  const refused = all.find((each) => each.refused !== undefined)?.refused;
  return {
    resources: sum(({ resources }) => resources),
    cascades: { explored: sum(({ cascades }) => cascades.explored), added: sum(({ cascades }) => cascades.added) },
    decisions: { explored: sum(({ decisions }) => decisions.explored), added: sum(({ decisions }) => decisions.added) },
    outside,
    ...(refused && { refused }),
  };
}

/** What came of a run, in words. */
export function wordsOf({ resources, cascades, decisions, outside, refused }: Accepted): string {
  const others = [...outside].sort(([, a], [, b]) => b - a).map(([machine, times]) => `${machine} ${times}`);
  return [
    `  followed: ${resources} resources, ${cascades.explored + cascades.added} cascades of their machines, `
      + `${decisions.explored + decisions.added} decisions about messages`,
    `    of these, the explorer takes ${cascades.explored} cascades and ${decisions.explored} decisions; `
      + 'the others follow from the same machines and wires',
    ...(others.length === 0 ? [] : [`  outside the composed system, by machine: ${others.join(', ')}`]),
    refused === undefined
      ? "  Every step is one of the composed system's ways."
      : `  FAILED  no way is left at step ${refused.step} (${refused.label}), for ${refused.of}\n`
        + `    the core: ${refused.did}\n    the composed system: ${refused.could.join('\n      or: ')}`,
  ].join('\n');
}
