/** The failure of a server that is checked from outside, as a trace with its story. It can't be played again without
 *  the server, so it is of the kind `watched`. @module */
import type { Story } from '../../../src/core/traces/story.ts';
import { TRACE_VERSION } from '../../../src/core/traces/trace.ts';
import type { Trace, TraceHeader } from '../../../src/core/traces/trace.ts';
import { labelsOf } from '../../random/arbitrary/history.ts';
import type { History } from '../../random/arbitrary/history.ts';
import { storyOfActs } from '../../random/story/acts.ts';
import { withBroken } from '../../random/story/step-at-fault.ts';
import type { Run } from '../../random/world/run.ts';

interface Found {
  readonly fault: string;
  readonly history: History;
  /** Absent if the play has thrown. */
  readonly run?: Run | undefined;
}

/** @param server what the title calls it */
export function traceOf(
  { name, statement, formula, spec }: Required<NonNullable<TraceHeader['theorem']>>,
  { fault, history, run }: Found,
  server: string,
): Trace & { readonly header: { readonly story: Story } } {
  const labels = [...labelsOf(history), ...(run?.endLabels ?? [])];
  const steps = labels.map((label, index) => ({
    step: index + 1,
    label,
    transitions: [],
    shown: run?.steps[index] ?? [],
  }));
  const story = storyOfActs(history, steps, fault);
  return {
    header: {
      waystate: 'trace',
      version: TRACE_VERSION,
      kind: 'watched',
      title: `A history in which ${server} breaks: ${name}`,
      theorem: { name, statement, formula, spec },
      fault,
      story,
      replay: { history },
    },
    steps: withBroken(steps, name, story),
  };
}
